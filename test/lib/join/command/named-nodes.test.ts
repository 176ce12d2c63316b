/** Finding the nodes for commands such as `crm cluster start --all`. */
import { expect, test } from "bun:test";
import { nodesNamed } from "../../../../lib/join/command/named-nodes.ts";
import { MemoryHost } from "../../support/memory-session.ts";

test("a host without corosync.conf is told how to get one", async () => {
  await expect(nodesNamed(new MemoryHost().session("crm"))).rejects.toMatchObject({
    exit: 66,
    message: expect.stringMatching(/does not exist; "quorate join" .* "quorate init"/),
  });
});
