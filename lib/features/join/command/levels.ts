/** Whether a new host could work at the cluster's protocol level. If not, it must get neither the key nor a vote. */
import { rangeText } from "../../../pacemaker/status/program-texts.ts";
import type { ProtocolState } from "../../../pacemaker/status/programs.ts";
import type { JoinRequest } from "../invitation.ts";

function remedy(name: string, highest: number, { level, programs }: ProtocolState): string {
  if (highest > level) {
    return `Install the nodes' version on ${name}, or bring the cluster to a higher level first: "quorate protocol" on a node shows what holds it back`;
  }
  const canLower = [...programs.values()].every(({ lowest }) => lowest <= highest);
  const lower = canLower ? `, or run "quorate protocol lower ${highest}" on a node first` : "";
  return `Upgrade Quorate on ${name}${lower}`;
}

/** Returns why a host cannot take part, and what to do; undefined if nothing is known against it. */
export function levelRefusal(
  { name, program }: JoinRequest,
  state: ProtocolState | undefined,
): string | undefined {
  if (state === undefined) {
    return 'the protocol level of the cluster is not known. Try again when "quorate protocol" on a node shows it';
  }
  const { version, lowest, highest } = program;
  if (lowest <= state.level && state.level <= highest) return undefined;
  return `its Quorate, ${version}, speaks protocol ${rangeText(program)}, but the cluster works at level ${state.level}. ${remedy(name, highest, state)}`;
}
