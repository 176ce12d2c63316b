/**
 * Commands that need no cluster, on inputs/cluster.xml. The fixtures refer to these lines and to that file, so add to them and change
 * nothing.
 */

import { copyFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Exit } from "../../lib/base/exit.ts";
import { Facts } from "./facts.ts";
import { isStructured, noteOutput } from "./shapes.ts";

export const SAMPLE = join(import.meta.dir, "inputs/cluster.xml");

/** Returns each command with XML and with JSON as its output. */
export const inBothFormats = (lines: readonly string[]): readonly string[] =>
  lines.flatMap((line) => [`${line} --output-as=xml`, `${line} --output-as=json`]);

const EXPLAINED = "site dbs off after with apart big alone stuck held plain box".split(" ");

/** Write a file that has a resource more than the sample, and the files of two hosts with keepalived. */
const MORE = "crm configure save new.crm; echo 'primitive more ocf:pacemaker:Dummy' >> new.crm";
const KEEPALIVED =
  "for n in 1 2; do printf 'vrrp_instance www {\\ninterface eth0\\nvirtual_router_id 5\\npriority 10%s\\nvirtual_ipaddress {\\n192.0.2.10/24\\n}\\n}\\n' $n > n$n; done";

const WORKING: readonly string[] = [
  ...inBothFormats([
    "crm_mon -1 --include=all --inactive --show-detail",
    "crm_mon -1 --group-by-node",
    "crm_resource --list",
    "crm_resource --list-all-operations",
    "crm_resource --locate -r dbs",
    "crm_resource --stack -r apart",
    "crm_resource --why -r off",
    "crm_resource --query-xml -r ip",
    "crm_resource --get-parameter ip -r ip",
    "crm_resource --digests -r ip -N n1",
    "crm_resource --move -r site -N n2",
    "crm_resource --list-standards",
    "crm_resource --list-agents ocf:pacemaker",
    "crm_resource --show-metadata ocf:pacemaker:Dummy",
    "crm_resource --locate -r nothing",
    "crm_simulate -L --simulate --show-scores --show-utilization --show-attrs --show-failcounts --node-fail n3",
    "crm_attribute --query --name rack --node n1",
    "crm_attribute --list-options=cluster",
    "crm_failcount --query -r web -N n1",
    "crm_standby --query -N n4",
    "crm_ticket --details",
    "crm_ticket --constraints -t gold",
    "crm_ticket --get-attr granted -t silver",
    "crm_rule --check -r day --date 2026-01-01",
    "crm_verify -L",
    "crm_verify -X '<cib/>'",
    "crm_shadow --batch --create spare",
    "crm_error --name 105 --exit",
    "iso8601 --date 2026-01-01 --duration P1D",
    "pacemakerd --features",
    "cibadmin --query --scope nodes",
    `crm_diff -O '<cib epoch="1"/>' -N '<cib epoch="2"><configuration/></cib>'`,
  ]),
  ...EXPLAINED.map((name) => `quorate explain ${name} --output-as=json`),
  "quorate check -x cib.xml --output-as=json",
  "echo 'primitive off ocf:pacemaker:Dummy' > new.crm; crm configure plan --output-as=json new.crm",
  "crm_mon --as-xml",
  "cibadmin --empty",
  'cibadmin --create -o resources -X \'<primitive id="new" class="ocf" provider="pacemaker" type="Dummy"/>\'',
  "crm_attribute --node n2 --name rack --update 5",
  "crm_resource --ban -r site -N n2",
  "crm_resource --clear -r plain",
  "crm -d -R -F -D plain -X profile --debug --regression-tests --force --display=plain --profile profile status",
  "echo 'configure show' > script; crm -f script && crm --file script",
  "crm_shadow --batch --create spare && crm -c spare configure show && crm --cib spare configure show",
  "crm -h && crm --help && crm --version",
  "crm configure get-property cluster-name && crm configure get_property cluster-name",
  "crm resource stop site",
  "crm node standby n2",
  "corosync -v && corosync --version",
  "corosync '-$'",
  "quorate --version && quorate -v && quorate help && quorate --help && quorate -h",
  "quorate agent --list",
  "echo PCMK_debug=yes > settings; quorate settings settings",
  "quorate apply --check --output-as=json cib.xml",
  `${MORE}; quorate apply --check --force --output-as=json new.crm`,
  `${MORE}; quorate apply --yes --force --output-as=json new.crm`,
  "quorate apply --yes --output-as=json nothing.crm",
  `${KEEPALIVED}; quorate import keepalived --accept-split n1=n1 n2=n2`,
  `${KEEPALIVED}; quorate import keepalived n1=n1 n2=n2`,
];

