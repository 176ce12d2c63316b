/** The lab's plans as data: hosts, configurations, valid shell scripts, partitions. */

import { describe, expect, test } from "bun:test";
import { shellQuote } from "../../../../lib/base/shell-quote.ts";
import { downSteps, startHostSteps, upSteps } from "../../../../lib/features/lab/boot.ts";
import {
  labConfiguration,
  WALKTHROUGH_CONFIGURATION,
  webFiles,
} from "../../../../lib/features/lab/configuration.ts";
import {
  cableSteps,
  healSteps,
  parseGroups,
  partitionSteps,
} from "../../../../lib/features/lab/faults.ts";
import {
  hostNamed,
  type LabSpec,
  labHosts,
  sharedFolders,
} from "../../../../lib/features/lab/spec.ts";
import { type LabStep, writeFile } from "../../../../lib/features/lab/steps.ts";

const spec: LabSpec = {
  name: "lab",
  hosts: labHosts(3),
  stack: "quorate",
  form: "legacy",
  transport: "udp",
  secauth: false,
  originals: false,
  bare: false,
  root: undefined,
  usr: undefined,
  autostart: true,
  binaryFolder: "/srv/a b/dist",
  tools: ["crm", "crm_mon"],
  builtinAgents: ["heartbeat:IPaddr2"],
  binds: ["/work"],
  home: "/run/quorate-lab/lab",
  unprivileged: false,
};

const scripts = (steps: readonly LabStep[]) =>
  steps.flatMap((s) => (s.kind === "kill" ? [] : [[s.title, s.script] as const]));

describe("hosts", () => {
  test("are the walkthrough's", () => {
    expect(labHosts(3).map((h) => `${h.name} ${h.address}`)).toEqual([
      "server6 172.25.12.6",
      "server7 172.25.12.7",
      "server8 172.25.12.8",
    ]);
    expect(labHosts(1)[0]?.mac).toBe("52:54:00:0b:8f:1f");
  });

  test.each([0, 65, 1.5, Number.NaN])("%p of them are refused", (count) => {
    expect(() => labHosts(count)).toThrow("1 to 64");
  });

  test("an unknown name is refused with a list of the known ones", () => {
    expect(() => hostNamed(spec, "server9")).toThrow("server6, server7, server8");
  });
});

test("hosts can share any folder with the machine except those through which it could be reset", () => {
  expect(sharedFolders(["/work", "/tmp/x", "/devices"])).toHaveLength(3);
  for (const path of ["/", "/dev", "/dev/watchdog", "/proc/sys", "/sys"]) {
    expect(() => sharedFolders([path])).toThrow(`--bind ${path}: each host has its own`);
  }
});

describe("steps", () => {
  const every = [
    ...upSteps(spec, "a2V5"),
    ...upSteps({ ...spec, stack: "original", form: "nodelist", unprivileged: true }, "a2V5"),
    ...upSteps({ ...spec, root: "/srv/a debian" }, "a2V5"),
    ...downSteps(spec),
    ...downSteps({ ...spec, root: "/srv/a debian" }),
    ...healSteps(spec),
    ...startHostSteps(spec, spec.hosts[0]!),
    ...cableSteps(spec, spec.hosts[0]!, "down"),
  ];

  test.each(scripts(every))("%s: the script is valid", (_, script) => {
    const done = Bun.spawnSync(["sh", "-n", "-c", script]);
    expect(done.stderr.toString()).toBe("");
    expect(done.exitCode).toBe(0);
  });

  test.each(webFiles("server6").filter(([path]) => path.includes("init.d")))(
    "%s is a valid script",
    (_, __, text) => {
      expect(Bun.spawnSync(["sh", "-n", "-c", text]).exitCode).toBe(0);
    },
  );

  test("a file is written unchanged", () => {
    const text = 'it\'s $HOME `x` \\ "q" %s\n\n  end\n';
    const path = `/tmp/quorate-lab-test-${process.pid}`;
    const done = Bun.spawnSync([
      "sh",
      "-euc",
      `${writeFile(path, text, 0o640)}; cat ${path}; rm ${path}`,
    ]);
    expect(done.stdout.toString()).toBe(text);
  });

  test("a quoted word remains one word", () => {
    const words = ["plain", "a b", "it's", "$x", ""];
    const done = Bun.spawnSync(["sh", "-c", `printf '%s|' ${words.map(shellQuote).join(" ")}`]);
    expect(done.stdout.toString()).toBe("plain|a b|it's|$x||");
  });
});

describe("configurations", () => {
  test("the legacy form is the walkthrough's, to the letter", () => {
    expect(labConfiguration(spec)).toBe(WALKTHROUGH_CONFIGURATION);
    expect(WALKTHROUGH_CONFIGURATION).toContain("aisxec{");
  });

  test("the nodelist form names every host and the transport", () => {
    const text = labConfiguration({ ...spec, form: "nodelist", transport: "knet", secauth: true });
    for (const host of spec.hosts) expect(text).toContain(`ring0_addr: ${host.address}`);
    expect(text).toContain("transport: knet");
    expect(text).toContain("crypto_cipher: aes256");
    expect(text).toContain("name: pacemaker");
  });

  test("the originals' corosync does not start the manager", () => {
    const text = labConfiguration({ ...spec, form: "nodelist", stack: "original" });
    expect(text).not.toContain("service {");
  });
});

describe("partitions", () => {
  const names = (text: string) => parseGroups(spec, text).map((g) => g.map((h) => h.name).join());

  test("are written A,B/C; hosts that are not named form another group", () => {
    expect(names("server6,server7/server8")).toEqual(["server6,server7", "server8"]);
    expect(names("server7")).toEqual(["server7", "server6,server8"]);
    expect(names("server6/server7/server8")).toEqual(["server6", "server7", "server8"]);
  });

  test.each([
    ["server6,server7,server8", "does not separate any hosts"],
    ["server6/server6", "in two groups"],
    ["server6/nobody", 'no host "nobody"'],
    ["", "does not separate any hosts"],
  ])("%p is refused", (text, why) => {
    expect(() => parseGroups(spec, text)).toThrow(why);
  });

  test("each group gets a bridge", () => {
    const [step] = scripts(partitionSteps(spec, parseGroups(spec, "server6,server7/server8")));
    expect(step?.[1]).toContain("ip link set server8 master lab1");
    expect(step?.[1]).toContain("ip link set server6 master lab0");
  });
});
