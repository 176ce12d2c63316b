/** Collects resources and constraints in crm's language, with ids that are free and without passwords. */

import { maskPasswords, SECRET_PLACEHOLDER } from "../../base/secrets.ts";
import { visibleText } from "../../base/visible-text.ts";
import { freeId } from "../../crm/language/ids.ts";
import { SERVICE_MARK } from "../../pacemaker/cib/meta.ts";
import { AFTER_FAILURES } from "../service/parts.ts";
import type { ServicePart } from "../service/statements.ts";
import { primitiveStatement } from "../service/statements.ts";
import type { FileLine, ImportRemarks } from "./remarks.ts";

type Settings = ServicePart["parameters"];

/** The parameters of a resource on one host, with the line that they come from. */
export interface OnHost {
  readonly host: string;
  readonly entry: FileLine;
  readonly parameters: Settings;
}

export const distinct = <Item>(items: readonly Item[]): readonly Item[] => [...new Set(items)];
export const hostsOf = (some: readonly { host: string }[]): readonly string[] =>
  distinct(some.map(({ host }) => host));

export class ImportedResources {
  readonly lines: string[] = [];
  private readonly taken = new Set<string>();

  constructor(
    private readonly hosts: readonly string[],
    readonly meta: Settings,
    private readonly remarks: ImportRemarks,
  ) {}

  newId(name: string): string {
    return freeId(name.replace(/[^\w.-]/g, "_"), this.taken);
  }

  location(resource: string, name: string, text: string): void {
    this.lines.push(`location ${this.newId(`${resource}-${name}`)} ${resource} ${text}`);
  }

  confine(resource: string, hosts: readonly string[]): void {
    if (this.hosts.length === 1) return;
    const others = hosts.map((host) => `#uname ne ${host}`).join(" and ");
    this.location(resource, "nowhere-else", `rule -inf: ${others}`);
  }

  primitive(part: Omit<ServicePart, "parameters">, sources: readonly OnHost[]): void {
    const printed = (entry: FileLine, name: string, value = ""): string => {
      // A guess is no reason to print a command that does not run.
      if (maskPasswords(name, value) === value) return visibleText(value);
      const command = `cibsecret set ${part.id} ${name} COMMAND`;
      this.remarks.add(entry, `${value} has a password. It works after: ${command}`, "act");
      return SECRET_PLACEHOLDER;
    };
    const sets = sources.map(({ host, entry, parameters }): [string, Settings] => {
      const pairs = Object.entries(parameters);
      return [host, Object.fromEntries(pairs.map(([n, v]) => [n, printed(entry, n, v)]))];
    });
    const isCommon = ([name, value]: [string, unknown]): boolean =>
      sets.every(([, other]) => other[name] === value);
    const only = (settings: Settings, wanted: boolean): Settings =>
      Object.fromEntries(Object.entries(settings).filter((pair) => isCommon(pair) === wanted));
    const byNode = sets.map(
      ([host, settings]) => [`#uname eq ${host}`, only(settings, false)] as const,
    );
    const byRule = new Map([...byNode, ...(part.byRule ?? [])]);
    const [parameters, meta] = [only(sets[0]?.[1] ?? {}, true), { ...this.meta, ...part.meta }];
    this.lines.push(primitiveStatement({ ...part, parameters, byRule, meta }).text);
  }

  together(id: string, group: string): void {
    this.lines.push(`colocation ${this.newId(`${id}-together`)} inf: ${id} ${group}`);
  }

  /** Adds a resource that goes where the addresses go, and never holds them up. */
  follower(part: Omit<ServicePart, "parameters">, sources: OnHost[], group: string): void {
    const meta = {
      [SERVICE_MARK]: group,
      "resource-stickiness": "0",
      ...AFTER_FAILURES,
      ...part.meta,
    };
    this.primitive({ ...part, meta }, sources);
    this.together(part.id, group);
    const order = this.newId(`${part.id}-order`);
    this.lines.push(`order ${order} Optional: ${group} ${part.id} symmetrical=false`);
  }

  /** Adds a resource that runs on all hosts of a service. Returns the id of its clone. */
  onAll(group: string, part: ServicePart, sources: readonly OnHost[]): string {
    const clone = this.newId(`${part.id}-clone`);
    this.primitive({ ...part, meta: { [SERVICE_MARK]: group, ...AFTER_FAILURES } }, sources);
    this.lines.push(`clone ${clone} ${part.id}`);
    this.confine(clone, hostsOf(sources));
    return clone;
  }

  order(first: string, then: string): void {
    const id = this.newId(`${first}-before-${then}`.replaceAll(":", "-"));
    this.lines.push(`order ${id} Optional: ${first} ${then} symmetrical=false`);
  }
}
