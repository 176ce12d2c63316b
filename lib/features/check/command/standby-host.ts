/** What a host answers to `quorate check standby`. Its manager runs this as a process of its own. */

import { messageOf } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { parseIp } from "../../../base/ip-address.ts";
import { lazy } from "../../../base/lazy.ts";
import { withoutOutput } from "../../../base/program-output.ts";
import { SECRET_PLACEHOLDER } from "../../../base/secrets.ts";
import { isTrue } from "../../../base/truth.ts";
import { requireRoot } from "../../../cli/own-commands.ts";
import type { Session, ToolResult } from "../../../cli/tool.ts";
import { currentCib } from "../../../client/cib-source.ts";
import { clusterFacts } from "../../../diagnosis/command/cluster-facts.ts";
import { agentName } from "../../../diagnosis/findings/facts.ts";
import {
  isApplication,
  isFilesystem,
  isInterfaceAddress,
} from "../../../diagnosis/findings/mistakes/agents.ts";
import { isInDirectory } from "../../../diagnosis/findings/mistakes/needs.ts";
import type { ConfiguredService } from "../../../diagnosis/findings/mistakes/service.ts";
import { ConfigSurvey } from "../../../diagnosis/findings/mistakes/survey.ts";
import { agentCommand, agentUnit, isBuiltin } from "../../../host/agents/agent-command.ts";
import { AgentTrials } from "../../../host/agents/trials.ts";
import { clusterInstant } from "../../../host/local-time.ts";
import { readSecret } from "../../../host/secrets.ts";
import { interfacesAround } from "../../../host/service-facts.ts";
import type { Primitive } from "../../../pacemaker/cib/model.ts";
import { devicesUsableBy } from "../../../pacemaker/manager/node/fencer/devices.ts";
import { contextOf } from "../../../pacemaker/status/nvsets.ts";
import { parametersOf } from "../../../pacemaker/status/parameters.ts";
import type { NodeState, ResourceState } from "../../../pacemaker/status/state.ts";
import { interfaceAddresses } from "../../../runtime/ffi/interfaces.ts";
import { localName } from "../../../tools/host/local-name.ts";
import type { Prerequisite, StandbyFacts } from "../../../wire/standby-facts.ts";
import { activeHosts, instancesOf, possibleHosts, providedPath } from "../standby/candidates.ts";
import { mentionsInSetting, usualNeeds } from "../standby/mentions.ts";
import { tryFencing } from "../system/fence-trial.ts";
import { Inventory } from "../system/inventory.ts";
import { ABSENT, destinationOf, digestOf, linkOf, statusOf, textOf } from "../system/looks.ts";

/** Parameters with directories that an agent makes for itself. */
const SCRATCH = /^(\w*tmp_?dir|rundir|rpcpipefs_dir)$/;
const ITSELF = { by: "" };

/** What all services on this host share. */
interface ThisHost {
  readonly survey: ConfigSurvey;
  readonly node: NodeState;
  readonly trials: AgentTrials;
  readonly interfaces: () => ReturnType<typeof interfacesAround>;
}

/** A service on this host. */
interface Subject extends ThisHost {
  readonly service: ConfiguredService;
  readonly leaf: ResourceState;
  readonly agent: Primitive;
  readonly parameters: ReadonlyMap<string, string>;
  readonly isRunning: boolean;
  readonly inventory: Inventory;
}

/** Instances of a clone also name each other's addresses. */
function peculiarities({ hosts }: ConfigSurvey, { isMany }: ConfiguredService): RegExp {
  const own = interfaceAddresses().flatMap(({ address, loopback }) => (loopback ? [] : address));
  const names = hosts.flatMap(({ name }) => [name, name.replace(/\..*/, "")]);
  const words = [...names, ...own].map((word) => RegExp.escape(word));
  // iptables-save writes its counters.
  words.push("(?<=\\[)\\d+:\\d+(?=\\])");
  if (isMany) words.push("\\d+(\\.\\d+){3}");
  return new RegExp(`\\b(${words.join("|")}|(server|node)[-_]?id\\W+\\d+)\\b`, "gi");
}

