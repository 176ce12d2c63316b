/** What the program consists of besides our own code, from package-lock.json: for the list of licences and the SBOM (CycloneDX). */
import type { PackageFacts } from "./facts.ts";

interface LockedPackage {
  readonly version?: string;
  readonly license?: string;
  /** "sha512-", then the checksum in base64. */
  readonly integrity?: string;
  readonly dependencies?: Readonly<Record<string, string>>;
}

export interface LockFile {
  readonly packages: Readonly<Record<string, LockedPackage>>;
}

export interface Component {
  readonly name: string;
  readonly version: string;
  readonly license: string;
  readonly integrity: string;
}

/** What the page of `quorate web` contains. The build needs these packages, a running program does not load them. */
const PAGE_PACKAGES = ["preact", "@preact/signals"];

/**
 * Returns all packages that end up in the program, sorted by name.
 * @param runtime the package with Bun for the processor of the program
 * @throws Error if the lock file lacks one of them
 */
export function componentsOf(lock: LockFile, runtime: string): readonly Component[] {
  const found = new Map<string, Component>();
  const visit = (name: string): void => {
    if (found.has(name)) return;
    const locked = lock.packages[`node_modules/${name}`];
    if (!locked?.version || !locked.license || !locked.integrity) {
      throw new Error(`package-lock.json has no version, license or integrity for ${name}`);
    }
    const { version, license, integrity } = locked;
    found.set(name, { name, version, license, integrity });
    for (const dependency of Object.keys(locked.dependencies ?? {})) visit(dependency);
  };
  const direct = Object.keys(lock.packages[""]?.dependencies ?? {});
  for (const name of [...direct, ...PAGE_PACKAGES, runtime]) visit(name);
  return [...found.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
}

const packageUrl = ({ name, version }: Component) =>
  `pkg:npm/${name.replace("@", "%40")}@${version}`;

/** Returns the SBOM in the format CycloneDX 1.5. */
export function billOfMaterials(facts: PackageFacts, components: readonly Component[]): string {
  const document = {
    bomFormat: "CycloneDX",
    specVersion: "1.5",
    version: 1,
    metadata: {
      timestamp: facts.time.toISOString(),
      component: {
        type: "application",
        "bom-ref": "quorate",
        name: "quorate",
        version: facts.version,
        licenses: [{ license: { id: "Apache-2.0" } }],
      },
    },
    components: components.map((component) => ({
      type: "library",
      "bom-ref": packageUrl(component),
      name: component.name,
      version: component.version,
      licenses: [{ license: { id: component.license } }],
      purl: packageUrl(component),
      hashes: [
        {
          alg: "SHA-512",
          content: Buffer.from(component.integrity.replace("sha512-", ""), "base64").toString(
            "hex",
          ),
        },
      ],
    })),
    dependencies: [{ ref: "quorate", dependsOn: components.map(packageUrl) }],
  };
  return `${JSON.stringify(document, undefined, 2)}\n`;
}

const MIT = `Permission is hereby granted, free of charge, to any person obtaining a copy of this software and associated documentation files (the
"Software"), to deal in the Software without restriction, including without limitation the rights to use, copy, modify, merge, publish,
distribute, sublicense, and/or sell copies of the Software, and to permit persons to whom the Software is furnished to do so, subject to
the following conditions:

The above copyright notice and this permission notice shall be included in all copies or substantial portions of the Software.

THE SOFTWARE IS PROVIDED "AS IS", WITHOUT WARRANTY OF ANY KIND, EXPRESS OR IMPLIED, INCLUDING BUT NOT LIMITED TO THE WARRANTIES OF
MERCHANTABILITY, FITNESS FOR A PARTICULAR PURPOSE AND NONINFRINGEMENT. IN NO EVENT SHALL THE AUTHORS OR COPYRIGHT HOLDERS BE LIABLE FOR ANY
CLAIM, DAMAGES OR OTHER LIABILITY, WHETHER IN AN ACTION OF CONTRACT, TORT OR OTHERWISE, ARISING FROM, OUT OF OR IN CONNECTION WITH THE
SOFTWARE OR THE USE OR OTHER DEALINGS IN THE SOFTWARE.`;

/**
 * Returns the file with all licences.
 * @param noticeOf returns the licence file of a package, if it has one. The MIT and BSD licences require it to go with each copy.
 */
export function copyrightText(
  { time }: PackageFacts,
  components: readonly Component[],
  noticeOf: (name: string) => string | undefined,
): string {
  const notices = components.flatMap(({ name }) => {
    const notice = noticeOf(name);
    return notice === undefined ? [] : [`\nThe license of ${name}:\n\n${notice.trim()}\n`];
  });
  const rows = components.map(({ name, version, license }) => `  ${name} ${version}: ${license}`);
  return `Copyright ${time.getUTCFullYear()} the authors of Quorate

Quorate is licensed under the Apache License 2.0. On Debian systems, its text is in /usr/share/common-licenses/Apache-2.0.

The program contains these packages of the npm registry, which are copyright of their authors:

${rows.join("\n")}

Bun, the runtime, contains JavaScriptCore, which is licensed under the GNU Library General Public License, version 2 or later. On Debian
systems, its text is in /usr/share/common-licenses/LGPL-2. The source code is at https://github.com/oven-sh/WebKit.

The MIT license:

${MIT}
${notices.join("")}`;
}
