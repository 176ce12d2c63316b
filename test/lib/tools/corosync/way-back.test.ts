/** Where a configuration uses what the latest release lacks, and the command that removes it. */
import { expect, test } from "bun:test";
import { parseXml } from "../../../../lib/base/xml/parse.ts";
import { OUR_SCHEMA } from "../../../../lib/pacemaker/cib/schema.ts";
import { cibObstacles, confObstacles } from "../../../../lib/tools/corosync/way-back.ts";

const set = (kind, name) =>
  `<${kind} id="${name}-set"><nvpair id="${name}" name="${name}" value="On"/></${kind}>`;
const CIB = parseXml(`<cib validate-with="pacemaker-4.0"><configuration>
  <crm_config>${set("cluster_property_set", "a")}</crm_config>
  <resources>
    <primitive id="web" template="base">${set("instance_attributes", "b")}${set("meta_attributes", "c")}
      <operations><op id="check" name="monitor" on-fail="Block">${set("meta_attributes", "d")}</op></operations>
    </primitive>
    <template id="base" class="ocf" provider="p" type="T"/>
  </resources>
  <op_defaults>${set("meta_attributes", "e")}</op_defaults>
  <alerts><alert id="mail" path="/mail"><select/>${set("meta_attributes", "f")}
    <recipient id="to" value="x">${set("instance_attributes", "g")}</recipient></alert></alerts>
</configuration><status><node_state id="1"/></status></cib>`);
const remove = (id, element = "nvpair") => [
  `cibadmin --delete --xpath '/cib/configuration//${element}[@id="${id}"]'`,
];

test.each([
  ["option a=on", remove("a")],
  ["option a=off", []],
  ["parameter ocf:p:T b", remove("b")],
  ["meta c", remove("c")],
  ["operation c", []],
  ["operation d", remove("d")],
  ["operation e=on", remove("e")],
  ["operation on-fail=block", remove("check", "op")],
  ["operation path", []],
  ["action ocf:p:T monitor", remove("check", "op")],
  ["program /mail", remove("mail", "alert")],
  ["attribute alert path", remove("mail", "alert")],
  ["alert f", remove("f")],
  ["meta f", []],
  ["parameter /mail g=on", remove("g")],
  ["element select", ["crm configure edit mail"]],
  ["element node_state", []],
  [
    "agent ocf:p:T",
    ["crm --wait resource stop web && crm configure delete web", "crm configure edit base"],
  ],
  ["schema pacemaker-4.0", [`cibadmin --modify --xml-text '<cib validate-with="${OUR_SCHEMA}"/>'`]],
])("%s", (addition, commands) => {
  expect(cibObstacles(CIB, [addition])).toEqual(
    commands.map((command) => `${addition}: ${command}`),
  );
});

test.each([
  ["setting quorum.device.model", [4]],
  ["setting quorum.device.model=net", [4]],
  ["setting device.model", []],
])("%s is in the lines %j", (addition, lines) => {
  expect(
    confObstacles("# note\nquorum {\ndevice {\nmodel: Net\n}\n}\n", "file", [addition]),
  ).toEqual(
    lines.map((line) => `file:${line}: ${addition}: crm corosync edit && crm corosync push`),
  );
});
