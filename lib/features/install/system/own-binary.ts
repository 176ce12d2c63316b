/** Finds the compiled binary, for installing it or mounting it on lab hosts. */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";

/** The folder of the modules in a compiled binary. */
const COMPILED_MODULES = "/$bunfs/";

/** Returns the running binary, or the result of `npm run build` when running from the sources. @throws CrmError if there is none */
export function ownBinary(): string {
  if (import.meta.path.startsWith(COMPILED_MODULES)) return process.execPath;
  const built = resolve(import.meta.dir, "../../../../dist/quorate");
  if (existsSync(built)) return built;
  throw new CrmError(`${built} does not exist; \`npm run build\` creates it`, Exit.notInstalled);
}
