/** A host whose daemons answer from a fixed CIB, and note what tools ask them to change. */
import { attr, type XmlElement } from "../../../lib/base/xml/node.ts";
import type { Session } from "../../../lib/cli/tool.ts";
import { managerService, memoryIpc } from "../client/memory-ipc.ts";
import { FileHost } from "./effects.ts";

const ACCEPTED = '<ack status="112"/>';
/** Longer sleeps are deadlines that run beside a request. */
const LONGEST_POLL_MS = 500;

export class DaemonHost extends FileHost {
  /** The controller's answers to pings; the last one stays. */
  states = ["S_IDLE"];
  cibAge = "";

  private controller(request: XmlElement): string[] {
    const answer = (data: string): string[] => [
      `<a reference="${attr(request, "reference")}" crm_task="lrm_invoke"><crm_xml>${data}</crm_xml></a>`,
    ];
    const task = attr(request, "crm_task");
    if (task === "hello") return [];
    if (task === "node-info") return answer('<node id="a" uname="a"/>');
    if (task === "ping") {
      const state = this.states.length > 1 ? this.states.shift() : this.states[0];
      return answer(`<ping_response crmd_state="${state}" cib_age="${this.cibAge}"/>`);
    }
    const [op] = request.children[0].children;
    const words = [
      task,
      ...op.children[0].attrs.values(),
      "on",
      attr(op, "on_node"),
      attr(op, "mode"),
    ];
    this.calls.push(words.join(" ").trim());
    return answer("<done/>");
  }

  private attributes(request: XmlElement): string {
    const fields = [...request.attrs]
      .filter(([name, value]) => name.startsWith("attr_") && value !== "0")
      .map(([name, value]) => `${name.slice("attr_".length)}=${value}`);
    this.calls.push([attr(request, "task"), ...fields].join(" "));
    return attr(request, "task") === "query" ? '<q attr_name="x"/>' : ACCEPTED;
  }

  override session(program: string): Session {
    const cib = managerService((request) => ({
      response:
        attr(request, "cib_op") === "register"
          ? '<r cib_clientid="c"/>'
          : `<r cib_callid="${attr(request, "cib_callid")}" cib_rc="0"><cib_calldata>${this.files.get("/cib")}</cib_calldata></r>`,
    }));
    return {
      ...super.session(program),
      env: { ...this.env, CIB_file: undefined },
      sleep: async (ms) => {
        if (ms > LONGEST_POLL_MS) await new Promise(() => {});
        this.nowMs += ms;
      },
      ipc: memoryIpc({
        cib_rw: cib,
        cib_ro: cib,
        attrd: managerService((request) => ({ response: this.attributes(request) })),
        crmd: managerService((request) => ({
          response: ACCEPTED,
          events: this.controller(request),
        })),
      }),
    };
  }
}
