/** Forms for the usual edits. Each shows the command that it stands for, and plans it. */

import { useEffect, useState } from "preact/hooks";
import type { ConfigurationForm } from "../../change/forms.ts";
import type { AgentAnswer, AgentField, ServiceForm } from "../../change/schemas.ts";
import { read } from "../api.ts";
import { Choice, NameField, ParameterField, TextField } from "../parts/fields.tsx";
import { EditForm } from "./change-form.tsx";
import { choices } from "./change-state.ts";
import { MakeClone, MakeGroup, SetLevels } from "./change-structure.tsx";
import { GiveAccess, SetUpIpmi, SetUpService } from "./change-wizards.tsx";

/** Asks again only when the reader has stopped typing. */
const PAUSE_MS = 300;

/** Returns what the server knows about an agent; undefined until it does. */
function useAgent(name: string): AgentAnswer | undefined {
  const [agent, setAgent] = useState<AgentAnswer>();
  useEffect(() => {
    setAgent(undefined);
    if (name === "") return undefined;
    let isWanted = true;
    const timer = setTimeout(async () => {
      const path = `/api/agents/${encodeURIComponent(name)}`;
      const found = await read<AgentAnswer>(path).catch(() => undefined);
      if (isWanted) setAgent(found);
    }, PAUSE_MS);
    return () => {
      isWanted = false;
      clearTimeout(timer);
    };
  }, [name]);
  return agent;
}

interface ParametersProps {
  readonly fields: readonly AgentField[];
  readonly values: Readonly<Record<string, string>>;
  readonly onChange: (name: string, value: string) => void;
}

/** Needed parameters and those with a value come first; the others are there on request. */
function Parameters({ fields, values, onChange }: ParametersProps) {
  const [first] = useState(
    () => new Set(fields.filter((f) => f.isNeeded || values[f.name]).map(({ name }) => name)),
  );
  const show = (field: AgentField) => (
    <ParameterField
      key={field.name}
      field={field}
      value={values[field.name] ?? ""}
      onChange={(value) => onChange(field.name, value)}
    />
  );
  const others = fields.filter(({ name }) => !first.has(name));
  return (
    <>
      {fields.filter(({ name }) => first.has(name)).map(show)}
      {others.length > 0 && (
        <details>
          <summary>{others.length} more parameters, which have defaults</summary>
          {others.map(show)}
        </details>
      )}
    </>
  );
}

const EMPTY: ServiceForm = { id: "", agent: "", parameters: {}, monitor: { interval: "10s" } };

function AddService() {
  const [service, setService] = useState(EMPTY);
  const [names, setNames] = useState<readonly string[]>([]);
  const agent = useAgent(service.agent);
  const { id, parameters, monitor } = service;
  const isComplete =
    id !== "" && agent?.parameters.every((f) => !f.isNeeded || parameters[f.name]) === true;
  const loadNames = async () => {
    if (names.length === 0) setNames(await read<string[]>("/api/agents").catch(() => []));
  };
  return (
    <EditForm forms={isComplete ? [{ kind: "add", ...service }] : []}>
      <NameField
        label="Its name in the cluster"
        value={id}
        onChange={(next) => setService({ ...service, id: next })}
      />
      <div onFocusCapture={loadNames}>
        <TextField
          label="The agent that starts, checks and stops it"
          value={service.agent}
          hint="ocf:heartbeat:IPaddr2"
          list="agents"
          isNeeded
          onChange={(next) => setService({ ...service, agent: next, parameters: {} })}
        />
      </div>
      <datalist id="agents">
        {names.map((name) => (
          <option key={name} value={name} />
        ))}
      </datalist>
      {agent !== undefined && (
        <>
          <p class="quiet">{agent.about}</p>
          <Parameters
            key={agent.name}
            fields={agent.parameters}
            values={parameters}
            onChange={(name, value) =>
              setService({ ...service, parameters: { ...parameters, [name]: value } })
            }
          />
          <TextField
            label="Check it every"
            value={monitor?.interval ?? ""}
            onChange={(interval) => setService({ ...service, monitor: { interval } })}
          />
        </>
      )}
    </EditForm>
  );
}