/** Returns the agent's program, if it has one. */
async function addAgent({ agent, inventory }: Subject): Promise<string | undefined> {
  const unit = agentUnit(agent);
  const argv = agentCommand({ ...agent, action: "" });
  if (unit !== undefined) await inventory.add({ kind: "unit", name: unit, level: "error" }, ITSELF);
  const flaw = (unit ?? argv) ? undefined : "is not installed";
  const name = unit !== undefined || argv === undefined || isBuiltin(argv) ? undefined : argv[0];
  const origin = unit === undefined ? (name ?? "Quorate") : "systemd";
  inventory.note("agent", agentName(agent), "error", ITSELF, { flaw, traits: { origin } });
  if (name !== undefined) await inventory.add({ kind: "path", name, level: "error" }, ITSELF);
  return name;
}

async function addParameters({ survey, service, agent, parameters, inventory }: Subject) {
  const defaults = (survey.facts.agents.get(agentName(agent))?.parameters ?? [])
    .filter(({ name }) => !parameters.has(name))
    .map(({ name, defaultValue = "" }) => [name, defaultValue] as const);
  const all = [...parameters, ...defaults];
  for (const [name, value] of all) if (SCRATCH.test(name)) inventory.scratch.push(value);
  for (const [name, value] of all) {
    const isGiven = parameters.has(name);
    const by = `${isGiven ? "the" : "the default of the"} parameter ${name}`;
    if (value === SECRET_PLACEHOLDER) {
      const secret = readSecret(service.id, name);
      const look = secret === undefined ? { flaw: ABSENT } : { digests: [digestOf(secret)] };
      inventory.note("secret", name, "error", { by }, look);
    }
    const isFetched = name === "image" && isTrue(parameters.get("allow_pull"));
    const isNeeded = isGiven ? !isFetched : /bin\/|conf|cnf|data/.test(`${value} ${name}`);
    const mentions = mentionsInSetting(name, value, isNeeded ? "error" : "warning");
    // An agent's own directories in /run come and go with the service.
    await inventory.addAll(
      mentions.filter((one) => isGiven || !/\/run\//.test(one.name)),
      { by },
    );
  }
}

/** Adds what the general rules cannot know. */
async function addParticulars(subject: Subject, program: string | undefined): Promise<void> {
  const { survey, service, parameters, isRunning, inventory } = subject;
  const [path, ip, type] = [providedPath(service), parameters.get("ip"), parameters.get("fstype")];
  const others = survey.services.filter((one) => one !== service).map(providedPath);
  const by = `the agent of ${service.id}`;
  if (
    path !== undefined &&
    isFilesystem(service) &&
    !others.some((one) => isInDirectory(path, one))
  ) {
    const level = /mkdir.*MOUNTPOINT/.test(textOf(program ?? "")) ? "notice" : "error";
    const flaw = statusOf(path) ? undefined : ABSENT;
    inventory.addOwners(path, inventory.note("mount point", path, level, { by }, { flaw }));
  }
  if (path !== undefined && service.agent === "symlink" && !parameters.has("backup_suffix")) {
    const isTaken = !isRunning && statusOf(path) !== undefined && linkOf(path) === undefined;
    inventory.note(
      "link",
      path,
      "error",
      { by },
      { flaw: isTaken ? "is an ordinary file" : undefined },
    );
  }
  if (type) await inventory.add({ kind: "program", name: `mount.${type}`, level: "error" }, { by });
  if (ip !== undefined && parseIp(ip) !== undefined && isInterfaceAddress(service)) {
    const interfaces = await subject.interfaces();
    const network = interfaces.networkOf(ip);
    const nic = parameters.get("nic")?.replace(/:.*/, "") ?? network?.nic;
    const elsewhere =
      nic && interfaces.realName(nic) === network?.nic
        ? undefined
        : `belongs to ${network?.nic}, not to ${nic}`;
    const flaw = network === undefined ? "is in no local network" : elsewhere;
    // With an interface, the agent adds the address anyway.
    inventory.note("address", ip, parameters.has("nic") ? "warning" : "error", { by }, { flaw });
  }
  if (service.agent === "nfsserver" && agentUnit({ standard: "systemd", agent: "nfs-server" })) {
    await inventory.add({ kind: "unit", name: "nfs-server.service", level: "error" }, ITSELF);
  }
  if (isApplication(service)) {
    const flaw = textOf("/sys/fs/selinux/enforce") === "1" ? "is enforced" : undefined;
    inventory.note("policy of", "SELinux", "warning", ITSELF, { flaw });
  }
}

async function addValidation(subject: Subject): Promise<void> {
  const { survey, trials, leaf, agent, parameters, inventory } = subject;
  // What it prints can quote files, and stays here. Its exit reason is meant for the status.
  const { rc, exitReason, output } = await trials.validate(leaf, agent, parameters);
  const stored = [...inventory.found.values()].filter((one) => one.kind === "path" && one.isStored);
  const named = [...stored.map(({ name }) => name), ...survey.services.map(providedPath)];
  inventory.note("validation", "validate-all", "error", ITSELF, {
    flaw: rc === 0 ? undefined : `fails: ${withoutOutput(exitReason) || `exit code ${rc}`}`,
    traits: { exit: String(rc) },
    // Without a reason, storage that is not mounted is by far the likeliest one.
    isStored:
      (exitReason === "" && stored.length > 0) ||
      named.some((path) => path && output.includes(path)),
  });
}

const leafOf = (service: ConfiguredService): ResourceState =>
  instancesOf(service)[0] ?? service.leaf;

/** Returns the addresses of all services, since to ask for each would start two programs. */
function addressesOn(survey: ConfigSurvey, node: NodeState): readonly string[] {
  return survey.services
    .filter(isInterfaceAddress)
    .flatMap((one) => parametersOf(contextOf(survey.status), leafOf(one), node).get("ip") ?? [])
    .filter((ip) => parseIp(ip) !== undefined);
}

async function prerequisitesOf(
  host: ThisHost,
  service: ConfiguredService,
): Promise<readonly Prerequisite[]> {
  const { survey, node } = host;
  const leaf = leafOf(service);
  if (leaf.config.kind !== "primitive" || leaf.remoteConnection) return [];
  const paths = survey.services.flatMap((one) => providedPath(one) ?? []);
  const isRunning = activeHosts(service).includes(node.name);
  const inventory = new Inventory({
    storage: [...new Set([...paths, ...paths.map((path) => destinationOf(path))])],
    isRunning,
    isFloating: (address) => survey.floating(address) !== undefined,
    peculiar: peculiarities(survey, service),
  });
  const parameters = parametersOf(contextOf(survey.status), leaf, node);
  const subject = { ...host, service, leaf, agent: leaf.config, parameters, isRunning, inventory };
  try {
    const program = await addAgent(subject);
    await addParameters(subject);
    await addParticulars(subject, program);
    await inventory.addAll(usualNeeds(leaf.config.agent), { by: `the name ${leaf.config.agent}` });
    if (leaf.standard === "ocf") await addValidation(subject);
  } catch (error) {
    // One service must not hide what the others lack.
    inventory.noteGap(messageOf(error));
  }
  return [...inventory.found.values()];
}

export async function answerStandby(session: Session): Promise<ToolResult> {
  requireRoot(session);
  const survey = new ConfigSurvey(
    await clusterFacts(session, await currentCib(session)),
    undefined,
  );
  const { status } = survey;
  const here = await localName(session);
  const trials = new AgentTrials(session.tools.linked);
  const others = survey.hosts.filter(({ name, isGuest }) => name !== here && !isGuest);
  const devices = devicesUsableBy(status.cib.doc, clusterInstant(session), here)
    .filter(() => status.options.fencingEnabled)
    .map((device) => tryFencing(trials, device, others));
  const services: Record<string, readonly Prerequisite[]> = {};
  const node = survey.hosts.find(({ name }) => name === here);
  if (node !== undefined) {
    const interfaces = lazy(() => interfacesAround(addressesOn(survey, node)));
    for (const service of survey.services) {
      const mayRun =
        activeHosts(service).includes(here) || possibleHosts(survey, service).includes(node);
      if (mayRun)
        services[service.id] = await prerequisitesOf({ survey, node, trials, interfaces }, service);
    }
  }
  const facts: StandbyFacts = { services, fencing: (await Promise.all(devices)).flat() };
  return { exit: Exit.ok, out: JSON.stringify(facts) };
}
