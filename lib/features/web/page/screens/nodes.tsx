/** How the nodes are connected, what to do with each, and what the checks have found. */
import type { CheckAnswer, NodeLine, NodesReport, PeerLink } from "../../nodes/schemas.ts";
import "./nodes.css";
import { computed, signal, useSignalEffect } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { ageText } from "../../ages.ts";
import { nameWidthFor } from "../../column-layout.ts";
import { checkHeadline } from "../../needs.ts";
import { nodeText } from "../../node-text.ts";
import { curvePath } from "../../nodes/curve.ts";
import { read, reasonOf } from "../api.ts";
import { now, snapshot, timed } from "../live.ts";
import { useFew } from "../parts/few.tsx";
import { Headline } from "../parts/headline.tsx";
import { Mark, nodeMarks } from "../parts/marks.tsx";
import { nameInPath } from "../router.ts";
import { NodePanel } from "./nodes-details.tsx";
import { Need } from "./now/needs.tsx";

const REFRESH_MS = 4000;
const MOST_FINDINGS = 12;
const CURVE = { width: 84, height: 16 } as const;
/** The slowest answer is not at the upper edge. */
const CURVE_ROOM = 1.4;

const report = signal<NodesReport | undefined>(undefined);
const check = signal<CheckAnswer | undefined>(undefined);
const isChecking = signal(false);
const problem = signal("");
const checkProblem = signal("");
/** The node whose commands and details are shown. The address can name it. */
const chosen = signal("");

/** The links, the versions and the hosts that cannot be asked change with these. */
const conditions = computed(() => snapshot.value?.nodes.map(({ condition }) => condition).join());

async function refresh(): Promise<void> {
  try {
    report.value = await read<NodesReport>("/api/nodes");
    problem.value = "";
  } catch (error) {
    problem.value = reasonOf(error);
  }
}

async function runCheck(): Promise<void> {
  isChecking.value = true;
  try {
    check.value = await read<CheckAnswer>("/api/check");
    checkProblem.value = "";
  } catch (error) {
    checkProblem.value = reasonOf(error);
  }
  isChecking.value = false;
}

function Link({ link, most }: { readonly link: PeerLink | undefined; readonly most: number }) {
  if (link === undefined) return <td class="nil">–</td>;
  const { number, isConnected, latencyMs, recentMs } = link;
  const label = `Link ${number}`;
  if (!isConnected) {
    return (
      <td class="is-bad" data-label={label}>
        <Mark name="failed" tone="bad" />
        <b>Down</b>
      </td>
    );
  }
  return (
    <td data-label={label}>
      <Mark name="started" tone="run" />
      {latencyMs === undefined ? "up" : `${latencyMs.toFixed(latencyMs < 10 ? 1 : 0)} ms`}
      {recentMs.length > 1 && (
        <svg class="curve" viewBox={`0 -1 ${CURVE.width} ${CURVE.height + 2}`} aria-hidden="true">
          <path d={curvePath(recentMs, most, CURVE.width, CURVE.height)} />
        </svg>
      )}
    </td>
  );
}

interface LineProps {
  readonly line: NodeLine;
  readonly numbers: readonly number[];
  /** The slowest answer of all, which all curves have in common. */
  readonly most: number;
}

function Links({ line: { ring }, numbers, most }: LineProps) {
  if (ring?.isLocal === true) {
    return (
      <td class="nil" colSpan={numbers.length}>
        this node
      </td>
    );
  }
  // The links to a node that is off are down because it is.
  const links = ring?.isMember === true ? ring.links : [];
  return numbers.map((number) => (
    <Link key={number} link={links.find((link) => link.number === number)} most={most} />
  ));
}

interface FactProps {
  readonly name: string;
  readonly value: string | number | undefined;
}

function Fact({ name, value }: FactProps) {
  if (value === undefined) return <td class="nil">–</td>;
  return <td data-label={name}>{value}</td>;
}

function Line(props: LineProps) {
  const { line, numbers } = props;
  const { id, condition, ring, since } = line;
  const isOpen = chosen.value === id;
  const mark = nodeMarks[condition];
  const toggle = () => {
    chosen.value = isOpen ? "" : id;
  };
  return (
    <>
      <tr class={isOpen ? "open" : undefined}>
        <th scope="row">
          {mark !== undefined && <Mark {...mark} />}
          {id}
          <small>{nodeText(line, now.value)}</small>
        </th>
        <Links {...props} />
        <Fact
          name="Last change"
          value={since === undefined ? undefined : ageText(now.value - since)}
        />
        <Fact name="Votes" value={ring?.votes} />
        <Fact name="Version" value={check.value?.versions[id]} />
        <td class="do">
          <button type="button" class="link" aria-expanded={isOpen} onClick={toggle}>
            Commands and details<span class="unseen"> for {id}</span>
          </button>
        </td>
      </tr>
      {isOpen && (
        <tr class="choices">
          <td colSpan={numbers.length + 5}>
            <NodePanel line={line} />
          </td>
        </tr>
      )}
    </>
  );
}

