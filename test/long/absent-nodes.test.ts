/** `quorate check` says why a host is not in the cluster, on that host and on a healthy one. Its advice follows what it has seen. */
import {
  afterAll,
  afterEach,
  beforeAll,
  describe,
  expect,
  setDefaultTimeout,
  test,
} from "bun:test";
import { allOnline, startNodes } from "../e2e/cluster.ts";
import { Lab, whyNot, whyNotAsRoot } from "../e2e/hosts.ts";
import { retried } from "../e2e/wait.ts";
import { whyNoPackages } from "../packages.ts";

const skip = whyNotAsRoot() ?? whyNot() ?? whyNoPackages(["nftables"]);
if (skip !== undefined) console.log(`the missing nodes are skipped: ${skip}`);
setDefaultTimeout(240_000);

const CONF = "/etc/corosync/corosync.conf";
const START = "service corosync start";
const KNET = ["--form=nodelist", "--transport=knet", "--secauth"];
const SIGNAL = (name: string) => `kill -${name} $(corosync --pid)`;
const edit = (script: string) => `sed -i '${script}' ${CONF}`;
const firewall = (hook: string, rule: string) =>
  `nft add table inet f; nft 'add chain inet f ${hook} { type filter hook ${hook} priority 0; }'; nft add rule inet f ${hook} ${rule}`;
const DROP_IN = firewall("input", "udp dport 5405 drop");
const LONG_TOKEN = edit("/^ *\\(token\\|consensus\\):/d; s/^ *version: 2/&\\n token: 20000/");
const OTHER_KEY = "rm /etc/corosync/authkey; corosync-keygen";
const KEEP = "cp -a /etc/corosync /root/corosync; cp /etc/hosts /root";
/** A corosync that ends at once can leave a pacemakerd, which waits for the next one. */
const MEND = `${SIGNAL("CONT")}; service corosync stop; pacemakerd --shutdown; nft flush ruleset; ip address del 172.25.12.18/24 dev eth0
ip route del 172.25.12.6/31; ip neighbour del 172.25.12.6 dev eth0
cp -a /root/corosync/. /etc/corosync; cat /root/hosts > /etc/hosts; : > /var/log/cluster/corosync.log`;

const STARTS = /# crm cluster start/;
const LAST_RESORTS = /corosync-quorumtool -e|stonith_admin --confirm|quorate remove/;
const CLOSED = /nothing arrives from server8.*\n.*UDP port 5405 is closed on server8/;
const DEAF =
  /datagrams arrive from server8, but ours get no answer.*hardware address.*Possible causes: a firewall there closes UDP port 5405/s;
const SILENT =
  /nothing arrives from server6 \S+ and server7.*ARP was answered.*Possible causes: a firewall here or there drops UDP port 5405/s;

interface Report {
  readonly says: RegExp;
  readonly never?: readonly RegExp[];
}

const says = (text: RegExp, ...never: readonly RegExp[]): Report => ({ says: text, never });
/** The other node runs, so nothing may start it, or treat it as off. */
const runs = (text: RegExp): Report => says(text, STARTS, LAST_RESORTS);

async function expectReport(lab: Lab, host: string, report: Report, limitMs = 70_000) {
  await retried(limitMs, async () => {
    const { stdout } = await lab.sh(host, "quorate check");
    expect(stdout).toMatch(report.says);
    for (const wrong of report.never ?? []) expect(stdout).not.toMatch(wrong);
  });
}

