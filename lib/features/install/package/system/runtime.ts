/**
 * Fetches and checks Bun for a processor: npm installs only that of this machine, and Bun's installation then moves the program out of
 * its package.
 */
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { CrmError, messageOf } from "../../../../base/error.ts";
import type { Component } from "../components.ts";
import { runBuildTool } from "./programs.ts";

/** Returns the path of the runtime, or why it cannot be had. @throws CrmError if the registry has another file under its name */
export async function fetchRuntime(
  root: string,
  { name, version, integrity }: Component,
): Promise<{ readonly path: string } | { readonly whyNot: string }> {
  const folder = join(root, "dist/runtimes", `${name.replace("/", "-")}-${version}`);
  const path = join(folder, "package/bin/bun");
  if (existsSync(path)) return { path };
  // The runtime appears at once, so that an interrupted run leaves no half of it to be packaged.
  const partial = join(folder, "partial");
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(partial, { recursive: true });
  const options = ["--loglevel=error", "--prefer-offline", `--pack-destination=${partial}`];
  let archive: string;
  try {
    archive = join(partial, runBuildTool(["npm", "pack", ...options, `${name}@${version}`], root));
  } catch (error) {
    return {
      whyNot: `its runtime has to be fetched from the npm registry, but ${messageOf(error)}`,
    };
  }
  const bytes = readFileSync(archive);
  if (`sha512-${Bun.CryptoHasher.hash("sha512", bytes, "base64")}` !== integrity) {
    throw new CrmError(
      `${archive} is not the file that package-lock.json names; check npm's registry`,
    );
  }
  await new Bun.Archive(bytes).extract(partial);
  renameSync(join(partial, "package"), join(folder, "package"));
  rmSync(partial, { recursive: true });
  return { path };
}
