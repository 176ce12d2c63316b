/** Forms for groups, clones and fencing levels. */
import { useState } from "preact/hooks";
import { type CloneForm, levelForms } from "../../change/forms.ts";
import { Choice, NameField, Sequence, TextField } from "../parts/fields.tsx";
import { EditForm } from "./change-form.tsx";
import { choices } from "./change-state.ts";

export function MakeGroup() {
  const [id, setId] = useState("");
  const [members, setMembers] = useState<readonly string[]>([]);
  return (
    <EditForm forms={id === "" || members.length === 0 ? [] : [{ kind: "group", id, members }]}>
      <NameField label="Name of the group" value={id} onChange={setId} />
      <Sequence
        title="Its members run on one node, and start in this order"
        label="Add a member"
        names={members}
        choices={choices.value?.groupable ?? []}
        onChange={setMembers}
      />
    </EditForm>
  );
}

export function MakeClone() {
  const [clone, setClone] = useState<CloneForm>({ id: "", of: "", isPromotable: false, most: "" });
  const { id, of, isPromotable, most } = clone;
  const change = (part: Partial<CloneForm>) => setClone({ ...clone, ...part });
  const isNamedByUs = id === "" || id === `${of}-clone`;
  return (
    <EditForm forms={id === "" || of === "" ? [] : [{ kind: "clone", ...clone }]}>
      <Choice
        label="Resource to clone"
        value={of}
        choices={choices.value?.clonable ?? []}
        onChange={(next) => change({ of: next, id: isNamedByUs ? `${next}-clone` : id })}
      />
      <NameField label="Name of the clone" value={id} onChange={(next) => change({ id: next })} />
      <TextField
        label="How many instances"
        value={most}
        hint="one on each node"
        pattern="[1-9]\d*"
        onChange={(next) => change({ most: next })}
      />
      <label class="field tick">
        <input
          type="checkbox"
          checked={isPromotable}
          onChange={({ currentTarget }) => change({ isPromotable: currentTarget.checked })}
        />{" "}
        One instance is promoted, as the primary of a database is
      </label>
    </EditForm>
  );
}

type Levels = readonly (readonly string[])[];

export function SetLevels() {
  const { fencingLevels = [], fenceDevices = [], fenceTargets = [] } = choices.value ?? {};
  const [chosen, setChosen] = useState("");
  const [changed, setChanged] = useState<ReadonlyMap<string, Levels>>(new Map());
  const present = fencingLevels.map(({ target, levels }) => [target, levels] as const);
  const wanted = new Map([...present, ...changed]);
  const targets = [...new Set([...fenceTargets.map((name) => `${name}:`), ...wanted.keys()])];
  const nameOf = (target: string) => target.replace(/:$/, "");
  const target = targets.find((one) => nameOf(one) === chosen);
  // There is always an empty level at the end, to add to.
  const levels = [...(wanted.get(target ?? "") ?? []).filter(({ length }) => length > 0), []];
  const all = [...wanted].map(([one, some]) => ({ target: one, levels: some }));
  return (
    <EditForm forms={levelForms(fencingLevels, all)}>
      <Choice
        label="Node to fence"
        value={chosen}
        choices={targets.map(nameOf)}
        onChange={setChosen}
      />
      {target !== undefined && (
        <>
          <p class="quiet">
            All devices of a level must succeed. If one fails, the next level is tried.
          </p>
          {levels.map((devices, at) => (
            <Sequence
              key={at}
              title={`Level ${at + 1}`}
              label={`Add a device to level ${at + 1}`}
              names={devices}
              choices={fenceDevices}
              onChange={(next) => setChanged(new Map(changed).set(target, levels.with(at, next)))}
            />
          ))}
        </>
      )}
    </EditForm>
  );
}
