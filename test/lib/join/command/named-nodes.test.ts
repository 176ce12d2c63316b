/** Finding the nodes for commands such as `crm cluster start --all`. */
import { expect, test } from "bun:test";
import { nodesNamed } from "../../../../lib/join/command/named-nodes.ts";
import { MemoryHost } from "../../support/memory-session.ts";

test("the error for a missing corosync.conf says how to create it", async () => {
  await expect(nodesNamed(new MemoryHost().session("crm"))).rejects.toMatchObject({
    exit: 66,
    message: expect.stringMatching(/does not exist; "quorate join" .* "quorate init"/),
  });
});
