/**
 * The interfaces through which the shell uses the cluster and its host. lib/shell/ports.ts implements them for a live
 * cluster, a CIB file or a shadow; tests implement them in memory. The shell does no other input or output.
 */

import type { DateTime } from "../base/time/calendar.ts";
import type { Instant } from "../base/time/instant.ts";
import type { XmlElement } from "../base/xml/node.ts";
import type { CibDoc, CibVersion } from "../pacemaker/cib/document.ts";
import type { NodeNaming } from "../pacemaker/history/changes.ts";
import type { HistoryEntry } from "../pacemaker/history/record.ts";
import type { HistoryQuestion } from "../pacemaker/history/timeline.ts";
import type { Version } from "../pacemaker/history/versions.ts";
import type { AgentInfo } from "../pacemaker/ocf/metadata.ts";
import type { Injections } from "../pacemaker/simulate/inject.ts";
import type { ResourceLocation } from "../pacemaker/status/locations.ts";
import type { HoldersIn } from "./merge-rivals.ts";
import type { ObjectMessage } from "./message.ts";
import type { Conduct, SetupPort } from "./setup-port.ts";
import type { WorkingCopy } from "./working-copy.ts";

/** The result of a commit. */
export type CommitOutcome =
  | { readonly kind: "done" }
  /** Someone else has changed the configuration since it was read; nothing was written. */
  | { readonly kind: "stale"; readonly read: CibVersion; readonly current: CibDoc }
  | {
      readonly kind: "refused";
      readonly text: string;
      /** By the access rules. */
      readonly isDenied?: boolean;
      /** The write has timed out, or was not saved. */
      readonly mayBeInEffect?: boolean;
    };

/** The configuration this shell works on. */
export interface CibPort {
  /** "live", or the name of the shadow in use. */
  readonly name: string;
  /** True for a running cluster, false for a file or shadow. */
  readonly live: boolean;
  /** Begins to connect to the cluster, because a query will follow soon. */
  prepare?(): void;
  /** @throws CrmError if the cluster does not respond or the file cannot be read */
  query(): Promise<CibDoc>;
  /** Like `query`, but the status can be empty, which is quicker. */
  queryConfiguration(): Promise<CibDoc>;
  /** Sends the difference from `base` to `edited`, carrying the version of `base`. Only lib/control/change/commit.ts calls it. */
  commit(base: CibDoc, edited: CibDoc): Promise<CommitOutcome>;
}

/** Shadow copies of the CIB. */
export interface ShadowPort {
  list(): Promise<readonly string[]>;
  /** Copies the current configuration. @throws CrmError if the shadow exists and `force` is not set */
  create(
    name: string,
    options: { readonly force: boolean; readonly empty: boolean },
  ): Promise<void>;
  /** Switches to a shadow; undefined switches back to the live configuration. @throws CrmError if there is no such shadow */
  use(name: string | undefined): Promise<void>;
  remove(name: string): Promise<void>;
  /** Returns the configuration that shadows are copies of. */
  original(): CibPort;
  read(name: string): Promise<CibDoc>;
}

export interface AgentName {
  readonly standard: string;
  readonly provider: string | undefined;
  readonly type: string;
}

/** The agents of this host. */
export interface AgentPort {
  /** Returns the agent classes, with their providers if they have any. */
  classes(): readonly { readonly name: string; readonly providers: readonly string[] }[];
  list(standard: string, provider: string | undefined): readonly string[];
  /** Returns the providers that have this ocf agent. */
  providersOf(type: string): readonly string[];
  /** Returns the meta-data, or undefined if there is no such agent or its meta-data cannot be read. */
  info(agent: AgentName): Promise<AgentInfo | undefined>;
  /** True if the agent is installed, with or without meta-data. */
  exists(agent: AgentName): boolean;
  /** Runs validate-all with these parameters. */
  validate(
    agent: AgentName,
    parameters: ReadonlyMap<string, string>,
  ): Promise<{ readonly exit: number; readonly text: string }>;
}

/** The findings of crm_verify about a configuration. */
export interface VerifyResult {
  /** Complete lines, most important first. */
  readonly lines: readonly string[];
  /** The same lines as data, without their source. */
  readonly problems: readonly { readonly isError: boolean; readonly text: string }[];
  /** The lines that must prevent a commit. */
  readonly errors: readonly string[];
}

/** What an edit of the configuration would cause on the running cluster. */
export interface PlanReport {
  /** Names the plan for `commit --check`. */
  readonly id: string;
  /** The edit causes nothing. */
  readonly isEmpty: boolean;
  /** One line about the running services that would be interrupted; undefined if there are none. */
  readonly interruption: string | undefined;
  /** The whole plan. `request` is the command, which XML and JSON name. */
  print(format: PlanFormat, request: string): string;
}

export type PlanFormat = "text" | "xml" | "json";

export type ResourceReport = "operations" | "constraints" | "cleanup" | "refresh";

export interface ReportTarget {
  readonly resource?: string | undefined;
  readonly node?: string | undefined;
  readonly force?: boolean;
}

