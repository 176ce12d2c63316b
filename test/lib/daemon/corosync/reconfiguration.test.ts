import { expect, test } from "bun:test";
import type { CorosyncConfig } from "../../../../lib/corosync/conf/config.ts";
import { Reconfiguration } from "../../../../lib/daemon/corosync/reconfiguration.ts";
import { configOf, LEGACY_CONF } from "../../corosync/simulated-cluster.ts";

const config = configOf(LEGACY_CONF);
const PARTLY = "the new configuration is only partly in effect: ";

function made(parts: { logs?: Error; links?: Error; file?: Error }) {
  const lines: string[] = [];
  const used: CorosyncConfig[] = [];
  const reload = async () => {
    if (parts.file !== undefined) throw parts.file;
    return { config, problems: [] };
  };
  const use = (next: CorosyncConfig) => {
    if (parts.logs !== undefined) throw parts.logs;
    used.push(next);
  };
  const update = async (next: CorosyncConfig) => {
    if (parts.links !== undefined) throw parts.links;
    used.push(next);
  };
  const log = (_level: string, _subsystem: string, text: string) => {
    lines.push(text);
  };
  const reconfiguration = new Reconfiguration({ reload }, { use, log }, () => ({ update }), {
    isInClearText: true,
    use: () => {},
  });
  return { reconfiguration, lines, used };
}

test("links get the new configuration even if the log file cannot be opened, and the other way round", async () => {
  const [noFile, noKey] = [
    made({ logs: new Error("no file") }),
    made({ links: new Error("no key") }),
  ];
  for (const { reconfiguration } of [noFile, noKey]) reconfiguration.use(config);
  await Bun.sleep(0);
  expect([noFile.used, noKey.used]).toEqual([[config], [config]]);
  expect([noFile.lines, noKey.lines]).toEqual([[`${PARTLY}no file`], [`${PARTLY}no key`]]);
});

test("an unexpected error while the file is read becomes a problem that the core reports", async () => {
  expect(await made({ file: new Error("broken disk") }).reconfiguration.read()).toEqual({
    kind: "configuration-read",
    cause: "reload",
    config: undefined,
    problems: ["broken disk"],
  });
});
