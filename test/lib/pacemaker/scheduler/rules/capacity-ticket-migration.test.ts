/** Capacities, tickets and live migration. */
import { describe, expect, test } from "bun:test";
import { schedule } from "../../../../../lib/pacemaker/scheduler/schedule.ts";
import { check, location, order, upOn1 } from "../rule-check.ts";
import { absent, type ClusterWords, cluster, NOW, planOf, prim, started } from "../support.ts";

describe("capacities, tickets, migration", () => {
  const big = (id: string, memory: number) => prim(id, { utilization: { memory } });
  check([
    {
      name: "utilization: a resource that does not fit stays stopped",
      cluster: {
        options: { "placement-strategy": "utilization" },
        nodes: { n1: { utilization: { memory: 10 } }, n2: { utilization: { memory: 4 } } },
        resources: [big("a", 8), big("b", 4), big("c", 4)],
      },
      plan: ["Start a ( n1 )", "Start b ( n2 )"],
    },
    {
      name: "balanced: a resource goes to the node with more free capacity",
      cluster: {
        options: { "placement-strategy": "balanced" },
        nodes: { n1: { utilization: { memory: 10 } }, n2: { utilization: { memory: 20 } } },
        resources: [big("a", 5)],
      },
      plan: ["Start a ( n2 )"],
    },
    {
      name: "a ticket that is not granted stops its resource",
      cluster: {
        nodes: upOn1("a"),
        resources: [prim("a")],
        constraints: '<rsc_ticket id="t" ticket="T" rsc="a" loss-policy="stop"/>',
      },
      plan: ["Stop a ( n1 ) due to node availability"],
    },
    {
      name: "a granted ticket lets its resource run",
      cluster: {
        resources: [prim("a")],
        constraints: '<rsc_ticket id="t" ticket="T" rsc="a" loss-policy="stop"/>',
        tickets: '<tickets><ticket_state id="T" granted="true" standby="false"/></tickets>',
      },
      plan: ["Start a ( n1 )"],
    },
    {
      name: "allow-migrate: a resource that moves is migrated live",
      cluster: {
        nodes: upOn1("a"),
        resources: [prim("a", { meta: { "allow-migrate": true } })],
        constraints: location("a", "n2", 10),
      },
      plan: ["Migrate a ( n1 -> n2 )"],
    },
    {
      name: "if a mandatory first resource moves, the live migration becomes a stop and a start",
      cluster: {
        nodes: { n1: { history: [started("a"), started("b")] }, n2: {} },
        resources: [prim("a"), prim("b", { meta: { "allow-migrate": true } })],
        constraints: order("a", "b") + location("a", "n2", 10) + location("b", "n2", 10),
      },
      plan: ["Move a ( n1 -> n2 )", "Move b ( n1 -> n2 ) due to unmigrateable a stop"],
    },
  ]);
});

test("a live migration that cannot start without quorum is planned anyway, but cannot run", () => {
  const words: ClusterWords = {
    nodes: upOn1("a"),
    resources: [prim("a", { meta: { "allow-migrate": true } })],
    constraints: location("a", "n2", 10),
    options: { "no-quorum-policy": "stop" },
    quorum: false,
  };
  const made = schedule(cluster(words), NOW);
  expect(planOf(made)).toEqual(["Stop a ( n1 ) due to no quorum"]);
  const moves = made.actions.filter((action) => action.task === "migrate_from");
  expect(moves.map((move) => [move.node?.name, move.optional, move.runnable])).toEqual([
    ["n2", false, false],
  ]);
});

test.each([
  [0, 0, "Migrate a ( n2 -> n3 )"],
  [100, 50, "Migrate a ( n2 -> n3 )"],
  [100, 101, "Move a ( n3 -> n1 )"],
])(
  "a migration under way, with stickiness %d and %d for a third node: %s",
  (sticks, score, plan) => {
    const attributes = 'migrate_source="n2" migrate_target="n3"';
    const words: ClusterWords = {
      nodes: {
        n1: {},
        n2: { history: [{ resource: "a", task: "migrate_to", attributes }] },
        n3: { history: [{ ...absent("a"), ago: 2000 }] },
      },
      resources: [prim("a", { meta: { "allow-migrate": true, "resource-stickiness": sticks } })],
      constraints: location("a", "n1", score),
    };
    expect(planOf(schedule(cluster(words), NOW))).toEqual([plan]);
  },
);