export interface SimulationView {
  readonly scores?: boolean;
  readonly utilization?: boolean;
  /** Write the graph to this file, and print nothing. */
  readonly dotfile?: string;
}

/** Queries and commands for the running cluster, and for a state given as a document. */
export interface ClusterPort {
  /** Begins to load the code that a commit needs, because one will follow soon. */
  prepare?(): void;
  /** The time by which rules are evaluated. */
  now(): Instant;
  verify(doc: CibDoc): Promise<VerifyResult>;
  /** Returns the output of crm_mon -1 for a document. */
  status(doc: CibDoc): Promise<string>;
  /** Returns the line of crm_mon --simple-status, and whether all is well. */
  simpleStatus(doc: CibDoc): Promise<{ readonly ok: boolean; readonly text: string }>;
  /** Returns the output of crm_resource -L. */
  resourceList(doc: CibDoc): Promise<string>;
  /** Returns the output of this command of crm_resource. @throws CrmError with its error message */
  resourceReport(command: ResourceReport, target: ReportTarget): Promise<string>;
  /** Returns the nodes on which the resource or one of its members is active. */
  places(doc: CibDoc, id: string): Promise<readonly ResourceLocation[]>;
  /** Returns the names of the nodes that are online. */
  online(doc: CibDoc): Promise<readonly string[]>;
  /** Returns the output of crm_simulate for a configuration. */
  simulate(doc: CibDoc, view: SimulationView): Promise<string>;
  /** Returns the document after changes of nodes, operations, tickets or quorum. @throws CrmError */
  simulateEvents(doc: CibDoc, events: Partial<Injections>): Promise<CibDoc>;
  /** Returns what the edited configuration would cause, with the status of `live`. @throws CrmError */
  plan(live: CibDoc, edited: CibDoc): Promise<PlanReport>;
  /** Sets a transient node attribute; undefined deletes it. @throws CrmError */
  setTransient(node: string, name: string, value: string | undefined): Promise<void>;
  /** Fences a node. @throws CrmError */
  fence(node: string): Promise<void>;
  /** Confirms to the cluster that a node is down. @throws CrmError */
  confirmDown(node: string): Promise<void>;
  /** Removes a node that has left permanently. @throws CrmError */
  removeNode(node: string): Promise<void>;
  /** Stops resources and what depends on them, and lets them start again. @throws CrmError, Interrupted */
  restart(ids: readonly string[]): Promise<void>;
  /** Waits until the cluster is at rest or these resources have stopped. @throws CrmError if that takes longer than its operations may */
  settle(stopping?: readonly string[]): Promise<void>;
  /**
   * Gives a busy cluster a moment to carry out the previous command, once in a run. Scripts rely
   * on the time that crmsh takes to start.
   */
  catchUp(): Promise<void>;
}

/** The host: files, programs, clock. */
export interface HostPort {
  readonly hostName: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Returns the local time of the clock by which rules expire. */
  clusterTime(): Promise<DateTime>;
  sleep(ms: number): Promise<void>;
  /** Reads a script or another text; "-" is standard input. @throws CrmError, also for bytes that are not UTF-8 outside comments */
  readText(path: string): Promise<string>;
  /** Reads corosync.conf. Bytes that are not UTF-8 are kept, and written again as they were. @throws CrmError */
  readConf(path: string): Promise<string>;
  /** Reads a log, whatever a crash has left in it. @throws CrmError */
  readLog(path: string): Promise<string>;
  /** Reads a document, which can be compressed. @throws CrmError */
  readXml(path: string): Promise<XmlElement>;
  /** @param mode of a new file, if others must not read it */
  writeText(path: string, text: string, mode?: number): Promise<void>;
  /** Runs a shell command line and returns its standard output. @throws CrmError if it fails */
  pipe(command: string, input: string): Promise<string>;
  /** Opens the text in an editor. Returns the edited text, or undefined if the editor failed. */
  edit(text: string, suffix: string, editor: string): Promise<string | undefined>;
}

/** The exit code and output of a program. */
export interface ProgramResult {
  readonly exit: number;
  readonly out: string;
  readonly err: string;
}

/** The answer of another host: a text, or the reason why it has none. */
export interface HostAnswer {
  readonly node: string;
  readonly ok: boolean;
  readonly text: string;
}

/** Cluster tools, programs and files on this host, for commands that manage more than the configuration. */
export interface SystemPort {
  /**
   * Gets the corosync.conf of other hosts over the ring, or sends them `text` as the new one.
   * @param nodes the hosts to ask; if empty, all others
   * @throws CrmError if there is no ring or it is not encrypted
   */
  exchangeConf(text: string | undefined, nodes: readonly string[]): Promise<readonly HostAnswer[]>;
  /** Runs a program. The exit code is 127 if it does not exist. */
  program(
    argv: readonly string[],
    options?: { readonly stdin?: string; readonly timeoutMs?: number },
  ): Promise<ProgramResult>;
  /** Returns what the job of a unit waits for, as a clause; undefined if it has none. */
  unitWait(unit: string): Promise<string | undefined>;
  /** Parses a YAML file. @throws CrmError */
  readYaml(path: string): Promise<unknown>;
  exists(path: string): boolean;
  /** Replaces the text of a file atomically. The file keeps its permissions; a new one gets `mode`. @throws CrmError */
  replace(path: string, text: string, mode: number): Promise<void>;
  /** Returns the names in a folder, sorted; an empty list if it does not exist. */
  names(folder: string): readonly string[];
  /** @throws CrmError naming the path */
  remove(path: string): Promise<void>;
}

