/**
 * The files by which other programs find the built-in agents, at the paths of the originals. Each is a script that only calls the
 * binary, so a copy under another name works too.
 */
import { nodeFs } from "../lib/runtime/engine/builtin.ts";
import { builtinAgents, builtinPrograms } from "./table.ts";

const MARK = "# Calls a built-in agent (Quorate).";
/** No such script is longer. */
const LONGEST_BYTES = 1024;

/** Returns the name for `quorate agent` by the path of each file. The paths of the provider heartbeat belong to resource-agents. */
export function agentFiles(): ReadonlyMap<string, string> {
  const resources = Object.keys(builtinAgents)
    .filter((key) => !key.startsWith("heartbeat:"))
    .map((key) => [`/usr/lib/ocf/resource.d/${key.replace(":", "/")}`, `ocf:${key}`] as const);
  const others = Object.entries(builtinPrograms).map(([name, { path }]) => [path, name] as const);
  return new Map([...resources, ...others]);
}

/** @param binary its path as a word of the shell. */
export function agentScript(binary: string, name: string): string {
  return `#!/bin/sh\n${MARK}\nexec ${binary} agent ${name} "$@"\n`;
}

/** True if there is a file at the path, and it is not our unchanged script for the agent `name`. Such a file takes precedence. */
export function isOtherAgent(path: string, name: string): boolean {
  if (!nodeFs().existsSync(path)) return false;
  try {
    if (nodeFs().statSync(path).size > LONGEST_BYTES) return true;
    const text = nodeFs().readFileSync(path, "utf8");
    return text !== agentScript(/^exec (.*) agent /m.exec(text)?.[1] ?? "", name);
  } catch {
    // Whoever runs it reports why it cannot be used.
    return true;
  }
}
