/** The blocks of keepalived.conf, as keepalived 2.2.7 finds them even where a brace is wrong. */
import { didYouMean } from "../../base/nearest.ts";
import { table } from "../../base/table.ts";
import type { FileLine, ImportRemarks, RemarkRank } from "./remarks.ts";

/** A line without its comment. */
export interface KeepalivedLine extends FileLine {
  readonly text: string;
}

export interface KeepalivedEntry extends FileLine {
  readonly words: readonly string[];
  readonly entries: readonly KeepalivedEntry[];
}

const list = (words: string): readonly string[] => words.split(/\s+/);

const TRACKS = "track_script track_process track_file track_interface";
const SHARED = `${TRACKS} notify notify_master notify_backup notify_fault notify_stop`;
const FILE = list("file weight");

/** The keywords that are carried over, by their block. */
const CARRIED = table<readonly string[]>({
  "": list(`global_defs vrrp_instance vrrp_sync_group vrrp_script vrrp_track_process track_file
    vrrp_track_file`),
  global_defs: list("script_user default_interface"),
  vrrp_instance: list(`${SHARED} state interface virtual_router_id priority nopreempt preempt accept
    dont_track_primary virtual_ipaddress virtual_ipaddress_excluded virtual_routes`),
  vrrp_sync_group: list(`${SHARED} group sync_group_tracking_weight`),
  vrrp_script: list("script interval timeout weight rise fall user"),
  vrrp_track_process: list("process weight quorum quorum_max full_command param_match"),
  track_file: FILE,
  vrrp_track_file: FILE,
});

/** Blocks whose lines are values. */
const LISTS = list(`${TRACKS} track_bfd group virtual_ipaddress virtual_ipaddress_excluded
  virtual_routes virtual_rules unicast_peer notification_email authentication static_ipaddress
  static_routes static_rules`);
/** Blocks that are skipped with all the blocks in them. */
const SKIPPED = list("virtual_server virtual_server_group bfd_instance garp_group track_group SSL");

/** Why keywords are not carried over. The first row that fits counts. */
const REASONS: readonly (readonly [keywords: RegExp, reason: string])[] = [
  [/^(advert_int|(vrrp_)?down_timer_adverts)$/, "`quorate failover` sets the time of a takeover"],
  [/^(unicast_|mcast_|vrrp_mcast_|(vrrp_)?version$|router_id$)/, "the cluster does not speak VRRP"],
  [/^authentication$/, "the cluster's ring has a key of its own"],
  [/^(smtp_|notification_email)/, "no mail is sent; `crm configure alert` can do that"],
  [/^(virtual_server|real_server|lvs_)/, "nothing balances the connections once keepalived stops"],
  [/^(use_vmac|vmac_|use_ipvlan)/, "the addresses get the MAC address of the node that has them"],
  [/^preempt_delay$/, "a preferred node takes the addresses back at once"],
  [/^(vrrp_strict|strict_mode|no_accept)$/, "the addresses always accept packets"],
  [
    /^(vrrp_)?g(arp|na)_/,
    "addresses are announced for ten seconds after a move, and then every ten seconds",
  ],
  [/^static_/, "move these to the network settings of the host"],
  [/^enable_script_security$/, "scripts run whoever can write to them"],
  [/^init_fail$/, "the first result of a check counts at once"],
  [/^~(SEQ|LST)/, "write the lines out, and import again"],
];

const QUOTED = String.raw`"(?:[^"\\]|\\.)*"?|'[^']*'`;
const STATEMENT = new RegExp(`[{}]|(?:${QUOTED}|[^{}])+`, "g");
const WORD = new RegExp(String.raw`(?:${QUOTED}|\\.|\S)+`, "gs");
const ESCAPE = /\\(?:x[\da-fA-F]{1,2}|[0-7]{1,3}|c.|.)/gs;
const QUOTING = new RegExp(`${ESCAPE.source}|${QUOTED}`, "gs");
const CONTROLS = table<string>({
  a: "\x07",
  b: "\b",
  E: "\x1b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
});

function unescaped(sequence: string): string {
  const [kind, rest] = [sequence.charAt(1), sequence.slice(2)];
  if (/[0-7]/.test(kind)) return String.fromCharCode(Number.parseInt(kind + rest, 8));
  if (rest === "") return CONTROLS[kind] ?? kind;
  return String.fromCharCode(kind === "x" ? Number.parseInt(rest, 16) : rest.charCodeAt(0) & 0x1f);
}