/** Scripts tell these failures apart by their exit codes. */
const FAILING: readonly string[] = [
  "quorate nothing",
  "quorate explain nothing",
  "quorate agent ocf:pacemaker:nothing start",
  "crm_mon --nothing",
  "corosync-quorumtool -Z",
  "corosync -t -c nothing.conf",
  "crm nothing",
  "crm resource stop nothing",
  "crm_attribute --query --name nothing",
  "crm_resource --locate -r nothing",
  "crm_resource --move -r site -N nothing",
  "crm_rule --check -r day --date 2019-01-01",
  "crm_ticket --grant -t gold",
  "crm_verify -X '<cib'",
  "crm_simulate -x nothing.xml",
  "crm_shadow --commit spare",
  "cibadmin --query --xpath //nothing",
  "cibadmin --erase",
  'cibadmin --create -o resources -X \'<primitive id="off" class="ocf" provider="pacemaker" type="Dummy"/>\'',
  "cibadmin --create -o resources -X '<primitive id=\"new\"/>'",
  `crm_diff -O '<cib epoch="1"/>' -N '<cib epoch="2"/>'`,
  "crm configure show nothing",
  "crm configure primitive off ocf:pacemaker:Dummy",
  "crm configure load update nothing.crm",
  "crm configure delete nothing",
  "crm node standby nothing",
  "quorate check -x nothing.xml",
  "quorate protocol lower 5",
  "quorate apply",
  ": > empty.crm; quorate apply --yes empty.crm",
  "echo nothing > new.crm; quorate apply --check new.crm",
  "quorate import nothing",
  "quorate import keepalived n1=nothing.conf",
  "quorate service nothing",
  "quorate service add www",
  "quorate maintain --timeout=never",
  "quorate maintain --done --reboot",
  "quorate maintain -- nothing",
  "quorate check standby -x cib.xml",
  ...inBothFormats([
    "crm_mon -1 --xml-file nothing.xml",
    "crm_mon -1 --include=nothing",
    "crm_resource --move -r site -N nothing",
    "crm_resource --get-parameter nothing -r ip",
    "crm_resource --show-metadata ocf:pacemaker:nothing",
    "crm_resource --ban",
    "crm_attribute --query --name nothing",
    "crm_attribute --node nothing --name a --update 1",
    "crm_failcount --query -r web -N nothing",
    "crm_ticket --grant -t gold",
    "crm_ticket --get-attr nothing -t silver",
    "crm_ticket --get-attr nothing -t silver --quiet",
    "crm_ticket --query-xml -t nothing",
    "crm_rule --check -r nothing",
    "crm_rule --check -r day --date 2019-01-01",
    "crm_verify -X '<cib'",
    "crm_simulate -x nothing.xml",
    "crm_shadow --commit spare",
    "cibadmin --query --xpath //nothing",
    "cibadmin --query --xpath '//['",
    "cibadmin --modify -X '<primitive id=\"nothing\"/>'",
    "cibadmin --replace -X '<cib epoch=\"0\"/>'",
    "iso8601 --date nothing",
  ]),
];

export interface Ended {
  readonly exit: number;
  readonly stdout: string;
}

/** Notes how a command has ended. If it failed without output for programs, the program does not have it yet, and nothing is promised. */
export function noteCommand(facts: Facts, line: string, { exit, stdout }: Ended): void {
  const isOffered = exit !== Exit.usage && exit !== Exit.unimplemented;
  const isMeant = exit === 0 || FAILING.includes(line) || (isOffered && isStructured(stdout));
  if (isMeant) noteEnd(facts, line, { exit, stdout });
}

/** Notes how a command has ended, whatever its exit code. */
export function noteEnd(facts: Facts, line: string, { exit, stdout }: Ended): void {
  const note = facts.about(line);
  note("exit", String(exit));
  noteOutput(note, stdout);
}

/** Runs a command in a directory of its own. Nothing of this machine is in reach: no other programs, no agents, no cluster. */
function run(programs: string, line: string): Ended {
  const cwd = mkdtempSync(join(tmpdir(), "release-"));
  try {
    const file = join(cwd, "cib.xml");
    copyFileSync(SAMPLE, file);
    const places = { HOME: cwd, CIB_shadow_dir: cwd, CIB_file: file, OCF_ROOT: cwd };
    const env = { PATH: programs, TZ: "UTC", ...places };
    const done = Bun.spawnSync(["/bin/sh", "-c", line], { cwd, env, stdin: "ignore" });
    return { exit: done.exitCode, stdout: done.stdout.toString() };
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

/** @param tree the top directory of a checkout that is built */
export function observeInvocations(tree: string): Facts {
  const facts = new Facts();
  for (const line of [...WORKING, ...FAILING]) noteCommand(facts, line, run(`${tree}/dist`, line));
  return facts;
}
