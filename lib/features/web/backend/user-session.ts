/**
 * The session of a user who is logged in. The backend runs as hacluster, who can do everything; with this session, the daemons and our own
 * code see the user instead, so that the page shows and does exactly what the tools would on this host.
 */

import { CrmError } from "../../../base/error.ts";
import type { Session } from "../../../cli/tool.ts";
import { currentCib } from "../../../client/cib-source.ts";
import { aclsEnabled, isExempt } from "../../../pacemaker/cib/acl.ts";
import { IpcError } from "../../../wire/ipc/transport.ts";
import { serviceNames } from "../../../wire/service.ts";
import type { WebUser } from "../messages.ts";

/** Not a user of this machine. */
const NO_UID = 65_534;
const RING_SERVICES: ReadonlySet<string> = new Set(serviceNames);

export class UserSessions {
  private readonly session: Session;
  /** Whether the cluster had access rules when the manager answered last. */
  private hadRules = true;

  /** @param session of a user who can act for others: root or hacluster */
  constructor(session: Session) {
    this.session = session;
  }

  /** Returns the session for a request; without a user, it is our own. */
  of(user: WebUser | undefined): Session {
    const { session } = this;
    if (user === undefined) return session;
    const id = user.name === "root" ? 0 : NO_UID;
    return {
      ...session,
      user: { uid: id, gid: id, name: user.name },
      actsFor: user,
      env: { ...session.env, CIB_user: user.name },
      ipc: isExempt(user.name) ? session.ipc : this.limitedIpc(),
    };
  }

  /** Corosync does not know users: with access rules, the manager closes it to all members of haclient, and so do we. */
  private limitedIpc(): Session["ipc"] {
    return {
      connect: async (service, options) => {
        if (RING_SERVICES.has(service) && (await this.hasRules())) {
          const text = `with access rules, only root and hacluster can ask corosync (${service})`;
          throw new IpcError("denied", text);
        }
        return await this.session.ipc.connect(service, options);
      },
    };
  }

  private async hasRules(): Promise<boolean> {
    try {
      this.hadRules = aclsEnabled((await currentCib(this.session)).root);
    } catch (error) {
      if (!(error instanceof IpcError || error instanceof CrmError)) throw error;
    }
    return this.hadRules;
  }
}
