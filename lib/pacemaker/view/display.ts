/** Which parts of a cluster view to show: crm_mon's display options as data. */

export interface Display {
  /** -r: also inactive resources. */
  readonly inactive: boolean;
  /** -n: resources grouped by node. */
  readonly groupByNode: boolean;
  /** -f */
  readonly failCounts: boolean;
  /** -o */
  readonly operations: boolean;
  /** -t: times of operations. */
  readonly timing: boolean;
  /** -A */
  readonly attributes: boolean;
  /** -c */
  readonly tickets: boolean;
  /** -L: undefined for none, "" for all, otherwise a prefix of their ids. */
  readonly bans: string | undefined;
  /** -R: also ids, every clone instance and the parts of bundles. */
  readonly detail: boolean;
  /** Descriptions of resources. */
  readonly descriptions: boolean;
  /** -b: numbers of resources instead of a line for each. */
  readonly brief: boolean;
  /** Sections, for --include and --exclude. */
  readonly summary: boolean;
  /** Parts of the summary. */
  readonly stack: boolean;
  readonly dc: boolean;
  readonly times: boolean;
  readonly counts: boolean;
  readonly maintenanceMode: boolean;
  readonly nodes: boolean;
  readonly resources: boolean;
  readonly failures: boolean;
  /** Which fencing events; with all three, all events instead of only the last of each kind. */
  readonly fencing: {
    readonly failed: boolean;
    readonly pending: boolean;
    readonly succeeded: boolean;
  };
  readonly options: boolean;
  /** The local host, for "Last updated: … on HOST"; "" to leave it out. */
  readonly host: string;
  /** State of the daemons, such as "Pacemaker is running"; "" to leave it out. */
  readonly daemonState: string;
}

export const defaultDisplay: Display = {
  inactive: false,
  groupByNode: false,
  failCounts: false,
  operations: false,
  timing: false,
  attributes: false,
  tickets: false,
  bans: undefined,
  detail: false,
  descriptions: false,
  brief: false,
  summary: true,
  stack: true,
  dc: true,
  times: true,
  counts: true,
  maintenanceMode: true,
  nodes: true,
  resources: true,
  failures: true,
  fencing: { failed: true, pending: true, succeeded: false },
  options: false,
  host: "",
  daemonState: "",
};
