/** A session whose tools work on a CIB in memory, and reach no daemon, file or program. */
import { CrmError } from "../base/error.ts";
import type { XmlElement } from "../base/xml/node.ts";
import type { Session } from "../cli/tool.ts";
import { IpcError } from "../wire/ipc/transport.ts";

export class MemoryCib {
  readonly path = "copy of the CIB";
  root: XmlElement;

  constructor(root: XmlElement) {
    this.root = root;
  }
}

async function refuse(path: string): Promise<never> {
  throw new CrmError(`${path}: not a part of the configuration`);
}

export function memorySession(session: Session, memoryCib: MemoryCib): Session {
  return {
    ...session,
    memoryCib,
    // The copy has only what the user can see. Access rules apply when the command really runs.
    env: { ...session.env, CIB_file: memoryCib.path, CIB_shadow: undefined, CIB_user: undefined },
    exists: (path) => path === memoryCib.path,
    readFile: refuse,
    writeFile: refuse,
    writePieces: refuse,
    removeFile: refuse,
    runProgram: ([program = ""]) => refuse(program),
    print: () => {},
    warn: () => {},
    ipc: { connect: () => Promise.reject(new IpcError("refused", "it needs a running cluster")) },
  };
}
