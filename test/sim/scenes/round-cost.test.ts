/** What the loss of a host and its return cost, by the size of the cluster. Only counts: the times are in test/bench/rounds.ts. */
import { beforeAll, describe, expect, spyOn, test } from "bun:test";
import * as xml from "../../../lib/base/xml/parse.ts";
import { MeteredCluster, type RoundCosts } from "../round-cost.ts";

describe.each([3, 8])("the loss of one of %d hosts, and its return", (nodes) => {
  let costs: RoundCosts;
  /** What the XML was that any manager has read. */
  let parsed: readonly (string | undefined)[];
  const timesParsed = (what: string): number => parsed.filter((one) => one === what).length;

  beforeAll(() => {
    const cluster = new MeteredCluster(nodes);
    const parseXml = spyOn(xml, "parseXml");
    try {
      costs = cluster.loseAndJoin();
      parsed = parseXml.mock.calls.map(([, what]) => what);
    } finally {
      parseXml.mockRestore();
    }
  }, 120_000);

  test("each host adds the same number of messages, and no plan", () => {
    const { loss, join } = costs;
    expect(loss.total.messages).toBeLessThanOrEqual(10 * nodes + 1);
    expect(loss.plans).toBe(1);
    // A corosync that is in the ring before its manager has started costs another round, with its plan.
    expect(join.total.messages).toBeLessThanOrEqual(18 * nodes + 10);
    expect(join.plans).toBeWithin(2, 4);
  });

  test("statements and histories take about one datagram each", () => {
    for (const { sent } of [costs.loss, costs.join]) {
      for (const kind of ["statement", "publish"] as const) {
        const { messages, bytes } = sent.get(kind)!;
        expect(bytes / messages).toBeLessThan(1500);
      }
    }
  });

  test("only the newcomer reads the donor's CIB, and only its history is read", () => {
    expect(timesParsed("the donor's CIB")).toBe(1);
    // It may have had a round alone before.
    expect(timesParsed("a member's history")).toBeWithin(nodes, nodes + 2);
  });
});