/** Opens a lab for a group of tests, in which the last host is missing before each. */
function labWithout(words: readonly string[], prepare = "true") {
  const held = {} as { lab: Lab };
  beforeAll(async () => {
    const lab = Lab.open(`absent${process.pid}`, "3", ...words);
    held.lab = lab;
    for (const host of lab.hosts) await lab.must(host, `${prepare}\n${KEEP}`);
    await startNodes(lab);
    await allOnline(lab, "server6");
    await lab.must(
      "server6",
      "crm configure primitive power stonith:fence_lab meta target-role=Stopped; crm configure property stonith-enabled=false; crm configure primitive app ocf:pacemaker:Dummy op monitor interval=10",
    );
    await lab.until("server8", "crm_mon -1 | grep 'app.*Started'");
    await lab.sh("server8", MEND);
  });
  afterEach(async () => {
    for (const host of ["server6", "server7"]) await held.lab.must(host, "nft flush ruleset");
    await held.lab.sh("server8", MEND);
    await allOnline(held.lab, "server6", ["server6", "server7"]);
  });
  afterAll(() => held.lab?.down());
  return held;
}

type Cause = readonly [name: string, fault: string, healthy: Report, missing: Report];

function playCauses(held: { lab: Lab }, causes: readonly Cause[]) {
  test.each(causes)("%s", async (_name, fault, healthy, missing) => {
    await held.lab.sh("server8", fault);
    await expectReport(held.lab, "server8", missing);
    await expectReport(held.lab, "server6", healthy);
  });
}

