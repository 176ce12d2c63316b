/** Wizards: a few answers become several forms. */

import { serviceAddress } from "../../../pacemaker/cib/service-agents.ts";
import { serviceStatements } from "../../service/resources.ts";
import type { ConfigurationForm } from "./forms.ts";

/** A systemd service that moves together with its address and its disk. Each can be left out, with "". */
export interface ServiceAnswers {
  readonly name: string;
  readonly unit: string;
  /** With or without the length of its prefix. */
  readonly address: string;
  /** For its health check. */
  readonly url: string;
  /** Does not count with a disk. */
  readonly isStateless: boolean;
  readonly device: string;
  readonly directory: string;
  readonly fstype: string;
}

/** Returns what `quorate service add` would configure, and the disk. */
export function serviceForms(answers: ServiceAnswers): readonly ConfigurationForm[] {
  const { name, unit, address, url, device, directory, fstype } = answers;
  const disk = { device, directory, fstype };
  const given = Object.values(disk).filter((value) => value !== "").length;
  if (name === "" || unit + address === "" || (given > 0 && given < Object.keys(disk).length))
    return [];
  const statements = serviceStatements({
    name,
    addresses: address === "" ? [] : [serviceAddress(address)],
    units: unit === "" ? [] : [unit],
    checks: url === "" ? [] : [{ url }],
    disk: given === 0 ? undefined : disk,
    isStateless: answers.isStateless && given === 0,
  });
  return statements.map((statement) => ({ kind: "statement", ...statement }));
}

/** Management boards that speak IPMI, with the same login. */
export interface IpmiAnswers {
  /** By node; "" for one without a board. */
  readonly addresses: Readonly<Record<string, string>>;
  readonly username: string;
  readonly password: string;
}

export function ipmiForms({
  addresses,
  username,
  password,
}: IpmiAnswers): readonly ConfigurationForm[] {
  if (username === "" || password === "") return [];
  return Object.entries(addresses)
    .filter(([, ip]) => ip !== "")
    .map(([node, ip]) => ({
      kind: "add",
      id: `ipmi-${node}`,
      agent: "stonith:fence_ipmilan",
      parameters: { ip, username, password, lanplus: "1", pcmk_host_list: node },
      monitor: { interval: "60s" },
    }));
}

/** What a user may do besides reading everything. */
export interface AccessAnswers {
  readonly user: string;
  readonly changes: "nothing" | "resources" | "everything";
  readonly resources: readonly string[];
}

export function accessForms({
  user,
  changes,
  resources,
}: AccessAnswers): readonly ConfigurationForm[] {
  if (user === "" || (changes === "resources" && resources.length === 0)) return [];
  const role = `${user}-rights`;
  const own = changes === "resources" ? resources.flatMap((id) => ["write", `ref:${id}`]) : [];
  return [
    {
      kind: "role",
      id: role,
      rules: [changes === "everything" ? "write" : "read", "xpath:/cib", ...own],
    },
    { kind: "user", id: user, role },
    { kind: "property", id: "enable-acl", value: "true" },
  ];
}