/** The history of a cluster, from one source. */
export interface ClusterHistory {
  /** Returns the newest entries that answer a question, the newest last, and notes about what may be missing. */
  find(
    question: HistoryQuestion,
    limit: number,
  ): Promise<{ readonly entries: readonly HistoryEntry[]; readonly notes: readonly string[] }>;
  /** Returns what sentences about these entries need to know: the names of nodes. */
  namesFor(entries: readonly HistoryEntry[]): Promise<NodeNaming>;
  /** Returns the configuration that was valid at a time. @throws CrmError if it cannot be restored */
  versionAt(at: number): Promise<Version>;
  /** Returns a configuration without the values that were stashed later. */
  shown(doc: CibDoc): Promise<CibDoc>;
}

/** What happened in the cluster. Times are in epoch milliseconds. */
export interface HistoryPort {
  /** Opens a report or, if `source` is undefined, the running cluster's history. @throws CrmError */
  open(source: string | undefined): Promise<ClusterHistory>;
  now(): number;
  /** Parses a time as users type it. @throws CrmError */
  timeOf(text: string): Promise<number>;
  /** Returns the local offset from UTC at a time in epoch seconds, in seconds east. */
  offsetAt(epoch: number): number;
}

/** The exit code and the output of one of our tools. */
export interface ToolAnswer extends ProgramResult {
  readonly tool: string;
}

export type TicketVerb = "grant" | "revoke" | "standby" | "activate" | "show" | "time" | "delete";
export type RingPart = "ring" | "quorum" | "qdevice" | "cpg";

/** A cluster option or, with `node`, a transient attribute. Without a value, it is deleted. */
export interface AttributeChange {
  readonly name: string;
  readonly value: string | undefined;
  readonly node?: string;
}

/** What the traditional tools do, on the current CIB. */
export interface ToolPort {
  /** `status` and `report` are other names of these tools: the user's words are their options. */
  run(tool: "crm_mon" | "crm_report", args: readonly string[]): Promise<ToolAnswer>;
  ringStatus(part: RingPart): Promise<ToolAnswer>;
  /** Returns a line for each link to a node that is down; undefined if corosync does not respond. */
  faultyLinks(): Promise<readonly string[] | undefined>;
  reloadRing(): Promise<ToolAnswer>;
  /** Returns whether pacemakerd on this node, or the controller of the DC, answers in time. */
  answers(daemon: "launcher" | "controller", timeoutMs: number): Promise<boolean>;
  ticket(verb: TicketVerb, ticket: string, force: boolean): Promise<ToolAnswer>;
  secret(
    command: SecretCommand,
    resource: string,
    parameter: string,
    value: string,
  ): Promise<ToolAnswer>;
  /** Runs an action of a resource's agent on this host, bypassing the cluster. */
  runAgent(resource: string, action: string, force?: boolean): Promise<ToolAnswer>;
  changeAttribute(change: AttributeChange): Promise<ToolAnswer>;
}

export type SecretCommand = "set" | "get" | "check" | "stash" | "unstash" | "delete";

export interface Ports {
  readonly cib: CibPort;
  readonly shadow: ShadowPort;
  readonly agents: AgentPort;
  readonly cluster: ClusterPort;
  readonly host: HostPort;
  readonly system: SystemPort;
  readonly tools: ToolPort;
  readonly history: HistoryPort;
  /** Loads what changes hosts; a shell that only tries commands has none. @throws CrmError if the user may not */
  setup?(conduct: Conduct): Promise<SetupPort>;
  /** Explains why a resource runs where it does, and why not on `node`. @throws CrmError */
  explain?(resource: string, node: string | undefined): Promise<string>;
  /** Returns the risks that `quorate check` finds in a configuration, and that no check of the shell names. */
  risks?(doc: CibDoc): Promise<readonly ObjectMessage[]>;
  /** Returns whether this user can read a stashed value on this host. */
  hasSecret?(resource: string, parameter: string): Promise<boolean>;
  /** Returns the errors and warnings of `quorate check` that a change adds. @throws CrmError */
  addedRisks?(change: WorkingCopy): Promise<readonly ObjectMessage[]>;
  tiesAmong?(root: XmlElement, ids: readonly string[]): Promise<TiesAmong>;
  /** Loads the rules for what resources manage, which only a merge needs. */
  loadHolders?(): Promise<HoldersIn>;
}

/** Whether groups and mandatory constraints keep some primitives on one node, and order their starts. */
export interface TiesAmong {
  readonly areTogether: boolean;
  readonly areInOrder: boolean;
}