const KNET_CAUSES: readonly Cause[] = [
  [
    "corosync is not started",
    "true",
    says(
      /server8 left in order.*UDP port 5405 is closed on server8.*\[server8\]# crm cluster start/s,
      /no link between/,
    ),
    says(/Corosync does not run, and nothing was found that keeps it from starting/),
  ],
  ["its firewall drops what comes in", `${DROP_IN}; ${START}`, runs(DEAF), runs(SILENT)],
  [
    "its firewall drops both directions",
    `${DROP_IN}; ${firewall("output", "udp dport 5405 drop")}; ${START}`,
    says(/nothing arrives from server8.* a firewall here or there drops UDP port 5405/s, STARTS),
    runs(
      /the firewall of this host does not let datagrams out to UDP port 5405 of server6 and server7/,
    ),
  ],
  [
    "its firewall rejects",
    `${firewall("input", "udp dport 5405 reject with icmpx admin-prohibited")}; ${START}`,
    runs(/ours get no answer\n.*UDP port 5405 of server8 are rejected/),
    runs(SILENT),
  ],
  [
    "it sends to a wrong hardware address",
    `ip neighbour replace 172.25.12.6 dev eth0 lladdr 02:00:00:00:00:99; ${START}`,
    runs(/no link between server6 and server8 works/),
    runs(
      /server6 \(hardware address 02:00:00:00:00:99\) by a fixed entry.*a wrong neighbour entry/s,
    ),
  ],
  ...["unreachable", "prohibit", "blackhole"].map(
    (type): Cause => [
      `its route is of the type ${type}`,
      `ip route add ${type} 172.25.12.6/31; ${START}`,
      says(/nothing arrives from server8/),
      runs(/there is no route from 172.25.12.8 to server6 and server7/),
    ],
  ),
  [
    "a firewall prohibits the network",
    firewall("input", "udp dport 5405 reject with icmp net-prohibited"),
    says(/UDP port 5405 of server8 are rejected.*A firewall closes the port/s, /no route/, STARTS),
    says(/Corosync does not run|stopped in order/),
  ],
  [
    "another port",
    `${edit("s/^ *version: 2/&\\n interface {\\n mcastport: 5415\\n }/")}; ${START}`,
    says(/UDP port 5405 is closed on server8.* uses another address or port/s),
    says(/UDP port 5415 is closed on server6 and server7.* such as the default port 5405/s),
  ],
  [
    "another key",
    `${OTHER_KEY}; ${START}`,
    runs(
      /from server8, but they do not match our key.*Possible causes: \/etc\/corosync\/authkey differs/s,
    ),
    runs(/from server6 and server7, but they do not match our key/),
  ],
  [
    "no encryption",
    `${edit("/crypto_/d")}; ${START}`,
    says(/do not match our key.* crypto_cipher or crypto_hash differs/s, STARTS),
    runs(/they cannot be read.*Possible causes: they are encrypted/s),
  ],
  [
    "another transport",
    `${edit("s/transport: knet/transport: udpu/")}; ${START}`,
    runs(/from server8, but with another transport than knet/),
    runs(/from server6 and server7, but with another transport than udpu/),
  ],
  [
    "two node ids are swapped",
    `${edit("s/nodeid: 7/nodeid: x/; s/nodeid: 8/nodeid: 7/; s/nodeid: x/nodeid: 8/")}; ${START}`,
    runs(/from server8, but with the node id 7, while corosync.conf on this host has 8/),
    runs(/from server7, but with the node id 7, while corosync.conf on this host has 8/),
  ],
  [
    "its file has another of its addresses",
    `ip address add 172.25.12.18/24 dev eth0; ${edit("s/172.25.12.8/172.25.12.18/")}; ${START}`,
    runs(
      /arrive from 172.25.12.18, which may be server8, but this host has the address 172.25.12.8/,
    ),
    says(/its corosync.conf lacks this host's address/, STARTS),
  ],
  [
    "its own address is mistyped",
    `${edit("s/172.25.12.8/172.25.12.88/")}; ${START}`,
    says(CLOSED),
    says(
      /cannot find this host .* no address in the nodelist \(.*172.25.12.88\) is an address of this host/,
    ),
  ],
  [
    "its name is a loopback address",
    `echo '127.0.1.1 server8' > /etc/hosts; ${edit("s/172.25.12.8/server8/")}; ${START}`,
    says(CLOSED),
    says(/Other hosts cannot reach 127.0.1.1.*server8 has the wrong address 127.0.1.1/s),
  ],
  [
    "its name has no address",
    `echo > /etc/hosts; ${edit("s/172.25.12.8/server8/")}; ${START}`,
    says(CLOSED),
    says(/No address was found for server8/),
  ],
  [
    "its key is missing",
    `rm /etc/corosync/authkey; ${START}`,
    says(CLOSED),
    says(
      /authkey does not exist; copy it from another node.*\n.*# scp -p server6:/,
      /corosync-keygen/,
    ),
  ],
  [
    "its key is open to others",
    `chmod 644 /etc/corosync/authkey; ${START}`,
    says(CLOSED),
    says(/cannot start: .* run chmod 400/),
  ],
  [
    "a mistake in its file",
    `${edit("s/^nodelist {/nodelist/")}; ${START}`,
    says(CLOSED),
    says(/cannot start: .*corosync.conf:\d+/),
  ],
  [
    "an old config_version",
    `${edit("s/config_version: 3/config_version: 2/")}; ${START}`,
    says(CLOSED),
    says(/Received config version \(3\) .* copy the file from one of them/),
  ],
  [
    "its port is in use",
    `timeout 3 perl -MIO::Socket -e '$s = IO::Socket::INET->new(LocalPort => 5405, Proto => "udp"); sleep' & sleep 1; ${START}; wait`,
    says(CLOSED),
    says(/Its last words were .*port 5405: already in use/),
  ],
  [
    "only corosync runs",
    `${edit("/^service {/,/^}/d")}; ${START}`,
    says(
      /corosync on server8 is in the ring, but pacemakerd has not joined.*\[server8\]# crm cluster start/s,
    ),
    says(/Corosync runs, but pacemakerd does not/),
  ],
];

describe.skipIf(skip !== undefined)("with knet", () => {
  const held = labWithout(KNET, edit("s/^ *version: 2/&\\n config_version: 3/"));
  const join = async () => {
    await held.lab.must("server8", START);
    await allOnline(held.lab, "server6");
  };
  playCauses(held, KNET_CAUSES);

  test("all hosts drop what comes in, and no knock is logged as a wrong key", async () => {
    const { lab } = held;
    await lab.must("server6", ": > /var/log/cluster/corosync.log");
    await lab.must("server8", `${DROP_IN}; ${START}`);
    await expectReport(lab, "server8", says(SILENT));
    expect(await lab.must("server6", "cat /var/log/cluster/corosync.log")).not.toContain("our key");
    for (const host of ["server6", "server7"]) await lab.must(host, DROP_IN);
    await expectReport(lab, "server8", runs(SILENT));
    await expectReport(
      lab,
      "server6",
      says(/nothing arrives from server8.*Possible causes: a firewall here or there/s, STARTS),
      60_000,
    );
  });

  test("explain offers no last resort either while the lost hosts reject our datagrams", async () => {
    const { lab } = held;
    await join();
    const rules = `${firewall("input", "ip saddr 172.25.12.8 udp dport 5405 reject")}; ${firewall("output", "ip daddr 172.25.12.8 udp dport 5405 drop")}`;
    for (const host of ["server6", "server7"]) await lab.must(host, rules);
    await expectReport(lab, "server8", says(/no quorum.*is closed on server6 and server7/s));
    // Without a fresh answer to ARP, only a knock shows that they are up.
    const { stdout } = await lab.sh(
      "server8",
      "for n in 6 7; do ip neighbour replace 172.25.12.$n dev eth0 nud permanent lladdr $(ip neighbour show 172.25.12.$n | awk '{print $5}'); done; quorate explain app; ip neighbour flush dev eth0 nud permanent",
    );
    expect(stdout).toContain("no quorum");
    expect(stdout).not.toMatch(LAST_RESORTS);
  });

  test("restarts of a node are no fault of its link, and neither are its pauses", async () => {
    const { lab } = held;
    await join();
    for (const _ of [1, 2]) {
      await lab.must("server8", `${SIGNAL("STOP")}; sleep 10; ${SIGNAL("CONT")}; sleep 3`);
      await allOnline(lab, "server6");
    }
    const paused =
      /notice: corosync on server8 was not scheduled for up to 1\d s; the token timeout is 1.5 s\n(.*not scheduled for 1\d s\n){2}.* twice/;
    for (const host of ["server6", "server8"])
      await expectReport(lab, host, says(paused, /server8.* comes and goes/));
  });

  test("the page says the same, and offers no start", async () => {
    const { lab } = held;
    await lab.must("server8", `${OTHER_KEY}; ${START}`);
    for (const host of ["server6", "server8"]) {
      await lab.must(
        host,
        "setsid quorate web --without-tls --everyone-is hacluster &> /dev/null < /dev/null &",
      );
      await retried(60_000, async () => {
        const page = await lab.must(
          host,
          "curl -fs --noproxy '*' localhost:7630/api/{state,nodes}",
        );
        expect(page).toContain("but they do not match our key");
        expect(page).not.toMatch(/crm cluster start|quorumtool -e/);
      });
    }
    await lab.must("server8", "service corosync stop; rm /etc/corosync/authkey");
    await lab.until(
      "server8",
      "curl -fs --noproxy '*' localhost:7630/api/state | grep 'authkey does not exist'",
    );
  });

  test("the advice mends a name that has the loopback address of IPv6", async () => {
    const { lab } = held;
    const hosts = "echo '::1 localhost server8 ip6-localhost' > /etc/hosts";
    await lab.sh("server8", `${hosts}; ${edit("s/172.25.12.8/server8/")}; ${START}`);
    const { stdout } = await lab.sh("server8", "quorate check");
    // The lab binds /etc/hosts, which sed cannot replace.
    for (const [command] of stdout.matchAll(/sed -i .*(?= \/etc\/hosts)/g)) {
      const copy = `cp /etc/hosts /root/h; ${command.replace("ADDRESS", "172.25.12.8")} /root/h`;
      await lab.must("server8", `${copy}; cat /root/h > /etc/hosts`);
    }
    expect(await lab.must("server8", "cat /etc/hosts")).toBe(
      "172.25.12.8 server8\n::1 localhost ip6-localhost\n",
    );
  });

  test("corosync is stopped by a signal", async () => {
    await join();
    await held.lab.must("server8", SIGNAL("STOP"));
    const { stdout } = await held.lab.sh("server8", "timeout 10 quorate check");
    expect(stdout).toStartWith("error: corosync on this host does not answer");
    await expectReport(
      held.lab,
      "server6",
      says(/contact with server8 was lost.*ARP was answered.*corosync hangs there/s, STARTS),
      90_000,
    );
  });

  test("the host is off", async () => {
    const { lab } = held;
    await join();
    lab.verb("kill", "server8");
    await expectReport(
      lab,
      "server6",
      says(/nothing arrives from server8.*Possible causes: the host is off/s),
    );
    await expectReport(
      lab,
      "server6",
      says(/ARP gets no answer.*\[server8\]# crm cluster start/s),
      90_000,
    );
    lab.verb("start", "server8");
  });
});

describe.skipIf(skip !== undefined)("with a slow fence device", () => {
  const held = labWithout(KNET);
  test("the check tells of the fencing while it runs, and afterwards", async () => {
    const { lab } = held;
    await startNodes(lab, ["server8"]);
    await allOnline(lab, "server6");
    await lab.must(
      "server6",
      "crm resource param power set seconds 25; crm resource start power; crm configure property stonith-action=off stonith-enabled=true",
    );
    await lab.until("server6", "crm_mon -1 | grep 'power.*Started'");
    lab.verb("cut", "server8");
    const running = /\d, fencer: server8 is being fenced \(off\) by server[67]: peer is no longer/;
    await expectReport(lab, "server6", says(running, LAST_RESORTS, /crm node fence/));
    const explained = await lab.must("server7", "quorate explain app");
    expect(explained).not.toMatch(LAST_RESORTS);
    const fenced = /history: server8 was fenced \(off\) by .*has not been heard from since/s;
    await expectReport(lab, "server6", says(fenced, /Possible causes/));
    lab.verb("start", "server8");
  });
});

describe.skipIf(skip !== undefined)("on links that have never failed", () => {
  const held = labWithout(KNET);
  test("much of what comes in is lost", async () => {
    await startNodes(held.lab, ["server8"]);
    await allOnline(held.lab, "server6");
    await held.lab.must(
      "server8",
      firewall("input", "udp dport 5405 numgen random mod 100 '<' 70 drop"),
    );
    await expectReport(held.lab, "server6", says(/link 0 .*server8.* comes and goes/), 120_000);
  });
});

describe.skipIf(skip !== undefined)("with udpu", () => {
  playCauses(labWithout(["--form=nodelist", "--transport=udpu"]), [
    ["corosync is not started", "true", says(CLOSED), says(/Corosync does not run/)],
    [
      "its firewall drops what comes in",
      `${DROP_IN}; ${START}`,
      runs(/from server8, but no ring forms.* a firewall there closes/s),
      runs(SILENT),
    ],
    [
      "another transport",
      `${edit("s/transport: udpu/transport: knet/")}; ${START}`,
      runs(/from server8, but with another transport than udpu/),
      says(/from server6, but with another transport than knet/, STARTS, LAST_RESORTS),
    ],
  ]);
});

describe.skipIf(skip !== undefined)("with udpu and a long token timeout", () => {
  const held = labWithout(["--form=nodelist", "--transport=udpu"], LONG_TOKEN);
  test("a node that calls seldom is never taken for silent", async () => {
    await held.lab.must("server8", `${DROP_IN}; ${START}`);
    const report = runs(/from server8, but no ring forms/);
    await expectReport(held.lab, "server6", report, 120_000);
    for (let look = 0; look < 5; look++) {
      const { stdout } = await held.lab.sh("server6", "sleep 1; quorate check");
      expect(stdout).toMatch(report.says);
    }
  });
});

describe.skipIf(skip !== undefined)("with multicast", () => {
  const held = labWithout(["--form=nodelist", "--transport=udp"]);
  test("multicast is dropped", async () => {
    const { lab } = held;
    for (const host of ["server6", "server7"])
      await lab.must(host, firewall("input", "ip saddr 172.25.12.8 ip daddr 224.0.0.0/4 drop"));
    await lab.must("server8", `${firewall("input", "ip daddr 224.0.0.0/4 drop")}; ${START}`);
    for (const host of ["server6", "server8"])
      await expectReport(lab, host, says(/Possible causes: .*the network drops multicast/, STARTS));
  });
});

describe.skipIf(skip !== undefined)("without a list of nodes", () => {
  playCauses(labWithout(["--form=legacy"], edit("s/secauth: off/secauth: on/")), [
    [
      "corosync is not started",
      "true",
      says(
        /nothing arrives from server8\n.*Possible causes: the cluster is stopped there.*\n.*crm cluster start/,
      ),
      says(/Corosync does not run/),
    ],
    [
      "another key",
      `${OTHER_KEY}; ${START}`,
      runs(/from server8, but they do not match our key/),
      runs(
        /from server6, but they do not match our key.* server7: With udp, only one node of a ring calls/s,
      ),
    ],
  ]);
});

const SECOND_LINK = `N=$(hostname | tr -dc 0-9); ip address add fd00::$N/64 dev eth0 nodad
${edit("s/ring0_addr: 172.25.12.\\(.\\)/&\\n ring1_addr: fd00::\\1/")}`;

describe.skipIf(skip !== undefined)("with a second link of IPv6", () => {
  playCauses(labWithout(KNET, SECOND_LINK), [
    [
      "corosync is not started",
      "true",
      says(/UDP port 5405 is closed on server8.*UDP port 5406 is closed on server8/s),
      says(/Corosync does not run/),
    ],
    [
      "each link has its own fault",
      `${DROP_IN}; ${firewall("output", "udp dport 5406 drop")}; ${START}`,
      runs(/datagrams arrive from server8 \(link 0\), but ours get no answer/),
      runs(/firewall of this host does not let datagrams out to UDP port 5406/),
    ],
    [
      "only IPv6 is rejected",
      firewall("input", "udp dport 5406 reject with icmpx admin-prohibited"),
      says(/5405 is closed on server8.* UDP port 5406 of server8 are rejected/s),
      says(/Corosync does not run/),
    ],
  ]);
});

const noOriginal = skip ?? whyNoPackages(["corosync"]);
if (noOriginal !== undefined) console.log(`the original corosync is skipped: ${noOriginal}`);

describe.skipIf(noOriginal !== undefined)("beside the original corosync", () => {
  let lab: Lab;
  const start = "/usr/sbin/corosync; setsid /opt/quorate/bin/pacemakerd &> /dev/null < /dev/null";
  beforeAll(async () => {
    lab = Lab.open(`absent${process.pid}`, "3", "--originals", ...KNET);
    // With this timeout, a ping comes only every five seconds.
    for (const host of lab.hosts) await lab.must(host, LONG_TOKEN);
    for (const host of ["server6", "server7"]) await lab.must(host, start);
    await allOnline(lab, "server6", ["server6", "server7"]);
  });
  afterAll(() => lab?.down());

  test("a closed port and a node that does not hear us are still told apart", async () => {
    await expectReport(lab, "server6", says(/no contact with server8.*UDP port 5405 is closed/s));
    await lab.must("server8", `${DROP_IN}; ${start}`);
    await expectReport(lab, "server6", runs(DEAF));
    for (let look = 0; look < 3; look++)
      expect((await lab.sh("server6", "quorate check")).stdout).toMatch(DEAF);
    await expectReport(
      lab,
      "server8",
      runs(/no contact with server6 \S+ and server7.* the key or corosync.conf differs/s),
    );
  });
});
