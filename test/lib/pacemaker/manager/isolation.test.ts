/** A node whose ring delivers nothing acts alone, without quorum, and rejoins later. */
import { describe, expect, test } from "bun:test";
import { attr } from "../../../../lib/base/xml/node.ts";
import { CIB_NOTE } from "../../../../lib/pacemaker/cib/request.ts";
import { Lone } from "./lone.ts";

const CHANGE =
  '<cib_command t="cib" cib_op="cib_modify" cib_section="crm_config" cib_callid="2" cib_callopt="4104"><cib_calldata>' +
  '<crm_config><cluster_property_set id="s"><nvpair id="s-a" name="a" value="1"/></cluster_property_set></crm_config>' +
  "</cib_calldata></cib_command>";

/** The value of have-quorum in the CIB of the last requested plan. */
function quorumInPlan(lone: Lone): string | undefined {
  const plans = lone.effects.flatMap((e) => (e.kind === "compute" ? [e.cib] : []));
  return attr(plans.at(-1)!.root, "have-quorum");
}

const noQuorum = { kind: "quorum", quorate: false, ringSeq: 8, nodes: [1] } as const;

describe("corosync hangs", () => {
  test("for less time than the ring takes to exclude a silent node: nothing changes", () => {
    const lone = new Lone().join();
    lone.freeze();
    lone.wait(2100);
    lone.thaw();
    lone.wait(5000);
    expect(lone.core.replica.membership.label).toBe("1.8/1:7");
    expect(quorumInPlan(lone)).toBe("1");
  });

  test("for longer: the node has no quorum, but answers tools, and rejoins its membership afterwards", () => {
    const lone = new Lone().join();
    lone.freeze();
    lone.wait(3000);
    expect(quorumInPlan(lone)).toBe("0");
    const [reply] = lone.ask("cib_rw", CHANGE);
    expect(attr(reply!.xml, "cib_rc")).toBe("0");
    expect(attr(reply!.xml, CIB_NOTE)).toContain("without quorum");
    lone.thaw();
    lone.wait(3000);
    expect(lone.core.replica.membership.label).toBe("1.8+/1:7");
    expect(quorumInPlan(lone)).toBe("1");
  });

  test("briefly, while the manager itself is suspended for longer: nothing changes", () => {
    const lone = new Lone().join();
    lone.freeze();
    lone.wait(600);
    lone.now += 60_000;
    lone.wait(600);
    lone.thaw();
    lone.wait(1000);
    expect(lone.core.replica.membership.label).toBe("1.8/1:7");
  });
});

describe("the ring delivers nothing", () => {
  test("with quorum, the node waits for the busy ring", () => {
    const lone = new Lone().join();
    lone.swallows = () => true;
    lone.wait(20_000);
    expect(lone.core.replica.membership.label).toBe("1.8/1:7");
  });

  test("without quorum, the node acts alone after half the token timeout; the outcome of a change in progress is unknown", () => {
    const lone = new Lone().join();
    lone.swallows = () => true;
    const count = lone.answers.length;
    lone.ask("cib_rw", CHANGE);
    lone.post(noQuorum);
    lone.wait(600);
    expect(quorumInPlan(lone)).toBe("0");
    const reply = lone.answers[count]!;
    expect(attr(reply.xml, "cib_rc")).toBe("-62");
    expect(attr(reply.xml, CIB_NOTE)).toContain("will only be known");
  });

  test("if quorum is lost but the ring still works, the node stays in its membership", () => {
    const lone = new Lone().join();
    lone.post(noQuorum);
    lone.wait(20_000);
    expect(lone.core.replica.membership.label).toBe("1.8/1:7");
    expect(quorumInPlan(lone)).toBe("0");
  });

  test("after SIGTERM, the node requests its shutdown from itself once a new ring is overdue", () => {
    const lone = new Lone().join();
    lone.swallows = () => true;
    lone.post({ kind: "terminate" });
    lone.wait(3000);
    expect(lone.core.replica.membership.label).toBe("1.8/1:7");
    lone.wait(1000);
    const shutdown = lone.ask("attrd", '<x t="attrd" task="query" attr_name="shutdown"/>');
    expect(shutdown[0]!.xml.children).toHaveLength(1);
  });
});
