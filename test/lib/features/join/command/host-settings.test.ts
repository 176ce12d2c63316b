/** Which settings of sbd and the watchdog a new host takes over, and when it could not be fenced with them. */
import { expect, test } from "bun:test";
import {
  checkSettings,
  missingVariables,
  settingsPath,
} from "../../../../../lib/features/join/command/host-settings.ts";
import { endOf } from "../scripted-host.ts";

const hostWith = (paths: readonly string[]) => ({
  hostName: "x",
  exists: (path: string) => paths.includes(path),
});
const dog = (name: string) => ({ SBD_WATCHDOG_DEV: `/dev/${name}` });
const timeout = (seconds: number) => ({ SBD_WATCHDOG_TIMEOUT: `${seconds}` });
const watchdog = { ...dog("theirs"), ...timeout(5) };
const variables = { SBD_DEVICE: "/dev/shared", ...watchdog };

test.each([
  [{}, variables, watchdog],
  [{ sbd: variables, pacemaker: watchdog }, {}, {}],
  [{ sbd: dog("own"), pacemaker: dog("null") }, variables, watchdog],
  [{ sbd: { SBD_DEVICE: "/dev/own" } }, watchdog, watchdog],
  [{ sbd: { SBD_DEVICE: "/dev/own", ...dog("own"), ...timeout(60) } }, timeout(5), watchdog],
  [{ pacemaker: { ...dog("own"), ...timeout(60) } }, variables, timeout(5)],
  [{ pacemaker: timeout(5) }, variables, dog("theirs")],
])(
  "a host with %j keeps the paths that it has set up, but never its timeout",
  (own, sbd, pacemaker) => {
    expect(
      missingVariables({ sbd: { variables }, watchdog }, (service) => own[service] ?? {}),
    ).toEqual({ sbd, pacemaker });
  },
);

const sbd = (variables: object, disks: string[] = []) => ({ sbd: { variables, disks } });

test.each([
  [{}, {}, [], /^ok$/],
  [{}, { pacemaker: dog("own") }, [], /^ok$/],
  [{ watchdog }, {}, ["/dev/theirs"], /^ok$/],
  [
    { watchdog },
    { pacemaker: dog("null") },
    ["/dev/null"],
    /^107: x has no watchdog \/dev\/theirs,/,
  ],
  [{ watchdog }, { pacemaker: dog("own") }, ["/dev/theirs"], /^107: x has no watchdog \/dev\/own,/],
  [sbd({}), {}, [], /^107: x has no watchdog \/dev\/watchdog,/],
  [sbd(watchdog), { sbd: dog("own") }, ["/dev/theirs"], /^ok$/],
  [sbd({}), { sbd: dog("null") }, ["/dev/null"], /^107: x has turned the watchdog of sbd off/],
  [sbd(dog("null")), {}, ["/dev/null"], /^ok$/],
  [sbd({}, ["uuid"]), {}, ["/dev/watchdog"], /^107: x has other sbd disks/],
])("the cluster has %j, the host %j and %j", async (settings, own, devices, end) => {
  expect(
    await endOf(checkSettings(hostWith(devices), settings, (service) => own[service] ?? {})),
  ).toMatch(end);
});

test.each([
  [[], "/etc/default/sbd"],
  [["/etc/sysconfig"], "/etc/sysconfig/sbd"],
  [["/etc/sysconfig", "/etc/default/sbd"], "/etc/default/sbd"],
])("with %j, settings go to %s", (paths, path) => {
  expect(settingsPath(hostWith(paths), "sbd")).toBe(path);
});
