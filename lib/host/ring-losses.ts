/** Asks corosync for what can have cost a node its membership: its own pauses, the outages of its links, and the bad links of others. */
import { connectCmap, STATISTICS_MAP } from "../client/cmap.ts";
import { epochMs } from "../runtime/clock.ts";
import type { RingLosses } from "../wire/host-health.ts";
import type { IpcTransport } from "../wire/ipc/transport.ts";
import {
  BAD_LINKS_KEY,
  OUTAGES_KEY,
  parseBadLinks,
  parseOutages,
} from "../wire/ring-observations.ts";

const DAY_MS = 24 * 3_600_000;

/** Returns those of the last day; nothing if there were none. */
export async function ringLosses(ipc: IpcTransport): Promise<{ readonly losses?: RingLosses }> {
  const cmap = await connectCmap(ipc);
  try {
    const tokenMs = (await cmap.getNumber("runtime.config.totem.token")) ?? 0;
    await cmap.selectMap(STATISTICS_MAP);
    const pauses: RingLosses["pauses"][number][] = [];
    // The newest comes first.
    for (let number = 0; ; number++) {
      const at = await cmap.getNumber(`stats.schedmiss.${number}.timestamp`);
      if (at === undefined || epochMs() - at > DAY_MS) break;
      const ms = (await cmap.getNumber(`stats.schedmiss.${number}.delay`)) ?? 0;
      pauses.push({ agoMs: epochMs() - at, ms });
    }
    const all = parseOutages(await cmap.getString(`stats.${OUTAGES_KEY}`));
    const outages = all.filter(({ agoMs }) => agoMs <= DAY_MS);
    const records = parseBadLinks(await cmap.getString(`stats.${BAD_LINKS_KEY}`));
    const badLinks = records.filter(({ agoMs }) => agoMs <= DAY_MS);
    const isEmpty = pauses.length + outages.length + badLinks.length === 0;
    return isEmpty ? {} : { losses: { tokenMs, pauses, outages, badLinks } };
  } finally {
    cmap.close();
  }
}
