/** The functions of the traditional tools, for the shell's commands. Each is loaded on demand, so that the others start fast. */

import type { Session, ToolResult } from "../cli/tool.ts";
import type { RingPart, ToolPort } from "../crm/ports.ts";
import { callTool, runTool } from "../tools/output/capture.ts";

const loadCfg = () => import("../tools/corosync/cfg.ts");

const ringParts: Readonly<Record<RingPart, (session: Session) => Promise<ToolResult>>> = {
  ring: async ({ ipc }) => (await loadCfg()).showLinks(ipc),
  quorum: async (session) => (await import("../tools/corosync/quorum.ts")).askQuorum(session),
  cpg: async (session) => (await import("../tools/corosync/cpg.ts")).showGroups(session, true),
  qdevice: async () => {
    const { askDaemon } = await import("../qdevice/command/daemon-question.ts");
    return await askDaemon("corosync-qdevice-tool", {
      command: "status",
      isVerbose: true,
      cluster: undefined,
    });
  },
};

/** @param session returns the session that has the shell's current CIB */
export function toolsPort(session: () => Session): ToolPort {
  return {
    run: (tool, args) => runTool(session(), tool, args),
    ringStatus: (part) => callTool(session(), "crm", ringParts[part]),
    faultyLinks: async () => (await loadCfg()).faultyLinks(session().ipc),
    reloadRing: () =>
      callTool(session(), "crm", async ({ ipc }) => (await loadCfg()).reloadRing(ipc)),
    async answers(daemon, timeoutMs) {
      const { pingDaemon } = await import("../tools/manager/admin.ts");
      const { exit } = await callTool(session(), "crmadmin", (own, output) =>
        pingDaemon(daemon, { session: own, output, quiet: true, timeoutMs }),
      );
      return exit === 0;
    },
    async ticket(verb, ticket, force) {
      const { actOnTicket } = await import("../tools/cib/ticket.ts");
      return await callTool(session(), "crm_ticket", (own, output) =>
        actOnTicket({ session: own, output, ticket, force }, verb),
      );
    },
    async secret(command, resource, parameter, value) {
      const { manageSecret, requireSecretRights } = await import("../tools/resource/cib-secret.ts");
      return await callTool(session(), "cibsecret", async (own) => {
        requireSecretRights(own);
        const job = { session: own, resource, parameter, localOnly: false };
        return { exit: 0, ...(await manageSecret(job, command, value)) };
      });
    },
    async runAgent(resource, action, force) {
      const { runAgentOf } = await import("../tools/resource/agent-action.ts");
      return await runAgentOf(session(), resource, action, force);
    },
    async changeAttribute(change) {
      const { changeAttribute } = await import("../tools/attributes/crm-attribute.ts");
      return await callTool(session(), "crm_attribute", (own, output) =>
        changeAttribute(own, output, change),
      );
    },
  };
}
