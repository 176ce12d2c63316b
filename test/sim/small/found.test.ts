/** Cases that the search has found. It plays all pairs, and a sample of longer sequences, only for a release. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { finish, play, wordsOf } from "./cases.ts";
import { isWhole } from "./hosts.ts";
import { JUDGES } from "./judges/all.ts";
import { startNamed } from "./starts.ts";
import { Trial } from "./trial.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

async function judged(name, events) {
  const start = startNamed(name);
  const trial = await Trial.open(start.cluster, { judges: JUDGES });
  await play(trial, start, wordsOf(events));
  await trial.rest();
  await finish(trial);
  expect(isWhole(trial.world)).toBe(true);
}

test.each([
  ["fenced", "refresh rename@11"],
  ["readme", "stop7 maintenance7@40"],
  ["fenced", "maintenance byhand manage"],
  ["moved-by-hand-in-maintenance7", "stop8 refresh@119"],
  ["moved-by-hand-in-maintenance7", "manager7 off7@212"],
  ["moved-by-hand-in-maintenance7", "stop7 manage"],
  ["fenced", "restart off7@1133"],
  ["pair", "cut7 off6"],
  ["unmanaged-holder-cut-off", "manager6 manager8"],
  ["unmanaged-holder-cut-off-in-refresh", "rename manage"],
  ["slow-start-in-split", "repair@4000 manager7@67"],
  ["migration-under-way", "manager8@500 cut8@16017"],
  ["migration-under-way", "cut8@500 manager8@1729"],
  ["migration", "cut7to8 longpause6@2585"],
  ["readme", "longpause7 cut8to7@3020"],
  ["slow-start", "longpause7 manager6@6750"],
  ["slow-start-in-split", "repair@4000 manager7@571"],
  ["migration-under-way", "longpause7@500 manager6@6043"],
  ["migration", "longpause6 stop7@1562"],
  ["readme", "longpause7 maintenance@3020"],
  ["readme", "longpause8 longpause7@2539"],
  ["readme", "cut7to6 cut8to7"],
  ["pair", "restart longpause7@2250"],
  ["pair", "restart longpause7@1832"],
  ["fenced", "restart rename@1399"],
  ["migration", "standby7 manager6"],
  ["migration", "standby7 cut7@16037"],
  ["migration", "standby7 manager6@17851"],
  ["migration", "standby7 manager7@17540"],
  ["migration", "move8 maintenance@12"],
  ["slow-start-in-split", "repair@4000 refresh@67"],
  ["slow-start", "longpause7 refresh@6043"],
  ["draining-after-database", "standby7 corosync7@489"],
  ["draining-after-database", "stop7 corosync7@5010"],
  ["draining-after-unit", "disable corosync7@12"],
  ["migration-under-way", "longpause7@500 refresh@6043"],
  ["migration-under-way", "refresh@500 longpause7@11"],
  ["migration-under-way", "manager8@500 longpause7@15016"],
  ["migration-under-way", "cut8@500 repair@22561"],
  ["migration-under-way", "cut8@500 longpause8@16295"],
  ["pair", "maintenance7 corosync7"],
  ["readme", "stop7 manager7@11"],
  ["readme", "maintenance7 off7"],
  ["readme", "maintenance7 stop7"],
  ["ordered", "unmanage-backup cut7"],
  ["ordered", "unmanage-app off7"],
  ["ordered", "maintenance7 stop7"],
  ["ordered", "off7 maintenance7@10"],
  ["ordered", "off7 unmanage-app@10"],
  ["ordered", "unmanage stop7"],
  ["replicated", "off8 cut6to7@10"],
  ["replicated", "unmanage disable"],
  ["replicated", "longpause7 cut6and7@22142"],
  ["replicated", "stop7 maintenance7@1305"],
  ["replicated", "stop7 cut7and8@11"],
  ["migration-from-hanging-source", "cut7@400 repair@2682"],
  ["replicated", "manager7 cut7and8@10"],
  ["pair", "stop6 cut7 boot6 stop6 repair boot6"],
  ["ordered", "unmanage-app cut7"],
  ["draining-after-database", "refresh standby7 corosync7@2057"],
  ["draining-after-database", "refresh disable stop7@139 corosync7@45"],
  ["draining-after-database", "stop7 refresh@649 corosync7@514"],
  ["draining-after-database", "stop7 manager7@108 stop7@69 corosync7@21"],
  ["draining-after-database", "disable refresh@133 corosync7@387"],
  ["draining-after-database", "manager6 manager6 disable@85"],
  ["replicated", "failstop stop8"],
  ["replicated", "hangmonitor cut7and8@7609"],
  ["failing-start-of-unit", "cut7 refresh@15 off7 standby7 boot7@572 failmonitor@20"],
  ["failing-start", "standby7 manager6@725"],
  ["migration", "manager8 unmanage hangmonitor@13 off7"],
  ["replicated", "failstop stop7 off7"],
  ["pair", "standby7 cut7to6 disable off6 longpause7 boot6@216"],
  ["promotable", "pause8 pause7@1349"],
  ["migration", "stop8 failstop standby7 cut6to7"],
  ["failing-start", "refresh cut7@605 failmonitor@119 manager6@2856"],
  ["migration-from-hanging-source", "cut7@400 manager6@13 manager8@22"],
  ["unmanaged-holder-cut-off-in-refresh", "manage rename manager8@336 manager6@36 manager8@438"],
  ["pair", "restart hangstart@22 corosync7@6722"],
  ["hanging-stop", "cut7 repair@10535 failmonitor off7@35"],
  ["fenced", "disable longpause6@16 manager8@100 manager7@74 rename@1000"],
  ["hanging-stop", "failmonitor manager7@51 cut7 refresh@12"],
  ["ordered", "longpause7 maintenance7@15 cut7 manage@71"],
  ["readme", "maintenance7 cut7 manage@71"],
  ["blocked-by-failed-stop", "longpause7 refresh@803 off7"],
  ["replicated", "pause6 disable unmanage@118 manager7@468 maintenance7@3164 stop7"],
  ["migration", "corosync6 stop8 boot8@39"],
  ["promotable", "hangstop standby6@2118 pause7"],
  ["promotable", "hangstop restart hangstop@1662 maintenance@5663 maintenance7@4627"],
  ["unmanaged-holder-cut-off", "off6 stop8 repair@2014 boot8@1092 stop8 boot6@40"],
  ["moved-by-hand-in-maintenance", "off6 cut8 repair manage manager8@12"],
  ["moved-by-hand-in-maintenance", "off6 manager8 manage@10"],
  ["device", "unmanage disable off7"],
  ["migration", "move6 cut6@1824 repair hangstart@19 standby6@3347"],
  ["fenced", "cut6to7 restart@10"],
  ["moved-by-hand-in-maintenance", "manage cut6 boot6 cut8 repair"],
  ["failing-promotion", "failmonitor cut7@817 repair@383 cut7@66"],
  ["hanging-stop", "stop7 refresh off7@29"],
])("no judge objects to %s, %s", judged);

test.failing("Managers that all restart during a split do not wait for the other side", () =>
  judged("readme", "cut7 manager8@38 manager6@34"));
