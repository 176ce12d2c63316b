/** Sorts dependencies into figures that can be drawn one by one, and says them in words. */
import type { Dependency } from "./schemas.ts";

/** All that one resource has to do with another. */
export interface Arrow {
  readonly resource: string;
  readonly on: string;
  /** For example "after, with its primary". */
  readonly label: string;
  readonly isMandatory: boolean;
}

/** Resources that depend on each other, and on no others. */
export interface Figure {
  readonly names: readonly string[];
  readonly arrows: readonly Arrow[];
}

const WORDS = { after: "after", with: "with", apart: "apart from" } as const;

function labelOf({ kind, isOnPrimary, isMandatory }: Dependency): string {
  return `${isMandatory ? "" : "if possible "}${WORDS[kind]}${isOnPrimary ? " the primary of" : ""}`;
}

function arrowOf(pair: readonly Dependency[]): Arrow {
  return {
    resource: pair[0]?.resource ?? "",
    on: pair[0]?.on ?? "",
    label: [...new Set(pair.map(labelOf))].join(", "),
    isMandatory: pair.some(({ isMandatory }) => isMandatory),
  };
}

export function figuresOf(dependencies: readonly Dependency[]): readonly Figure[] {
  const pairs = Map.groupBy(dependencies, ({ resource, on }) => `${resource} ${on}`);
  const arrows = [...pairs.values()].map(arrowOf);
  const company = new Map<string, string[]>();
  const companyOf = (name: string): string[] => company.get(name) ?? [name];
  for (const { resource, on } of arrows) {
    const [kept, joining] = [companyOf(on), companyOf(resource)];
    if (kept === joining) continue;
    kept.push(...joining);
    for (const name of [on, ...joining]) company.set(name, kept);
  }
  const figures = Map.groupBy(arrows, ({ on }) => companyOf(on));
  return [...figures].map(([names, some]) => ({ names, arrows: some }));
}
