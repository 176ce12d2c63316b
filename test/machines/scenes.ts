/** The scenes by their words, and what is checked after each. A scene resolves to what it has shown, or throws an error. */
import { join } from "node:path";
import { messageOf } from "../../lib/base/error.ts";
import { ARM64, arm64 } from "./arm64.ts";
import { bond } from "./bond.ts";
import { chapters } from "./chapters.ts";
import { checkConsoles } from "./consoles.ts";
import { drbd } from "./drbd.ts";
import { gfs2 } from "./gfs2.ts";
import { type Model, say } from "./guest.ts";
import { hardened } from "./hardened.ts";
import { HARDENED } from "./hardening.ts";
import { imageFolder, USUAL } from "./image.ts";
import { memory } from "./memory.ts";
import { openvswitch, WITH_SWITCH } from "./openvswitch.ts";
import { patch, WITH_DATABASE } from "./patch.ts";
import { reboot } from "./reboot.ts";
import { sbd } from "./sbd.ts";
import { scsi } from "./scsi.ts";
import { Site } from "./site.ts";

type Scene = (site: Site, cuts: number, debianPackage: string) => Promise<string>;

export const scenes: Readonly<Record<string, Scene>> = {
  drbd,
  gfs2,
  chapters,
  sbd,
  scsi,
  reboot,
  memory,
  bond,
  openvswitch,
  hardened,
  patch,
  arm64,
};

const MODELS: Readonly<Record<string, Model>> = {
  openvswitch: WITH_SWITCH,
  hardened: HARDENED,
  patch: WITH_DATABASE,
  arm64: ARM64,
};

export const modelOf = (word: string): Model => MODELS[word] ?? USUAL;

/** Returns whether all have passed. @param isHeld after a failure, the guests run until the process is ended */
export async function playScenes(
  words: readonly string[],
  run: string,
  cuts: number,
  debianPackage: string,
  isHeld: boolean,
): Promise<boolean> {
  let failed = 0;
  for (const word of new Set(words)) {
    const folder = join(run, word);
    const model = modelOf(word);
    const site = new Site(model, imageFolder(run, model), folder);
    say(`${word}: the guests' logs are in ${folder}`);
    try {
      const shown = await scenes[word]!(site, cuts, debianPackage);
      checkConsoles(site);
      console.log(`ok: ${word}: ${shown}`);
    } catch (error) {
      failed += 1;
      console.log(`FAILED: ${word}\n${messageOf(error)}`);
      if (isHeld) {
        console.log(
          "The guests run until Ctrl-C. A shell: nsenter --net --target PID_OF_QEMU socat - TCP:192.0.2.11:2323",
        );
        await new Promise(() => {});
      }
    }
    await site.close();
  }
  console.log(`${new Set(words).size - failed} passed, ${failed} failed`);
  return failed === 0;
}
