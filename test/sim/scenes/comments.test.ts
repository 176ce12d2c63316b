/** A cluster keeps the comments of its objects, unless a member cannot. */

import { expect, test } from "bun:test";
import { onDiskDigest } from "../../../lib/base/xml/digest.ts";
import { parseXml } from "../../../lib/base/xml/parse.ts";
import { writeXml } from "../../../lib/base/xml/write.ts";
import { loadStored } from "../../../lib/pacemaker/manager/replication/cib/load.ts";
import { CIB_FOLDER } from "../../../lib/simulator/disk.ts";
import { dummy, SimulatedHost, Terminal, UNFENCED } from "../../lib/support/simulated-host.ts";
import { isReleaseMissing } from "../../releases/build.ts";
import { installBeside, ofRelease } from "../releases.ts";
import { Stage } from "./stage.ts";

const TEXT = `${UNFENCED}\n# the database\n${dummy("db")}\n${dummy("web")}\n# in this order\ngroup all db web`;
const commentsOn = (stage: Stage) =>
  stage.world.nodes.map(({ name }) =>
    writeXml(stage.view(name).doc.root)
      .match(/<!--.*?-->/g)
      ?.join(""),
  );
const BOTH = "<!--# in this order--><!--# the database-->";

async function load(stage: Stage, host: string, text: string) {
  const terminal = new Terminal(stage, host);
  terminal.files.set("/text", text);
  const done = await terminal.crm("configure load update /text");
  stage.pass(3);
  return done;
}

test("they reach a node that was off, and outlast a restart of all", async () => {
  const stage = Stage.open(UNFENCED);
  const { world } = stage;
  world.crash(stage.node("server8"));
  stage.pass(10);
  expect((await load(stage, "server6", TEXT)).exit).toBe(0);
  stage.start("server8");
  stage.pass(5);
  expect(commentsOn(stage)).toEqual([BOTH, BOTH, BOTH]);
  for (const sim of world.nodes) world.crash(sim);
  stage.start("server8", "server7", "server6");
  stage.until("db runs", () => stage.hostsOf("db") !== "");
  expect(commentsOn(stage)).toEqual([BOTH, BOTH, BOTH]);
  const { out } = await new Terminal(stage, "server7").crm("configure show db");
  expect(out).toStartWith("# the database\nprimitive db ");
});

test("a change of a comment restarts nothing, and a new member gets its place behind one", async () => {
  const stage = Stage.open(`${TEXT}\n${dummy("first")}`);
  await load(stage, "server6", TEXT.replace("the database", "ours"));
  expect(stage.log).not.toContain("Initiating");
  await new Terminal(stage).crm("configure modgroup all add first before web");
  const { out } = await new Terminal(stage).crm("configure show all");
  expect(out).toBe("# in this order\ngroup all db first web\n");
});

test("access rules protect them", async () => {
  const host = new SimulatedHost([
    TEXT,
    "property enable-acl=true",
    "role some read cib write ref:db",
    "acl_target ann some",
  ]);
  const exitOf = async (id: string) => {
    host.files.set("/xml", `<primitive id="${id}"><!--new--></primitive>`);
    return (await host.type("cibadmin --user ann --modify --xml-file /xml")).exit;
  };
  expect([await exitOf("web"), await exitOf("db")]).toEqual([4, 0]);
});

test("only those inside objects are kept", async () => {
  const host = new SimulatedHost([UNFENCED]);
  const xml = `<resources><!--a--><!--b--><primitive id="db" class="ocf" provider="pacemaker" type="Dummy"><!--kept-->
    <meta_attributes id="m"><!--c--></meta_attributes></primitive></resources>`;
  host.files.set("/xml", xml);
  expect((await host.type("cibadmin --create --scope resources --xml-file /xml")).exit).toBe(0);
  expect(commentsOn(host.stage)[0]).toBe("<!--kept-->");
});

test("a cib.xml that Pacemaker has signed with its comments is read", () => {
  const text = writeXml(Stage.open(TEXT).view("server6").doc.root).replace(
    "<nodes",
    "<!--x--><nodes",
  );
  const sig = onDiskDigest(parseXml(text, "", { comments: true })).hex;
  const files = { "/cib.xml": text, "/cib.xml.sig": sig };
  const { cib, errors } = loadStored("", (path) => files[path] && Buffer.from(files[path]));
  expect([
    errors,
    writeXml(cib.root)
      .match(/<!--.*?-->/g)
      .join(""),
  ]).toEqual([[], BOTH]);
});

const besideRelease = test.skipIf(isReleaseMissing("comments beside the latest release"));

besideRelease("the latest release reads the files of a node that has comments", () => {
  const { disk } = Stage.open(TEXT).node("server6");
  const files = new Map(disk.filesIn(CIB_FOLDER));
  const { loadStored: ofOld } = ofRelease("replication/cib/load.ts");
  const { cib, errors } = ofOld(CIB_FOLDER, (path) => files.get(path));
  expect(errors).toEqual([]);
  expect(writeXml(cib.root)).toContain('<group id="all">');
});

besideRelease("beside it, they are stored on all nodes", async () => {
  const stage = new Stage({}, 1);
  installBeside(stage.world, ["server8"]);
  stage.start("server6", "server7", "server8");
  stage.pass(10);
  await load(stage, "server6", TEXT);
  expect(commentsOn(stage)).toEqual([BOTH, BOTH, BOTH]);
});
