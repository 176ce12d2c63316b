/** 0.5.0 has named each rule of a location in its findings, and later releases name the location. */
import { expect, test } from "bun:test";
import { dummy, SimulatedHost, UNFENCED } from "../../support/simulated-host.ts";

const NAME = "ping-attribute-unset/connected";
const FORMER = "ping-attribute-unset/pcmk__3_10_upgrade-connected-1";

const open = () =>
  new SimulatedHost([
    UNFENCED,
    dummy("job", "meta target-role=Stopped"),
    "location connected job rule -inf: defined pingd and pingd lte 0 rule pingd: defined pingd",
  ]);

async function reported(host: SimulatedHost): Promise<number> {
  const { out } = await host.type("check");
  return out.split(`id: ${NAME}\n`).length - 1;
}

test.each([
  [FORMER, NAME],
  [NAME, FORMER],
])("a finding about two rules is reported once, until %s is acknowledged", async (name, other) => {
  const host = open();
  expect(await reported(host)).toBe(1);
  expect((await host.type(`check --acknowledge ${name}`)).exit).toBe(0);
  expect(await reported(host)).toBe(0);
  expect((await host.type("check --acknowledged")).out).toStartWith(`${name}\n  error: `);
  expect((await host.type(`check --withdraw ${other}`)).exit).toBe(0);
  expect(await reported(host)).toBe(1);
});
