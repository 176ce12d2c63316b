/**
 * The output of Pacemaker's tools: text, XML, JSON or HTML on stdout, as --output-as asks. Errors go to stderr as `TOOL: text`
 * or, in XML and JSON, become part of the result.
 */

import { CrmError } from "../../base/error.ts";
import { Exit, type ExitCode } from "../../base/exit.ts";
import { exitOfResult } from "../../base/result-code.ts";
import { CDATA, element, type XmlElement } from "../../base/xml/node.ts";
import { count, flag, value } from "../../cli/option-makers.ts";
import type { OptionSpec, ParsedOptions, Session, Tool, ToolResult } from "../../cli/tool.ts";
import { resultCodeOf } from "../../client/cib-error.ts";
import { escapeHtml, htmlPage, type PageSettings } from "../../pacemaker/render/html-page.ts";
import { ApiVersion, resultXml } from "../../pacemaker/render/result.ts";
import { resultJson } from "../../pacemaker/render/result-json.ts";

type Format = "text" | "console" | "xml" | "json" | "html" | "none";

const FORMATS: readonly Format[] = ["text", "console", "xml", "json", "html", "none"];
const FORMATS_TEXT = "text, xml, json, html or none";

/** Options that all of Pacemaker's tools share. */
export const outputOptions: readonly OptionSpec[] = [
  count("verbose", "V", "Show more details (can be repeated)", "Output options"),
  {
    ...value("output-as", undefined, "FORMAT", `Output format: ${FORMATS_TEXT}`, "Output options"),
    choices: FORMATS,
  },
  value(
    "output-to",
    undefined,
    "FILE",
    "Write the output to FILE instead of stdout",
    "Output options",
  ),
  {
    ...flag("text-fancy", undefined, "Accepted for compatibility", "Output options"),
    hidden: true,
  },
];

/** Options of the tools whose HTML is meant for a web server. */
export const htmlOptions: readonly OptionSpec[] = [
  flag("html-cgi", undefined, "Print a CGI header before the HTML", "Output options"),
  value(
    "html-stylesheet",
    undefined,
    "URI",
    "Link the HTML page to this style sheet",
    "Output options",
  ),
  value("html-title", undefined, "TITLE", "Title of the HTML page", "Output options"),
];

/** Returns the frame of an HTML page that the options ask for. */
export function pageSettings(options: ParsedOptions, session: Session): PageSettings {
  return {
    title: options.value("html-title") ?? requestText(options, session),
    style: options.value("html-stylesheet"),
    isCgi: options.flag("html-cgi") || options.flag("web-cgi"),
  };
}

/**
 * Returns the version of the schema that XML output must follow. pcs refuses output that the schema installed on this host does not
 * allow, and that of Pacemaker 3.0.0 stays there as long as its packages do.
 */
export function apiVersionOf(session: Session): ApiVersion {
  const has = (version: string) =>
    session.exists(`/usr/share/pacemaker/api/api-result-${version}.rng`);
  return has(ApiVersion.older) && !has(ApiVersion.current) ? ApiVersion.older : ApiVersion.current;
}

