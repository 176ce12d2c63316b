/** corosync.conf(5), made of the schema and its descriptions in lib/corosync/conf. */
import { describeSection } from "../corosync/conf/descriptions.ts";
import type { EntryRule, ValueRule } from "../corosync/conf/entry.ts";
import { newClusterTimerLines } from "../corosync/conf/new-cluster.ts";
import { rootRule, type SectionRule } from "../corosync/conf/schema.ts";
import {
  type Block,
  type Definition,
  definitions,
  example,
  listed,
  type ManualPage,
  seeAlso,
  text,
} from "./page.ts";
import { withoutEffectPart } from "./without-effect.ts";

const EXAMPLE = `totem {
    version: 2
    cluster_name: web
    transport: knet
    secauth: on
${newClusterTimerLines().join("\n")}
}

nodelist {
    node {
        nodeid: 1
        name: node1
        ring0_addr: 192.168.1.1
    }
    node {
        nodeid: 2
        name: node2
        ring0_addr: 192.168.1.2
    }
}

quorum {
    provider: corosync_votequorum
    two_node: 1
}

logging {
    to_syslog: yes
}`;

function valueText(rule: ValueRule): string {
  switch (rule.kind) {
    case "text":
      return "text";
    case "number":
      return `\`${rule.min}\` to \`${rule.max}\``;
    case "words":
      return listed(rule.words);
    case "address":
      return "an IP address";
    case "host":
      return "an IP address or a host name";
    case "path":
      return "an absolute path";
  }
}

/** Returns the default as it would be written in the file; "" if there is none, or if the description explains it. */
function defaultText({ rule, read, fallback }: EntryRule): string {
  if (fallback === undefined || fallback === "") return "";
  if (rule.kind !== "words") return String(fallback);
  return rule.words.find((word) => read(word) === fallback) ?? "";
}

function entryItem(key: string, rule: EntryRule, about: string): Definition {
  const standard = defaultText(rule);
  const sentences = [
    about,
    `Value: ${valueText(rule.rule)}.`,
    ...(standard === "" ? [] : [`Default: \`${standard}\`.`]),
    ...(rule.takesEffect === "restart" ? ["A change needs a restart."] : []),
  ];
  return { term: `\`${key}:\``, text: sentences.join(" ") };
}

/** Returns the blocks of a section: its purpose, and the entries that have an effect. */
function sectionBlocks(path: string, { entries, needs = [] }: SectionRule): readonly Block[] {
  const { about = "", entries: texts = {} } = describeSection(path) ?? {};
  const described = Object.entries(entries).filter(([key]) => texts[key] !== undefined);
  const required = needs.length === 0 ? "" : ` Required: ${listed(needs)}.`;
  return [
    text(`${about}${required}`),
    definitions(described.map(([key, rule]) => entryItem(key, rule, texts[key] ?? ""))),
  ];
}

/** Yields all sections with their paths, outer ones first. */
function* allSections(rule: SectionRule, path = ""): Generator<readonly [string, SectionRule]> {
  for (const [name, inner] of Object.entries(rule.sections ?? {})) {
    const full = path === "" ? name : `${path}.${name}`;
    yield [full, inner];
    yield* allSections(inner, full);
  }
}

const INTRODUCTION: readonly Block[] = [
  text(
    "This file tells corosync which nodes form the ring, how they reach each other, and how they vote. All nodes need the same file, in /etc/corosync.",
  ),
  text(
    "It consists of sections with entries. `#` begins a comment, at the start of a line or after a space. Times are in milliseconds. Names of sections within others are written with dots here: `totem.interface` is a section `interface` within `totem`.",
  ),
  text(
    "`corosync -t` checks the file. `corosync-cfgtool -R` makes all nodes read their file again; it does not copy it. Where it says that a change needs a restart, restart corosync on one node after the other.",
  ),
  text(
    "A file without `nodelist` and `quorum` is read as corosync 1 did. This affects some defaults, as described below.",
  ),
];

/** Returns the page. */
export function corosyncConfPage(): ManualPage {
  const known = [...allSections(rootRule)].filter(([path]) => describeSection(path) !== undefined);
  return {
    name: "corosync.conf",
    section: 5,
    summary: "configuration of the ring: nodes, networks, timers and votes",
    parts: [
      { title: "DESCRIPTION", blocks: INTRODUCTION },
      ...known.map(([path, rule]) => ({
        title: `SECTION ${path}`,
        blocks: sectionBlocks(path, rule),
      })),
      withoutEffectPart(["corosync.conf"], "`corosync -t` and `quorate check`"),
      {
        title: "EXAMPLES",
        blocks: [text("Two nodes with an encrypted ring:"), example(EXAMPLE)],
      },
      seeAlso(["corosync(8)", "corosync-keygen(8)", "corosync-cfgtool(8)", "quorate(8)"]),
    ],
  };
}
