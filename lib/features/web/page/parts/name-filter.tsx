/** Chooses one resource or all, and one node or all. */
interface NameFiltersProps {
  readonly names: { readonly resource: readonly string[]; readonly node: readonly string[] };
  /** "" for all. */
  readonly chosen: { readonly resource: string; readonly node: string };
  readonly onChoose: (change: Partial<NameFiltersProps["chosen"]>) => void;
}

const LABELS = { resource: "Resource", node: "Node" } as const;

export function NameFilters({ names, chosen, onChoose }: NameFiltersProps) {
  const filters = (["resource", "node"] as const).map((kind) => (
    <select
      key={kind}
      aria-label={LABELS[kind]}
      value={chosen[kind]}
      onChange={({ currentTarget }) => onChoose({ [kind]: currentTarget.value })}
    >
      <option value="">{`All ${kind}s`}</option>
      {names[kind].map((id) => (
        <option key={id}>{id}</option>
      ))}
    </select>
  ));
  return <>{filters}</>;
}
