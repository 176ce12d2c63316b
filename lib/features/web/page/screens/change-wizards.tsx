/** Forms that set up several things at once. */
import { useState } from "preact/hooks";
import {
  type AccessAnswers,
  accessForms,
  type IpmiAnswers,
  ipmiForms,
  type ServiceAnswers,
  serviceForms,
} from "../../change/wizards.ts";
import { Choice, NameField, Sequence, TextField } from "../parts/fields.tsx";
import { EditForm } from "./change-form.tsx";
import { choices } from "./change-state.ts";

const NO_SERVICE: ServiceAnswers = {
  name: "",
  unit: "",
  address: "",
  url: "",
  isStateless: false,
  device: "",
  directory: "",
  fstype: "",
};

export function SetUpService() {
  const [answers, setAnswers] = useState(NO_SERVICE);
  const field = (key: Exclude<keyof ServiceAnswers, "isStateless">) => ({
    value: answers[key],
    onChange: (value: string) => setAnswers({ ...answers, [key]: value.trim() }),
  });
  return (
    <EditForm forms={serviceForms(answers)}>
      <NameField label="Name of the service" {...field("name")} />
      <TextField label="Its systemd unit" hint="nginx" {...field("unit")} />
      <p class="quiet">
        Install it on all nodes, and disable it there: only the cluster may start it.
      </p>
      <TextField label="An address that moves with it" hint="192.0.2.10/24" {...field("address")} />
      <TextField label="A URL that must answer" hint="http://127.0.0.1/" {...field("url")} />
      <TextField
        label="A shared disk that moves with it"
        hint="/dev/disk/by-id/…"
        {...field("device")}
      />
      {answers.device + answers.directory + answers.fstype === "" ? (
        <label class="field tick">
          <input
            type="checkbox"
            checked={answers.isStateless}
            onChange={({ currentTarget }) =>
              setAnswers({ ...answers, isStateless: currentTarget.checked })
            }
          />{" "}
          Stateless: two copies can damage no data, so it fails over without fencing
        </label>
      ) : (
        <>
          <TextField label="Where to mount it" hint="/srv/www" isNeeded {...field("directory")} />
          <TextField label="Its file system" hint="xfs" isNeeded {...field("fstype")} />
        </>
      )}
    </EditForm>
  );
}

export function SetUpIpmi() {
  const [answers, setAnswers] = useState<IpmiAnswers>({
    addresses: {},
    username: "",
    password: "",
  });
  const { addresses, username, password } = answers;
  const change = (part: Partial<IpmiAnswers>) => setAnswers({ ...answers, ...part });
  return (
    <EditForm forms={ipmiForms(answers)}>
      {choices.value?.nodes.map((node) => (
        <TextField
          key={node}
          label={`Address of the BMC of ${node}`}
          value={addresses[node] ?? ""}
          onChange={(ip) => change({ addresses: { ...addresses, [node]: ip.trim() } })}
        />
      ))}
      <TextField
        label="BMC user"
        value={username}
        isNeeded
        onChange={(next) => change({ username: next })}
      />
      <label class="field">
        <span>BMC password</span>
        <input
          type="password"
          autocomplete="new-password"
          required
          value={password}
          onInput={({ currentTarget }) => change({ password: currentTarget.value })}
        />
      </label>
      <p class="quiet">
        A BMC loses its power with its host. For that case, add a second fencing level.
      </p>
    </EditForm>
  );
}

const CHANGES: ReadonlyMap<string, AccessAnswers["changes"]> = new Map([
  ["nothing", "nothing"],
  ["some resources", "resources"],
  ["everything", "everything"],
]);

export function GiveAccess() {
  const [user, setUser] = useState("");
  const [chosen, setChosen] = useState("");
  const [resources, setResources] = useState<readonly string[]>([]);
  const changes = CHANGES.get(chosen);
  return (
    <EditForm forms={changes === undefined ? [] : accessForms({ user, changes, resources })}>
      <NameField label="A user in the group haclient" value={user} onChange={setUser} />
      <Choice
        label="Reads everything, and changes"
        value={chosen}
        choices={[...CHANGES.keys()]}
        onChange={setChosen}
      />
      {changes === "resources" && (
        <Sequence
          title="Can start, stop and change"
          label="Add a resource"
          names={resources}
          choices={choices.value?.resources ?? []}
          onChange={setResources}
        />
      )}
      <p class="quiet">
        This turns access rules on. Then other members of haclient, except hacluster, can neither
        read nor change anything until they have a rule too: give yourself one first.
      </p>
    </EditForm>
  );
}
