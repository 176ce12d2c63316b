/**
 * The agents that Debian's pacemaker-resource-agents has too. That package can stay installed: ours keeps them in a folder of its own,
 * and its scripts divert the others and put links in their place. Files at those paths could not be given back at a downgrade, as
 * dpkg deletes them after the last script has run.
 */
import type { InstallStep } from "../steps.ts";

export const AGENTS_PACKAGE = "pacemaker-resource-agents";
export const AGENT_FOLDER = "/usr/lib/ocf/resource.d/pacemaker";
export const AGENT_STORE = "/usr/lib/quorate/agents";
/** They are in the package pacemaker. */
const UNSHARED = new Set(["controld", "remote"]);

const nameIn = (folder: string, step: InstallStep): string | undefined =>
  step.kind === "file" && step.path.startsWith(`${folder}/`)
    ? step.path.slice(folder.length + 1)
    : undefined;

/** Returns the steps with the shared agents in AGENT_STORE. */
export function withStoredAgents(steps: readonly InstallStep[]): readonly InstallStep[] {
  return [
    { kind: "directory", path: AGENT_STORE, mode: 0o755, removal: "empty" },
    ...steps.map((step) => {
      const name = nameIn(AGENT_FOLDER, step);
      return name === undefined || UNSHARED.has(name)
        ? step
        : { ...step, path: `${AGENT_STORE}/${name}` };
    }),
  ];
}

/** Returns the parts of scripts that put the stored agents in place, and that give the paths back. Both can be repeated. */
export function agentDiversions(steps: readonly InstallStep[]) {
  const loop = `for agent in ${steps.flatMap((step) => nameIn(AGENT_STORE, step) ?? []).join(" ")}; do`;
  const [path, stored] = [`"${AGENT_FOLDER}/$agent"`, `${AGENT_STORE}/$agent`];
  const divert = (action: string) =>
    `dpkg-divert --quiet --package quorate --${action} --rename --divert "${stored}.distrib" ${path}`;
  return {
    add: `${loop}
    ${divert("add")}
    ln -sf "${stored}" ${path}
done`,
    remove: `${loop}
    if [ -L ${path} ]; then rm ${path}; fi
    ${divert("remove")}
done`,
  };
}