/** Splits a line, or the command in one, into words without their quotes. Escapes such as `\n` count each time. */
export function wordsOfLine(text: string): readonly string[] {
  const plain = (part: string): string =>
    (part.startsWith("\\") ? part : part.replace(/^(.)(.*?)\1?$/s, "$2")).replace(
      ESCAPE,
      unescaped,
    );
  return (text.match(WORD) ?? []).map((word) => word.replace(QUOTING, plain));
}

function rankOf(keyword: string): RemarkRank {
  if (/^(virtual_|real_server|static_|track_|~)/.test(keyword)) return "act";
  const isOfProtocol =
    /^(unicast_|mcast_|vrrp_(mcast_|skip_|strict)|(vrrp_)?(version$|g(arp|na)_)|router_id|authentication|smtp_(server|connect|helo)|notification_email_from|lvs_id|debug)/;
  return isOfProtocol.test(keyword) ? "same" : "differs";
}

function skippedText(block: string, word: string, { text }: KeepalivedLine): string {
  const keyword = word.replace(/[=:].*/s, "");
  const reason = REASONS.find(([keywords]) => keywords.test(keyword))?.[1];
  if (reason !== undefined) return `${keyword} is not carried over: ${reason}`;
  // A brace in a password makes its rest a keyword.
  if (/auth_pass.*[{}]/.test(text)) return "what follows the password is not carried over";
  return `${keyword} is not carried over${didYouMean(keyword, CARRIED[block] ?? [])}`;
}

interface OpenBlock extends KeepalivedEntry {
  readonly entries: KeepalivedEntry[];
}

/**
 * Only the keyword opens a block, with or without its `{`, and any `}` closes the innermost one.
 * So a block that keepalived does not know ends the one around it.
 */
export function readBlocks(
  lines: readonly KeepalivedLine[],
  remarks: ImportRemarks,
): readonly KeepalivedEntry[] {
  const top: OpenBlock = { file: "", line: 0, words: [""], entries: [] };
  const open: OpenBlock[] = [];
  const statements = lines.flatMap((line) =>
    (line.text.match(STATEMENT) ?? [])
      .map((text) => ({ ...line, words: wordsOfLine(text) }))
      .filter(({ words }) => words.length > 0),
  );
  for (const [index, statement] of statements.entries()) {
    const [keyword = ""] = statement.words;
    const block = open.at(-1) ?? top;
    const [kind = ""] = block.words;
    const hasBrace = statements[index + 1]?.words[0] === "{";
    const entry: OpenBlock = { ...statement, entries: [] };
    if (keyword === "{") continue;
    if (keyword === "}") {
      if (open.pop() === undefined) remarks.add(entry, "this } closes nothing", "same");
    } else if (SKIPPED.includes(open[0]?.words[0] ?? "")) {
      if (hasBrace) open.push(entry);
    } else if (LISTS.includes(kind) && (kind !== "track_file" || open.length > 1)) {
      block.entries.push(entry);
      if (hasBrace) remarks.add(entry, `${keyword} counts as a line of ${kind}, which lacks its }`);
    } else {
      const isCarried = CARRIED[kind]?.includes(keyword) === true;
      if (!isCarried) remarks.add(entry, skippedText(kind, keyword, statement), rankOf(keyword));
      // What is not carried over can still show that the hosts disagree.
      if (isCarried || /^(authentication|advert_int)$/.test(keyword)) block.entries.push(entry);
      const opens =
        block === top
          ? isCarried || SKIPPED.includes(keyword) || /^static_/.test(keyword)
          : LISTS.includes(keyword);
      if (opens) open.push(entry);
      if (opens && !hasBrace) remarks.add(entry, `${keyword} lacks its {, but begins a block`);
      if (!opens && hasBrace && block !== top) {
        remarks.add(
          entry,
          `this is no block here, so its } ends ${kind}, as in keepalived`,
          "same",
        );
      }
    }
  }
  for (const block of open) {
    remarks.add(
      block,
      `${block.words[0]} lacks its }, so it reaches to the end, as in keepalived`,
      "same",
    );
  }
  return top.entries;
}
