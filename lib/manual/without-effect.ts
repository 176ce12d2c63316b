/** The parts of man pages that list settings without effect. */
import { idleSettings, type SettingKind } from "../base/without-effect.ts";
import { definitions, listed, type ManualPage, text } from "./page.ts";

/** Returns the part about settings of these kinds. @param reporters the commands that warn about them */
export function withoutEffectPart(
  kinds: readonly SettingKind[],
  reporters: string,
): ManualPage["parts"][number] {
  const rows = idleSettings().filter(({ kind }) => kinds.includes(kind));
  const items = rows.map(({ names, reason }) => ({
    term: listed(names),
    text: `No effect: ${reason}.`,
  }));
  const about = `These are accepted, so that existing configurations keep working. ${reporters} report them, unless their value asks for what happens anyway.`;
  return { title: "SETTINGS WITHOUT EFFECT", blocks: [text(about), definitions(items)] };
}
