/** `npm run demo` on a machine that denies namespaces. e2e/walkthrough.test.ts plays what it shows on the others. */
import { expect, test } from "bun:test";
import { join } from "node:path";
import { deniedNamespaces } from "../../lib/features/lab/system/requirements.ts";

/** Returns the words before a command that take the right to make namespaces from it. */
function withoutNamespaces(): readonly string[] {
  const uid = process.getuid();
  if (deniedNamespaces(uid).length > 0) return [];
  // A user who has no id in a user namespace cannot make further ones.
  if (uid !== 0) return ["unshare", "--user"];
  return ["setpriv", "--bounding-set=-sys_admin", "--inh-caps=-sys_admin"];
}

test("without namespaces, the demo says why, and shows a failover in the simulator", () => {
  const demo = join(import.meta.dir, "../e2e/demo.ts");
  const done = Bun.spawnSync([...withoutNamespaces(), process.execPath, demo]);
  expect(done.exitCode, done.stderr.toString()).toBe(0);
  const [cause, configuration, before, cut, after] = done.stdout
    .toString()
    .split(/^\d\. Simulated: /m);
  expect(cause).toMatch(/cannot run a lab.*(--privileged|sysctl|util-linux).*SIMULATION/s);
  expect(configuration).toContain("colocation apache inf: webserver webip");
  const places = (status: string): string[] => status.match(/(?<=Started )\w+/g);
  const [[lost], [heir]] = [places(before), places(after)];
  expect(before).toContain("Online: [ server6 server7 server8 ]");
  expect(cut).toMatch(new RegExp(`${lost} loses power.*webserver started on ${heir}`, "s"));
  expect(after).toContain(`OFFLINE: [ ${lost} ]`);
  expect([...places(before), ...places(after)]).toEqual([lost, lost, heir, heir]);
  expect(heir).not.toBe(lost);
}, 120_000);
