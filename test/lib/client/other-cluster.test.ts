/** What is meant for another cluster never reaches the local one. test/long/settings.test.ts shows that with real tools. */
import { expect, test } from "bun:test";
import { unlessOtherCluster } from "../../../lib/client/other-cluster.ts";

const local = { connect: async (service) => `local ${service}` };

test.each([
  [{ CIB_server: "127.0.0.1" }, "CIB_server"],
  [{ CIB_port: "1234" }, "CIB_port"],
  [{ CIB_server: "127.0.0.1", CIB_port: "1234" }, "CIB_server and CIB_port"],
])("with %j, no service is reached", async (env, names) => {
  const failure = await unlessOtherCluster(local, env)
    .connect("cib_rw")
    .catch((error) => error);
  expect([failure.exit, failure.message]).toEqual([102, expect.stringContaining(`by ${names}:`)]);
});

test("empty variables name no other cluster", async () => {
  const ipc = unlessOtherCluster(local, { CIB_server: "", CIB_port: "" });
  expect(await ipc.connect("cib_rw")).toBe("local cib_rw");
});
