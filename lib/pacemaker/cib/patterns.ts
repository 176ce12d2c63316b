/** What the patterns in a configuration, and in requests about attributes, select. */
import { isRejection } from "../../base/error.ts";
import { userPattern } from "../../base/pattern.ts";
import { attr, childrenOf, idOf, type XmlElement } from "../../base/xml/node.ts";
import { sectionOf } from "./document.ts";

/** The pattern of a location or a fencing level. */
export interface ConfiguredPattern {
  readonly id: string;
  readonly attribute: "rsc-pattern" | "target-pattern";
  readonly text: string;
  /** Why it cannot be used. */
  readonly problem: string | undefined;
}

export function configuredPatterns(root: XmlElement): readonly ConfiguredPattern[] {
  const entries = (section: string, name?: string): readonly XmlElement[] => {
    const found = sectionOf(root, section);
    return found && name ? childrenOf(found, name) : (found?.children ?? []);
  };
  const read = (el: XmlElement, attribute: ConfiguredPattern["attribute"], among: string[]) => {
    const text = attr(el, attribute);
    if (text === undefined) return [];
    const pattern = userPattern(attribute === "rsc-pattern" ? text.replace(/^!/, "") : text, among);
    const problem = isRejection(pattern) ? pattern.text : undefined;
    return { id: idOf(el), attribute, text, problem };
  };
  const ids = entries("resources").map(idOf);
  const names = entries("nodes").map((node) => attr(node, "uname") ?? "");
  return [
    ...entries("constraints", "rsc_location").flatMap((el) => read(el, "rsc-pattern", ids)),
    ...entries("fencing-topology").flatMap((el) => read(el, "target-pattern", names)),
  ];
}