/** Quotes a word for the shell, if necessary. */
function quoted(word: string): string {
  return /[\s"'\\$`&|;<>()*?[\]#~]/.test(word) || word === ""
    ? `'${word.replaceAll("'", "'\\''")}'`
    : word;
}

/** Returns an element that contains the text unescaped, as CDATA. */
export function cdataElement(name: string, text: string): XmlElement {
  return element(name, {}, [element(CDATA, {}, [], text)]);
}

/** An item of a list, for all formats. */
export interface ListItem {
  readonly text: string;
  readonly xml: XmlElement;
  /** CSS class of the item in HTML. */
  readonly style?: string;
}

/** An error that is printed without the tool's name in front. */
export class PlainError extends CrmError {}

/** Returns the command line as typed, for the request attribute of XML output. */
export function requestText(options: ParsedOptions, session: Session): string {
  return [session.program, ...options.words].map(quoted).join(" ");
}

function htmlList(name: string, items: readonly ListItem[]): string {
  const rows = items.map(({ text, style }) => {
    const of = style === undefined ? "" : ` class="${style}"`;
    return `<li${of}>${escapeHtml(text)}</li>\n`;
  });
  const title = `${name.charAt(0).toUpperCase()}${name.slice(1)}`;
  return `<h2>${escapeHtml(title)}</h2>\n<ul>\n${rows.join("")}</ul>\n`;
}

/** Collects a tool's output and builds its result. */
export class ToolOutput {
  /** True for XML and JSON, in which the output consists of elements and includes the errors. */
  readonly isData: boolean;
  readonly format: Format;
  private readonly session: Session;
  private readonly page: PageSettings;
  private readonly request: string;
  private out = "";
  private err = "";
  private readonly content: XmlElement[] = [];
  private readonly errors: string[] = [];

  constructor(options: ParsedOptions, session: Session) {
    const word = options.value("output-as") ?? "text";
    const format = FORMATS.find((known) => known === word);
    if (format === undefined) {
      throw new CrmError(`Unknown output format '${word}'; use ${FORMATS_TEXT}`, Exit.usage);
    }
    this.isData = format === "xml" || format === "json";
    this.format = format;
    this.session = session;
    this.page = pageSettings(options, session);
    this.request = requestText(options, session);
  }

  /** Adds a line to text output. Ignored in XML and JSON. */
  line(text: string): void {
    this.raw(`${text}\n`);
  }

  /** Adds text without a newline. Ignored in XML and JSON. */
  raw(text: string): void {
    if (this.isData) return;
    this.out += this.format === "html" ? `<pre>${escapeHtml(text)}</pre>\n` : text;
  }

  /** Adds a list. In text, `N NOUNs found` follows if there is a noun. */
  list(name: string, items: readonly ListItem[], noun: string | undefined): void {
    const count = String(items.length);
    const children = items.map((item) => item.xml);
    this.xml(element("list", { name, count }, children));
    if (this.isData) return;
    if (this.format === "html") {
      this.out += htmlList(name, items);
      return;
    }
    for (const { text } of items) this.line(text);
    if (noun !== undefined) this.line(`${count} ${noun}${items.length === 1 ? "" : "s"} found`);
  }

  /** Adds an element to XML and JSON output. Ignored in text. */
  xml(node: XmlElement): void {
    if (this.isData) this.content.push(node);
  }

  /** Adds text to every format; XML and JSON contain it as one string. */
  document(text: string): void {
    this.raw(text);
    this.xml(cdataElement("output", text));
  }

  /** Adds a line to stderr or, in XML and JSON, to the errors of the result. */
  error(text: string): void {
    if (this.isData) this.errors.push(text);
    else this.err += `${text}\n`;
  }

  /** Adds a line to stderr in every format, for messages that belong in a log. */
  log(text: string): void {
    this.err += `${text}\n`;
  }

  /** Returns the result. `message` is added as the last error, with the tool's name in front. */
  finish(exit: ExitCode, message?: string): ToolResult {
    if (message !== undefined) this.error(`${this.session.program}: ${message}`);
    if (this.format === "none") return { exit, err: this.err };
    if (this.format === "html") {
      return { exit, out: htmlPage(this.page, this.out), err: this.err };
    }
    if (!this.isData) return { exit, out: this.out, err: this.err };
    const render: typeof resultXml = this.format === "json" ? resultJson : resultXml;
    const out = render(this.request, this.content, exit, this.errors, apiVersionOf(this.session));
    return { exit, out, err: this.err };
  }
}

/** The mode of the files that tools save, as in Pacemaker. A configuration or a graph has passwords. */
export const OUTPUT_MODE = 0o640;

export type ToolBody = (
  given: ParsedOptions,
  session: Session,
  output: ToolOutput,
) => Promise<ToolResult>;

/** Returns the `run` of a tool, which turns the expected errors of `body` into a result in the requested format. */
export function withOutput(body: ToolBody): Tool["run"] {
  return async (options, session) => {
    const output = new ToolOutput(options, session);
    let result: ToolResult;
    try {
      result = await body(options, session, output);
    } catch (error) {
      if (error instanceof PlainError) {
        output.error(error.message);
        result = output.finish(error.exit);
      } else if (error instanceof CrmError) {
        result = output.finish(error.exit, error.message);
      } else {
        const rc = resultCodeOf(error);
        if (rc === undefined) throw error;
        result = output.finish(exitOfResult(rc), (error as Error).message);
      }
    }
    const path = options.value("output-to");
    if (path === undefined || path === "-") return result;
    await session.writeFile(path, result.out ?? "", OUTPUT_MODE);
    return { ...result, out: "" };
  };
}