function ChangeParameters() {
  const services = choices.value?.services ?? [];
  const [id, setId] = useState("");
  const [changed, setChanged] = useState<Readonly<Record<string, string>>>({});
  const service = services.find((known) => known.id === id);
  const agent = useAgent(service?.agent ?? "");
  const present = service?.parameters ?? {};
  const forms = Object.entries(changed)
    .filter(([name, value]) => value !== (present[name] ?? ""))
    .map(([name, value]): ConfigurationForm => ({ kind: "parameter", id, name, value }));
  return (
    <EditForm forms={forms}>
      <Choice
        label="Service"
        value={id}
        choices={services.map((known) => known.id)}
        onChange={(next) => {
          setId(next);
          setChanged({});
        }}
      />
      {agent !== undefined && (
        <Parameters
          key={id}
          fields={agent.parameters}
          values={{ ...present, ...changed }}
          onChange={(name, value) => setChanged({ ...changed, [name]: value })}
        />
      )}
    </EditForm>
  );
}

interface PairFormProps {
  readonly labels: readonly [string, string];
  /** What to choose from second; other resources if it is undefined. */
  readonly others?: readonly string[];
  readonly formOf: (id: string, other: string) => ConfigurationForm;
}

/** A form about a resource and a node, or about two resources. */
function PairForm({ labels, others, formOf }: PairFormProps) {
  const resources = choices.value?.resources ?? [];
  const [id, setId] = useState("");
  const [other, setOther] = useState("");
  const offered = others ?? resources.filter((name) => name !== id);
  return (
    <EditForm forms={id === "" || other === "" ? [] : [formOf(id, other)]}>
      <Choice label={labels[0]} value={id} choices={resources} onChange={setId} />
      <Choice label={labels[1]} value={other} choices={offered} onChange={setOther} />
    </EditForm>
  );
}

function Remove() {
  const [id, setId] = useState("");
  const offered = choices.value?.resources ?? [];
  return (
    <EditForm forms={id === "" ? [] : [{ kind: "remove", id }]}>
      <Choice label="Resource to delete" value={id} choices={offered} onChange={setId} />
    </EditForm>
  );
}

const Prefer = () => (
  <PairForm
    labels={["Resource", "Node that it prefers"]}
    others={choices.value?.nodes ?? []}
    formOf={(id, node) => ({ kind: "prefer", id, node })}
  />
);
const Together = () => (
  <PairForm
    labels={["Resource", "Runs only where this one runs"]}
    formOf={(id, other) => ({ kind: "together", id, with: other })}
  />
);
const After = () => (
  <PairForm
    labels={["Resource", "Starts only after this one"]}
    formOf={(id, first) => ({ kind: "after", id, first })}
  />
);

const forms = [
  { title: "Add a service", Form: AddService },
  { title: "Change a parameter", Form: ChangeParameters },
  { title: "Prefer a node", Form: Prefer },
  { title: "Colocate two resources", Form: Together },
  { title: "Order two resources", Form: After },
  { title: "Make a group", Form: MakeGroup },
  { title: "Make a clone", Form: MakeClone },
  { title: "Set fencing levels", Form: SetLevels },
  { title: "Set up a service with address and disk", Form: SetUpService },
  { title: "Set up fencing through IPMI", Form: SetUpIpmi },
  { title: "Give a user access", Form: GiveAccess },
  { title: "Delete a resource", Form: Remove },
] as const;

/** Only one form is open at a time. */
export function Forms() {
  const [open, setOpen] = useState("");
  return (
    <ul class="forms">
      {forms.map(({ title, Form }) => (
        <li key={title}>
          <button
            type="button"
            aria-expanded={open === title}
            onClick={() => setOpen(open === title ? "" : title)}
          >
            {title}
          </button>
          {open === title && <Form />}
        </li>
      ))}
    </ul>
  );
}
