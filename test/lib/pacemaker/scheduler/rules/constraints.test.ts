/**
 * Colocations and orderings (lib/pacemaker/scheduler/assign/RULES.md "What a colocation does to the dependent",
 * lib/pacemaker/scheduler/RULES.md "Orders").
 */
import { describe, expect, test } from "bun:test";
import { check, colocation, location, order, upOn1 } from "../rule-check.ts";
import { actions, clone, prim, started } from "../support.ts";

describe("colocation", () => {
  check([
    {
      name: "INFINITY: on the same node",
      cluster: {
        resources: [prim("a"), prim("b")],
        constraints: colocation("b", "a", "INFINITY") + location("a", "n2", 1),
      },
      plan: ["Start a ( n2 )", "Start b ( n2 )"],
    },
    {
      name: "minus INFINITY: never on the same node",
      cluster: {
        nodes: 1,
        resources: [prim("a"), prim("b")],
        constraints: colocation("b", "a", "-INFINITY"),
      },
      plan: ["Start a ( n1 )"],
    },
    {
      name: "a location constraint of the dependent moves the primary",
      cluster: {
        resources: [prim("a"), prim("b")],
        constraints: colocation("b", "a", "INFINITY") + location("b", "n2", 50),
      },
      plan: ["Start a ( n2 )", "Start b ( n2 )"],
    },
    {
      name: "without influence the dependent follows an active primary",
      cluster: {
        nodes: upOn1("a"),
        resources: [prim("a", { meta: { "resource-stickiness": 1 } }), prim("b")],
        constraints:
          colocation("b", "a", "INFINITY", 'influence="false"') + location("b", "n2", 50),
      },
      plan: ["Start b ( n1 )"],
    },
    {
      name: "a mandatory primary that cannot run keeps the dependent stopped",
      cluster: {
        resources: [prim("a", { meta: { "target-role": "Stopped" } }), prim("b")],
        constraints: colocation("b", "a", "INFINITY"),
      },
      plan: [],
    },
    {
      name: "node-attribute: on nodes with the same value",
      cluster: {
        nodes: {
          n1: { attributes: { rack: "x" } },
          n2: { attributes: { rack: "y" } },
          n3: { attributes: { rack: "y" } },
        },
        resources: [prim("a"), prim("b")],
        constraints:
          colocation("b", "a", "INFINITY", 'node-attribute="rack"') +
          location("a", "n2", 10) +
          location("b", "n2", "-INFINITY"),
      },
      plan: ["Start a ( n2 )", "Start b ( n3 )"],
    },
  ]);
});

describe("ordering", () => {
  check([
    {
      name: "if the first resource cannot start, the second one does not start either",
      cluster: {
        resources: [prim("a", { meta: { "target-role": "Stopped" } }), prim("b")],
        constraints: order("a", "b"),
      },
      plan: ["Start b ( n1 ) due to unrunnable a start (blocked)"],
    },
    {
      name: "if the first resource moves, the second one restarts",
      cluster: {
        nodes: { n1: { history: [started("a"), started("b")] }, n2: {} },
        resources: [prim("a"), prim("b")],
        constraints: order("a", "b") + location("a", "n2", 10),
      },
      plan: ["Move a ( n1 -> n2 )", "Restart b ( n1 ) due to required a start"],
    },
    {
      name: "Optional: the second resource starts without the first",
      cluster: {
        resources: [prim("a", { meta: { "target-role": "Stopped" } }), prim("b")],
        constraints: order("a", "b", 'kind="Optional"'),
      },
      plan: ["Start b ( n1 )"],
    },
    {
      name: "of a set with require-all=false, one running resource is enough",
      cluster: {
        resources: [prim("a", { meta: { "target-role": "Stopped" } }), prim("b"), prim("c")],
        constraints:
          '<rsc_order id="o"><resource_set id="s1" sequential="false" require-all="false"><resource_ref id="a"/><resource_ref id="b"/></resource_set><resource_set id="s2"><resource_ref id="c"/></resource_set></rsc_order>',
      },
      plan: ["Start b ( n1 )", "Start c ( n2 )"],
    },
    {
      name: "a one-way order of two stops: a resource that is already stopped holds nothing up",
      cluster: {
        nodes: upOn1("b"),
        resources: ["a", "b"].map((id) => prim(id, { meta: { "target-role": "Stopped" } })),
        constraints: order("a", "b", 'first-action="stop" then-action="stop" symmetrical="false"'),
      },
      plan: ["Stop b ( n1 ) due to node availability"],
    },
    {
      name: "a one-way order: an address follows a database that is already demoted, but not yet promoted elsewhere",
      cluster: {
        nodes: {
          n1: { history: [started("db"), started("ip")], transient: { "master-db": 1 } },
          n2: { history: [started("db")], transient: { "master-db": 2 } },
        },
        resources: [clone("ha", prim("db"), { promotable: true }), prim("ip")],
        constraints:
          colocation("ip", "ha", "INFINITY", 'with-rsc-role="Promoted"') +
          order("ha", "ip", 'first-action="demote" then-action="stop" symmetrical="false"'),
      },
      plan: ["Promote db:1 ( Unpromoted -> Promoted n2 )", "Move ip ( n1 -> n2 )"],
    },
  ]);
  test("the start of the second resource is in the graph", () => {
    const words = { resources: [prim("a"), prim("b")], constraints: order("a", "b") };
    expect(actions(words)).toContain("b_start_0 on n2");
  });
});

describe("a constraint that names the primitive in a clone", () => {
  const cluster = {
    resources: [clone("all", prim("a"))],
    constraints: location("a", "n1", "-INFINITY"),
  };
  check([
    {
      name: "is ignored before the first probe under Pacemaker",
      cluster,
      plan: ["Start a:0 ( n1 )", "Start a:1 ( n2 )"],
    },
    {
      name: "counts from the first plan on under Quorate",
      cluster: { ...cluster, options: { "dc-version": "2.1.5-quorate-0.3.0" } },
      plan: ["Start a:0 ( n2 )"],
    },
  ]);
});
