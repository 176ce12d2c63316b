/** ocf:pacemaker:Dummy: like ocf:heartbeat:Dummy, with delays and failures on request. */
import { defineAgent } from "../../agent.ts";
import { DUMMY_ACTIONS, DUMMY_PARAMETERS, ENVFILE, withEnvfile } from "../dummy.ts";

export default defineAgent({
  provider: "pacemaker",
  name: "Dummy",
  version: "1.0",
  short: "A resource that does nothing, with optional delays and failures",
  long: "Does nothing except record in a file whether it is running. It can delay its actions, and report a failed start on a node.",
  parameters: [
    ...DUMMY_PARAMETERS,
    {
      name: "passwd",
      type: "string",
      default: "",
      reloadable: true,
      short: "Dummy secret",
      long: "Not used. Set it to see how secret parameters are hidden.",
    },
    {
      name: "op_sleep",
      type: "string",
      default: "0",
      reloadable: true,
      short: "Delay (seconds)",
      long: "How many seconds start, stop and monitor wait before they do anything.",
    },
    {
      name: "fail_start_on",
      type: "string",
      default: "",
      reloadable: true,
      short: "Node where start fails",
      long: "Name of a node on which start and reload return an error, although the resource runs.",
    },
    ENVFILE,
  ],
  actions: withEnvfile(DUMMY_ACTIONS),
});