function Table({ nodes }: NodesReport) {
  const links = nodes.flatMap(({ ring }) => ring?.links ?? []);
  const numbers = [...new Set(links.map(({ number }) => number))].sort((a, b) => a - b);
  // Our own address on a network. Only knet, which measures latencies, tells it.
  const own = (number: number) =>
    links.find((link) => link.number === number && link.latencyMs !== undefined)?.address;
  const most = CURVE_ROOM * Math.max(...links.flatMap(({ recentMs }) => recentMs));
  return (
    <table class="nodes" style={{ "--name": `${nameWidthFor(nodes.map(({ id }) => id))}px` }}>
      <thead>
        <tr>
          <th scope="col">Node</th>
          {numbers.map((number) => (
            <th key={number} scope="col">
              Link {number}
              {own(number) !== undefined && <small>from {own(number)}</small>}
            </th>
          ))}
          <th scope="col">Last change</th>
          <th scope="col">Votes</th>
          <th scope="col">Version</th>
          <th scope="col">
            <span class="unseen">What you can do</span>
          </th>
        </tr>
      </thead>
      <tbody>
        {nodes.map((line) => (
          <Line key={line.id} line={line} numbers={numbers} most={most} />
        ))}
      </tbody>
    </table>
  );
}

const timesText = (count: number) =>
  count === 0 ? "Never" : count === 1 ? "Once" : `${count} times`;

function RingFigures({ quorum, counters }: NonNullable<NodesReport["ring"]>) {
  return (
    <dl class="facts">
      {quorum !== undefined && (
        <div>
          <dt>Votes</dt>
          <dd class={quorum.isQuorate ? undefined : "is-bad"}>
            {quorum.votes} of {quorum.expected} <span>{quorum.needed} needed</span>
          </dd>
        </div>
      )}
      <div>
        <dt>Retransmits</dt>
        <dd>
          {counters.retransmits || "None"} <span>since corosync started here</span>
        </dd>
      </div>
      <div>
        <dt>Token lost</dt>
        <dd>
          {timesText(counters.tokensLost)} <span>since corosync started here</span>
        </dd>
      </div>
    </dl>
  );
}

function Checks() {
  const found = check.value;
  const { concerns = [], notices = [] } = snapshot.value ?? {};
  const all = [...concerns, ...notices];
  const [shown, more] = useFew(all, MOST_FINDINGS, "findings");
  const title = all.length === 0 && found === undefined ? "Checking …" : checkHeadline(all.length);
  return (
    <section class="checks" aria-labelledby="checks">
      <h2 id="checks">{title}</h2>
      {checkProblem.value !== "" && <p class="note">{checkProblem.value}</p>}
      <div>
        {shown.map((concern) => (
          <Need key={concern.id} concern={concern} />
        ))}
      </div>
      {more}
      {found?.unchecked !== undefined && <p class="note">{found.unchecked}</p>}
      {found?.standby !== undefined && <p class="note">{timed(found.standby)}</p>}
      <p class="note">
        The same in a shell: <code>quorate check</code>{" "}
        <button type="button" class="link" disabled={isChecking.value} onClick={runCheck}>
          Check again
        </button>
      </p>
    </section>
  );
}

export function Nodes() {
  useSignalEffect(() => {
    const wanted = nameInPath();
    if (wanted !== "") chosen.value = wanted;
  });
  useEffect(() => {
    if (conditions.value === undefined) return;
    void refresh();
    void runCheck();
  }, [conditions.value]);
  useEffect(() => {
    const timer = setInterval(() => {
      if (document.visibilityState === "visible") void refresh();
    }, REFRESH_MS);
    return () => clearInterval(timer);
  }, []);
  const known = report.value;
  return (
    <>
      <section class="say">
        <Headline text={known?.headline ?? (problem.value || "Asking the nodes …")} />
        <p>{known?.detail}</p>
      </section>
      {known !== undefined && (
        <>
          {known.ring !== undefined && <RingFigures {...known.ring} />}
          <Table {...known} />
          <Checks />
        </>
      )}
    </>
  );
}
