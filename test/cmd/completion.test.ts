/** Completion in real shells, with the installed files. The configuration is a file, so no cluster is needed. */
import { afterAll, expect, test } from "bun:test";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { toolbox } from "../../cmd/applets.ts";
import { shellQuote } from "../../lib/base/shell-quote.ts";
import { completionFiles } from "../../lib/manual/completion.ts";
import { Conversation } from "../e2e/conversation.ts";
import { isMissing } from "../missing.ts";

const MAIN = resolve(import.meta.dir, "../../cmd/main.ts");
const folder = mkdtempSync(join(tmpdir(), "quorate-completion-"));
afterAll(() => rmSync(folder, { recursive: true }));

for (const [path, text] of Object.entries(completionFiles(["quorate", ...toolbox.linked]))) {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), text);
}
for (const name of ["quorate", "crm", "crm_mon", "crm_simulate"]) {
  const tool = name === "quorate" ? "" : name;
  const script = `#!/bin/sh\nexec ${shellQuote(process.execPath)} ${shellQuote(MAIN)} ${tool} "$@"\n`;
  writeFileSync(join(folder, name), script, { mode: 0o755 });
}
const cib = join(folder, "saved-cib.xml");
writeFileSync(
  cib,
  `<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0">
  <configuration><crm_config/><nodes><node id="1" uname="alpha"/><node id="2" uname="beta"/></nodes>
  <resources><primitive id="webip" class="ocf" provider="pacemaker" type="Dummy"/></resources><constraints/>
  </configuration><status/></cib>\n`,
);
const env = {
  PATH: `${folder}:${process.env["PATH"]}`,
  HOME: folder,
  CIB_file: cib,
  XDG_DATA_DIRS: folder,
  PS1: "$ ",
  TERM: "xterm",
};

/** Types the beginning of a line, presses TAB, and waits until the line ends as expected. */
async function completes(shell: Conversation, typed: string, line: RegExp): Promise<void> {
  shell.press(`\x15${typed}\t`);
  await shell.expect(line);
}

/** What has to work in every shell in which a person types. */
async function checkTyping(shell: Conversation): Promise<void> {
  await completes(shell, "crm_mon --output-as js", /--output-as json $/);
  await completes(shell, "crm_mon --node=al", /--node=alpha $/);
  await completes(shell, "quorate explain we", /explain webip $/);
  await completes(shell, `crm_simulate -x ${folder}/saved`, /saved-cib\.xml $/);
  await completes(shell, "crm configure primitive x ocf:pacem", /ocf:pacemaker:$/);
  await completes(shell, "crm configure property stonith-enabled=f", /stonith-enabled=false $/);
  shell.press("\x15exit\r");
  await shell.ended();
}

test("TAB in bash completes options, values, names and files", async () => {
  const bash = new Conversation(["bash", "--norc", "--noprofile", "-i"], env);
  await bash.expect(/\$ $/);
  const files = ["quorate", "crm", "crm_mon", "crm_simulate"].map(
    (name) => `. ${folder}/bash-completion/completions/${name}`,
  );
  await bash.type(files.join("; "), /\$ $/);
  await checkTyping(bash);
});

test.skipIf(isMissing("zsh", "completion in zsh"))(
  "TAB in zsh completes options, values, names and files",
  async () => {
    const zsh = new Conversation(["zsh", "-f", "-i"], env);
    await zsh.expect(/\$ $/);
    const load = `fpath=(${folder}/zsh/site-functions $fpath); autoload -U compinit; compinit -D -u`;
    await zsh.type(load, /\$ $/);
    await checkTyping(zsh);
  },
);

test.skipIf(isMissing("fish", "completion in fish"))(
  "fish offers the same, with explanations",
  () => {
    const offered = (line: string) => {
      const fish = Bun.spawnSync(["fish", "-c", `complete -C '${line}'`], { env });
      return fish.stdout.toString().trim().split("\n");
    };
    expect(offered("crm_mon --output-t")).toEqual([
      "--output-to\tWrite the output to FILE instead of stdout",
    ]);
    expect(offered("crm_mon --node=")).toEqual(["--node=alpha", "--node=beta"]);
    expect(offered(`crm_simulate --xml-file=${folder}/saved`)).toEqual([`--xml-file=${cib}`]);
    expect(offered("crm configure primi")).toEqual(["primitive"]);
  },
);
