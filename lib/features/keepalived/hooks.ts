/** Resources that run the hooks of an instance when keepalived would (docs/reference/keepalived.md "Hooks"). */

import { SERVICE_MARK } from "../../pacemaker/cib/meta.ts";
import { KEEPS_NEWEST } from "../service/parts.ts";
import type { PartSettings, ServicePart } from "../service/statements.ts";
import { distinct, type ImportedResources, type OnHost } from "./imported-resources.ts";
import type { StateHook, VrrpInstance } from "./instances.ts";

type State = StateHook["state"];

function hookPart(id: string, parameters: PartSettings): ServicePart {
  return { id, agent: "ocf:quorate:Hook", parameters, timeout: "60s", interval: "60s" };
}

/**
 * @param faults expressions, each of which puts a node into the state FAULT
 * @param bare the id of the only member of a group that has no address
 */
export function writeHooks(
  out: ImportedResources,
  instances: readonly VrrpInstance[],
  [group, ...beside]: readonly [string, ...string[]],
  faults: readonly string[],
  bare?: string,
): void {
  const has = (...states: readonly State[]): boolean =>
    instances.some(({ hooks }) => hooks.some(({ state }) => states.includes(state)));
  const sources = (settings: (commands: (state: State) => string) => PartSettings): OnHost[] =>
    instances.map(({ host, entry, hooks }) => ({
      host,
      entry,
      parameters: settings((wanted) =>
        distinct(hooks.flatMap(({ state, command }) => (state === wanted ? command : []))).join(
          "; ",
        ),
      ),
    }));
  const part = (what: string): ServicePart =>
    hookPart(out.newId(`${instances[0]?.name}-${what}`), {});
  // After a split it restarts, so that a provider's route leads to the host that has kept the addresses.
  const master = bare ? hookPart(bare, {}) : part("master");
  const ofMaster = sources((of) => ({ on_start: of("master") }));
  if (bare) out.primitive({ ...master, meta: { [SERVICE_MARK]: group } }, ofMaster);
  else if (has("master")) out.follower(master, ofMaster, group);
  for (const id of has("master") ? beside : []) out.order(id, master.id);
  if (!has("backup", "fault", "stop")) return;
  const fault_when = has("fault") ? faults.map((one) => one.replace(" eq ", "=")).join(" ") : "";
  const leaves = { ...part("leaves"), meta: KEEPS_NEWEST };
  // A node must be told something when it gives the addresses up, whichever hooks there are.
  out.follower(
    leaves,
    sources((of) => ({
      on_stop: of("backup") || of("fault") || of("stop"),
      on_fault: fault_when && of("fault"),
      fault_when,
    })),
    group,
  );
  if (bare || has("master")) out.order(`${leaves.id}:start`, `${master.id}:start`);
  if (has("backup") || fault_when) {
    // A parameter that comes and goes restarts it whenever its node enters or leaves that state.
    const backup = { ...part("backup"), byRule: new Map([[faults.join(" or "), { fault_when }]]) };
    const clone = out.onAll(
      group,
      backup,
      sources((of) => ({
        on_start: of("backup"),
        on_fault: fault_when && of("fault"),
        unless: leaves.id,
      })),
    );
    out.order(`${clone}:start`, `${leaves.id}:start`);
  }
  if (has("stop")) {
    const clone = out.onAll(
      group,
      part("stop"),
      sources((of) => ({ on_stop: of("stop"), unless: leaves.id })),
    );
    out.order(`${leaves.id}:stop`, `${clone}:stop`);
  }
}
