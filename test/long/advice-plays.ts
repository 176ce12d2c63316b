/** The remedies that change what an agent does, as advice.test.ts plays them. No others have a command. */

interface AdvicePlay {
  readonly id: string;
  readonly agent: string;
  /** The flawed configuration. Its primitive is called `it`, and prefers server6. */
  readonly lines: readonly string[];
  /** Succeeds on server6 once the flawed service runs. */
  readonly before: string;
  /** Succeeds on server6 once the advice has worked. */
  readonly after: string;
}

const MONITOR = "op monitor interval=5s timeout=60s";
const HOME = "location home it 10: server6";
const redis = (host: string, words: string): string => `redis-cli -h ${host} ${words}`;
const score = (host: string, value: number): string =>
  `attrd_updater -Q -n pingd -N ${host} | grep 'value="${value}"'`;

export const ADVICE_PLAYS: readonly AdvicePlay[] = [
  {
    id: "notify-missing",
    agent: "redis",
    lines: [
      `primitive it ocf:heartbeat:redis params config=/etc/cache.conf ${MONITOR} op monitor interval=4s timeout=60s role=Promoted`,
      "clone all it meta promotable=true",
      "location home all role=Promoted 50: server6",
    ],
    before: `${redis("server6", "set key kept")} | grep OK && ${redis("server7", "role")} | grep no-such-master`,
    // The data was lost only when the replica took over, and the former primary copied it.
    after: [
      `${redis("server6", "role")} | grep -x master`,
      `${redis("server7", "get key")} | grep kept`,
      "crm -w node standby server6",
      `${redis("server7", "role")} | grep -x master`,
      "crm -w node online server6",
      ...["server6", "server7"].map((host) => `${redis(host, "get key")} | grep kept`),
    ].join(" && "),
  },
  {
    id: "address-without-network",
    agent: "IPaddr2",
    lines: [
      `primitive it ocf:heartbeat:IPaddr2 params ip=172.25.12.99 cidr_netmask=32 ${MONITOR}`,
      HOME,
    ],
    before: "crm_mon -1r | grep IPaddr2",
    after: "ip -o addr show eth0 | grep 172.25.12.99/32",
  },
  {
    id: "ping-list-with-commas",
    agent: "ping",
    lines: [
      `primitive it ocf:pacemaker:ping params host_list=172.25.12.250,172.25.12.7 attempts=1 dampen=1 ${MONITOR}`,
      "clone all it",
    ],
    before: score("server6", 0),
    after: score("server6", 2),
  },
  {
    id: "not-cloned",
    agent: "ping",
    lines: [
      `primitive it ocf:pacemaker:ping params host_list=172.25.12.250 attempts=1 dampen=1 ${MONITOR}`,
      HOME,
    ],
    before: score("server6", 1),
    after: `${score("server6", 1)} && ${score("server7", 1)}`,
  },
  {
    id: "unmount-hurried",
    agent: "Filesystem",
    lines: [
      `primitive it ocf:heartbeat:Filesystem params device=DISK directory=/run/data fstype=ext4 fast_stop=yes ${MONITOR}`,
      HOME,
    ],
    // A process that keeps the mount busy is what makes the restart dangerous.
    before:
      "mountpoint /run/data && cd /run/data && echo kept > note && setsid -f sleep 600 &> /dev/null",
    after: "mountpoint /run/data && grep kept /run/data/note",
  },
];
