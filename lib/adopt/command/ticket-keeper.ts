/** Stores the tickets while this node's manager stops (../tickets.ts). */
import type { Session } from "../../cli/tool.ts";
import { editCib } from "../../control/command/live-cluster.ts";
import { cibDoc } from "../../pacemaker/cib/document.ts";
import { pauseRecord } from "../pause.ts";
import { storedTickets, storeTickets } from "../tickets.ts";
import { storedCib, untilStored } from "./host-files.ts";

const POLL_MS = 200;

async function storeOnDisk(session: Session): Promise<void> {
  const live = await editCib(session, storeTickets);
  if (storedTickets(live).length === 0) return;
  const { epoch } = cibDoc(live).version;
  await untilStored(session, ({ root }) => cibDoc(root).version.epoch >= epoch);
}

/** A manager accepts a revocation until it has ended, so its tickets are stored again and again until then. */
export async function keepingTickets(session: Session, stop: () => Promise<void>): Promise<void> {
  await storeOnDisk(session).catch(async (error: unknown) => {
    // In a cluster without tickets, a manager that does not answer can be stopped all the same.
    if (pauseRecord((await storedCib(session)).root)?.tickets !== undefined) throw error;
  });
  let isStopping = true;
  const repeat = async (): Promise<void> => {
    while (isStopping) {
      await editCib(session, storeTickets).catch(() => {});
      await session.sleep(POLL_MS);
    }
  };
  void repeat();
  await stop().finally(() => {
    isStopping = false;
  });
}
