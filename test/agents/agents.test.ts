/** Every built-in agent: its meta-data, and the OCF exit codes of actions that do not need a real machine. */

import { afterAll, beforeEach, describe, expect, test } from "bun:test";
import { chmodSync, existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { XMLParser, XMLValidator } from "fast-xml-parser";
import type { Agent } from "../../agents/agent.ts";
import { agentCall } from "../../agents/call.ts";
import { startProblem } from "../../agents/ocf/heartbeat/apache.ts";
import { directives } from "../../agents/ocf/heartbeat/apache-server.ts";
import { runningPid } from "../../agents/ocf/process.ts";
import { agentKey, builtinAgents } from "../../agents/table.ts";
import { Exit } from "../../lib/base/exit.ts";
import { fakeCall, scratch, stateFile } from "./fake-call.ts";

const all: readonly (readonly [string, Agent])[] = await Promise.all(
  Object.entries(builtinAgents).map(async ([key, load]) => [key, (await load()).default] as const),
);

/** The parameters in the meta-data of the agents of Debian 12 and 13. */
const ADDRESS = "ip nic cidr_netmask broadcast iflabel lvs_support";
const NAMESAKES = {
  "heartbeat:Dummy": "state fake",
  "heartbeat:IPaddr": `${ADDRESS} local_stop_script local_start_script ARP_INTERVAL_MS ARP_REPEAT ARP_BACKGROUND ARP_NETMASK`,
  "heartbeat:IPaddr2": `${ADDRESS} lvs_ipv6_addrlabel lvs_ipv6_addrlabel_value mac clusterip_hash unique_clone_address arp_interval arp_count
    arp_count_refresh arp_bg arp_sender send_arp_opts flush_routes run_arping nodad noprefixroute preferred_lft network_namespace proto`,
  "heartbeat:anything":
    "binfile cmdline_options workdir pidfile logfile errlogfile user monitor_hook stop_timeout",
  "heartbeat:apache":
    "configfile httpd port statusurl testregex client testurl testregex10 testconffile testname options envfiles use_ipv6",
  "pacemaker:Dummy": "state passwd fake op_sleep fail_start_on envfile",
  "pacemaker:Stateful": "state envfile notify_delay",
  "pacemaker:controld": "args daemon allow_stonith_disabled",
  "pacemaker:remote": "server port reconnect_interval",
  "pacemaker:ClusterMon": "user update extra_options pidfile htmlfile",
  "pacemaker:HealthCPU": "state yellow_limit red_limit dampening",
  "pacemaker:HealthIOWait": "state yellow_limit red_limit dampening",
  "pacemaker:HealthSMART":
    "state drives devices temp_lower_limit temp_upper_limit temp_warning smartctl dampen",
  "pacemaker:SysInfo": "pidfile delay disks disk_unit min_disk_free",
  "pacemaker:attribute": "state name active_value inactive_value",
  "pacemaker:ifspeed": "name iface ip bridge_ports weight_base dampen debug",
  "pacemaker:ping":
    "pidfile dampen name multiplier host_list attempts timeout options failure_score use_fping debug",
};

beforeEach(() => rmSync(stateFile, { force: true }));
afterAll(() => rmSync(scratch, { recursive: true }));

describe.each(all)("%s", (key, agent) => {
  test("has the id under which it is found", () => {
    expect(agent.id).toBe(`ocf:${key}`);
    expect(agentKey(agent.id)).toBe(key);
  });

  test("has complete meta-data for people and shells", () => {
    const xml = agent.metadata();
    expect(XMLValidator.validate(xml)).toBe(true);
    const parser = new XMLParser({
      ignoreAttributes: false,
      attributeNamePrefix: "",
      isArray: (name) => name === "parameter" || name === "action",
    });
    const root = parser.parse(xml)["resource-agent"];
    expect(root.name).toBe(agent.definition.name);
    const actions = root.actions.action.map((a: { name: string }) => a.name);
    for (const needed of ["start", "stop", "monitor", "meta-data", "validate-all"]) {
      expect(actions).toContain(needed);
    }
    for (const action of root.actions.action) expect(action.timeout).toMatch(/^\d+s$/);
    for (const parameter of root.parameters.parameter) {
      expect(parameter.longdesc["#text"].length).toBeGreaterThan(10);
      expect(parameter.shortdesc["#text"].length).toBeGreaterThan(0);
      expect(parameter.content.type).toMatch(/^(string|integer|boolean|time|select)$/);
    }
  });

  test("is not running and can be stopped, whatever is wrong with its parameters", async () => {
    const file = join(scratch, "file");
    writeFileSync(file, "");
    for (const value of ["", "172.25.12.200/24", scratch, `${file}/below`]) {
      const wrong = agent.definition.parameters.map(({ name }) => [name, value]);
      const parameters = { ...Object.fromEntries(wrong), httpd: "sh" };
      const codes = [];
      for (const action of ["monitor", "stop"]) {
        codes.push(
          await agent.perform(fakeCall(agent, action, parameters, () => ({ exit: 0 })).call),
        );
      }
      // Only the manager knows whether it is connected to a remote node.
      expect([value, ...codes]).toEqual([value, ...(key === "pacemaker:remote" ? [1, 1] : [7, 0])]);
    }
  });

  if (!key.startsWith("quorate:"))
    test("has each parameter of its namesake, or refuses it", async () => {
      const { parameters, lacking = {} } = agent.definition;
      const known = [...parameters.map(({ name }) => name), ...Object.keys(lacking)];
      expect(NAMESAKES[key].split(/\s+/).filter((name) => !known.includes(name))).toEqual([]);
      for (const name of Object.keys(lacking)) {
        const given = { ip: "172.25.12.200", [name]: "other" };
        const { call, reasons } = fakeCall(agent, "validate-all", given, () => ({ exit: 0 }));
        expect([await agent.perform(call), reasons[0]]).toEqual([5, expect.stringContaining(name)]);
        const start = fakeCall(agent, "start", given, () => ({ exit: 0 }));
        await agent.perform(start.call);
        expect([name, start.reasons.some((one) => one.includes(name))]).toEqual([
          name,
          name === "network_namespace",
        ]);
      }
    });

  test("returns 3 for an unknown action", async () => {
    const { call } = fakeCall(agent, "dance", {}, () => ({ exit: 0 }));
    expect(await agent.perform(call)).toBe(3);
  });
});

const addresses = (...list: readonly string[]) =>
  JSON.stringify([
    {
      ifname: "eth0",
      addr_info: list.map((local) => ({
        family: "inet",
        local,
        prefixlen: 24,
        broadcast: "172.25.12.255",
        secondary: local !== "172.25.12.6",
      })),
    },
  ]);

describe("IPaddr", () => {
  const agent = all.find(([key]) => key === "heartbeat:IPaddr")![1];
  const ip = { ip: "172.25.12.200", ARP_REPEAT: "0" };
  const host =
    (...list: readonly string[]) =>
    (argv: readonly string[]) => ({
      exit: 0,
      stdout: argv.includes("-json") ? addresses(...list) : "",
    });

  test("start adds the address with the mask and broadcast it found", async () => {
    const { call, ran } = fakeCall(agent, "start", ip, host("172.25.12.6"));
    expect(await agent.perform(call)).toBe(0);
    expect(ran[2]).toBe("ip address add 172.25.12.200/24 broadcast 172.25.12.255 dev eth0");
  });

  test("a second start succeeds and changes nothing", async () => {
    const { call, ran } = fakeCall(agent, "start", ip, host("172.25.12.6", "172.25.12.200"));
    expect(await agent.perform(call)).toBe(0);
    expect(ran).toEqual(["ip -json address show"]);
  });

  test("monitor returns 0 if the address is there, and 7 if it is not", async () => {
    const here = fakeCall(agent, "monitor", ip, host("172.25.12.200"));
    const away = fakeCall(agent, "monitor", ip, host("172.25.12.6"));
    expect(await agent.perform(here.call)).toBe(0);
    expect(await agent.perform(away.call)).toBe(7);
  });

  test("stop keeps the host's own address, even if that came later", async () => {
    const { call, ran } = fakeCall(
      agent,
      "stop",
      { ip: "172.25.12.6" },
      host("172.25.12.6", "172.25.12.7"),
    );
    expect(await agent.perform(call)).toBe(0);
    expect(ran.slice(1)).toEqual([
      'sh -c echo 1 > "$0" /proc/sys/net/ipv4/conf/eth0/promote_secondaries',
      "ip address del 172.25.12.6/24 dev eth0",
    ]);
  });

  test("stop removes the address with its actual mask, and a second stop succeeds", async () => {
    const first = fakeCall(agent, "stop", ip, host("172.25.12.200"));
    expect(await agent.perform(first.call)).toBe(0);
    expect(first.ran[1]).toBe("ip address del 172.25.12.200/24 dev eth0");
    const second = fakeCall(agent, "stop", ip, host("172.25.12.6"));
    expect(await agent.perform(second.call)).toBe(0);
    expect(second.ran.length).toBe(1);
  });

  test.each([
    [{ ip: "172.25.12.200/24" }],
    [{ ip: "" }],
    [{ nic: "eht0" }],
    [{ cidr_netmask: "99" }],
    [{ ARP_REPEAT: "many" }],
  ])("an address is found and removed after its parameters were changed to %p", async (wrong) => {
    await agent.perform(fakeCall(agent, "start", ip, host("172.25.12.6")).call);
    const now = host("172.25.12.6", "172.25.12.200");
    expect(await agent.perform(fakeCall(agent, "monitor", { ...ip, ...wrong }, now).call)).toBe(0);
    const { call, ran } = fakeCall(agent, "stop", { ...ip, ...wrong }, now);
    expect(await agent.perform(call)).toBe(0);
    expect(ran[1]).toBe("ip address del 172.25.12.200/24 dev eth0");
  });

  test("without `ip`, stop succeeds only if the address was never here", async () => {
    const stop = (exit: number) =>
      agent.perform(fakeCall(agent, "stop", ip, () => ({ exit })).call);
    expect([await stop(127), await stop(128)]).toEqual([0, 1]);
    await agent.perform(fakeCall(agent, "start", ip, host("172.25.12.6")).call);
    expect(await stop(127)).toBe(5);
  });

  test("an error from `ip` is passed on with its text", async () => {
    const { call, reasons } = fakeCall(agent, "start", ip, (argv) =>
      argv.includes("-json")
        ? { exit: 0, stdout: addresses("172.25.12.6") }
        : { exit: 2, stderr: "Operation not permitted" },
    );
    expect(await agent.perform(call)).toBe(1);
    expect(reasons[0]).toContain("Operation not permitted");
  });

  test.each([
    [{}, "required"],
    [{ ip: "nonsense" }, "not an IP address"],
    [{ ip: "172.25.12.200", cidr_netmask: "255.0.255.0" }, "netmask"],
    [{ ip: "172.25.12.200", broadcast: "x" }, "broadcast"],
    [{ ip: "172.25.12.200", ARP_REPEAT: "many" }, "whole number"],
  ])("%p is refused as not configured", async (parameters, words) => {
    const { call, reasons } = fakeCall(agent, "start", parameters, host("172.25.12.6"));
    expect(await agent.perform(call)).toBe(6);
    expect(reasons[0]).toContain(words);
  });
});

describe("IPaddr2", () => {
  const agent = all.find(([key]) => key === "heartbeat:IPaddr2")![1];
  const ADD = "ip address add 172.25.12.200/24 broadcast 172.25.12.255 dev eth0";
  const LOOPBACK = {
    ifname: "lo",
    addr_info: [{ family: "inet", local: "172.25.12.200", prefixlen: 32 }],
  };
  const clone = { CRM_meta_clone: "3", CRM_meta_clone_max: "4", CRM_meta_globally_unique: "true" };

  /** Returns the exit code, and the commands that change something or ask the network. */
  async function run(action, parameters, { here = [], more = [], arping = 0 } = {}) {
    const stdout = JSON.stringify([...more, ...JSON.parse(addresses("172.25.12.6", ...here))]);
    const given = { ip: "172.25.12.200", arp_count: "0", ...parameters };
    const answer = ([program]) => ({ exit: program === "arping" ? arping : 0, stdout });
    const { call, ran } = fakeCall(agent, action, given, answer);
    return [await agent.perform(call), ...ran.filter((line) => !/-json|link set/.test(line))];
  }

  test.each([
    [{ iflabel: "x" }, [0, `${ADD} label eth0:x`]],
    [{ nic: "eth0:a", iflabel: "b" }, [0, `${ADD} label eth0:a`]],
    [{ broadcast: "+" }, [0, ADD.replace("172.25.12.255", "+")]],
    [{ unique_clone_address: "true", ...clone }, [0, ADD.replace(".200", ".203")]],
    [{ unique_clone_address: "true" }, [6]],
    [clone, [6]],
    [{ arp_sender: "send_arp", preferred_lft: "0" }, [0, ADD]],
    [{ network_namespace: "blue" }, [5]],
  ])("start with %j", async (parameters, expected) => {
    expect(await run("start", parameters)).toEqual(expected);
  });

  test("run_arping keeps an address that another host has from being added", async () => {
    const ran = await run("start", { run_arping: "true" }, { arping: 1 });
    expect(ran).toEqual([1, "arping -D -q -c 2 -w 3 -I eth0 172.25.12.200"]);
  });

  test("an address on lo is not the resource; with lvs_support, it moves from there and back", async () => {
    const [lvs, more] = [{ lvs_support: "true", flush_routes: "true" }, [LOOPBACK]];
    expect([await run("monitor", {}, { more }), await run("monitor", lvs, { more })]).toEqual([
      [7],
      [7],
    ]);
    expect(await run("start", lvs, { more })).toEqual([
      0,
      "ip address del 172.25.12.200/32 dev lo",
      ADD,
    ]);
    expect(await run("stop", lvs, { here: ["172.25.12.200"] })).toEqual([
      0,
      "ip address del 172.25.12.200/24 dev eth0",
      "ip route flush cache",
      "ip address add 172.25.12.200/32 dev lo",
    ]);
  });
});

test("ping passes its options on, and sets its score with the delay", async () => {
  const agent = all.find(([key]) => key === "pacemaker:ping")![1];
  const pidfile = join(scratch, "ping");
  const parameters = {
    host_list: "a b",
    options: "-I eth1",
    multiplier: "5",
    dampen: "1min",
    pidfile,
  };
  const answer = (argv) => ({ exit: argv.includes("b") ? 1 : 0 });
  const { call, ran } = fakeCall(agent, "start", parameters, answer);
  expect([await agent.perform(call), existsSync(pidfile)]).toEqual([0, true]);
  expect(ran[0]).toBe("ping -n -q -W 2 -c 3 -I eth1 a");
  expect(ran[2]).toEndWith("attrd_updater -n pingd -B 5 -d 1min");
});

describe("agents with a state file", () => {
  const state = `/tmp/quorate-agents-test-${process.pid}`;

  test("Dummy: start, start, monitor, stop, stop, monitor", async () => {
    const agent = all.find(([key]) => key === "pacemaker:Dummy")![1];
    const codes: number[] = [];
    for (const action of ["monitor", "start", "start", "monitor", "stop", "stop", "monitor"]) {
      codes.push(await agent.perform(fakeCall(agent, action, { state }, () => ({ exit: 0 })).call));
    }
    expect(codes).toEqual([7, 0, 0, 0, 0, 0, 7]);
  });

  test("Stateful: promote and demote, with the promotion scores it sets", async () => {
    const agent = all.find(([key]) => key === "pacemaker:Stateful")![1];
    const codes: number[] = [];
    const scores: string[] = [];
    for (const action of ["start", "promote", "monitor", "demote", "monitor", "stop", "promote"]) {
      const fake = fakeCall(agent, action, { state }, () => ({ exit: 0 }));
      codes.push(await agent.perform(fake.call));
      scores.push(...fake.ran.map((r) => r.split("crm_master ")[1]!));
    }
    expect(codes).toEqual([0, 0, 8, 0, 0, 0, 7]);
    expect(scores).toEqual([
      "-l reboot -v 5",
      "-l reboot -v 10",
      "-l reboot -v 10",
      "-l reboot -v 5",
      "-l reboot -v 5",
      "-l reboot -D",
    ]);
  });
});

test("apache finds all directives with the same name, quoted or not", () => {
  const text = 'PidFile /a\n# PidFile /c\n  pidfile "/b b"\nServerRoot /etc/apache2\n';
  expect(directives(text, "PidFile")).toEqual(["/a", "/b b"]);
  expect(directives(text, "Listen")).toEqual([]);
});

test("apache reports the problem, not its usual warning about the host's name", () => {
  const warning =
    "AH00558: apache2: Could not reliably determine the server's fully qualified domain name";
  const problem =
    "(98)Address already in use: AH00072: make_sock: could not bind to address [::]:80";
  expect(startProblem(`${warning}\n${problem}\nAH00015: Unable to open logs\n`)).toBe(problem);
  const syntax = "AH00526: Syntax error on line 22 of httpd.conf:\nInvalid command 'Lisen'\n";
  expect(startProblem(syntax)).toBe(
    "AH00526: Syntax error on line 22 of httpd.conf: Invalid command 'Lisen'",
  );
  expect(startProblem(`${warning}\n`)).toBe(warning);
});

describe("apache", () => {
  const folder = mkdtempSync(join(tmpdir(), "apache-"));
  const [httpd, configfile, envfiles, pidFile, locks, state] = [
    "httpd",
    "httpd.conf",
    "envvars",
    "run/pid",
    "lock",
    "state",
  ].map((name) => join(folder, name)) as [string, string, string, string, string, string];

  async function run(action: string, more = {}): Promise<number> {
    const agent = (await builtinAgents["heartbeat:apache"]!()).default;
    const parameters = { httpd, configfile, envfiles, state, ...more };
    const env = Object.entries(parameters).map(([name, value]) => [`OCF_RESKEY_${name}`, value]);
    const call = agentCall(agent.definition, action, {
      ...process.env,
      ...Object.fromEntries(env),
      OCF_RESOURCE_INSTANCE: "web",
    });
    return agent.definition.actions.find(({ name }) => name === action)!.run!(call);
  }

  beforeEach(() => {
    writeFileSync(
      httpd,
      `#!/bin/sh\n[ $3 = -k ] || exit 1\nsleep 60 > /dev/null 2>&1 &\necho $! > ${pidFile}\n`,
    );
    chmodSync(httpd, 0o755);
    writeFileSync(configfile, `PidFile ${pidFile}\n`);
    writeFileSync(envfiles, `APACHE_LOCK_DIR=${locks}\n`);
  });

  afterAll(() => rmSync(folder, { recursive: true }));

  test("starts although its folders in /run are missing, as after a boot", async () => {
    expect(await run("start")).toBe(Exit.ok);
    expect(existsSync(locks)).toBe(true);
    expect(await run("stop")).toBe(Exit.ok);
  });

  test("stops a server whose configuration names another pid file", async () => {
    expect(await run("start")).toBe(Exit.ok);
    writeFileSync(configfile, `PidFile ${folder}\n`);
    expect([await run("monitor"), await run("stop")]).toEqual([Exit.ok, Exit.ok]);
    expect(existsSync(pidFile)).toBe(false);
  });

  test("finds the pid file and the port in included files, and fetches the page that is asked for", async () => {
    const page = (request) =>
      new Response(new URL(request.url).pathname === "/app" ? "All well" : "");
    using server = Bun.serve({ hostname: "127.0.0.1", port: 0, fetch: page });
    const tests = join(folder, "tests");
    writeFileSync(configfile, "Include *.part\n");
    writeFileSync(join(folder, "a.part"), `PidFile ${pidFile}\nListen 127.0.0.1:${server.port}\n`);
    writeFileSync(
      tests,
      "test a\nurl /other\nmatch well\nend\ntest b\nurl /app\nmatch all[[:space:]]well\nend\n",
    );
    const deep = (more) => run("monitor", { CRM_meta_interval: "1", ...more });
    expect([await run("start"), await deep({ statusurl: "/app", testregex: "WELL" })]).toEqual([
      0, 0,
    ]);
    process.env["OCF_CHECK_LEVEL"] = "10";
    const codes = [
      await deep({ testurl: "/app", testregex10: "sick" }),
      await deep({ testconffile: tests }),
      await deep({ testconffile: tests, testname: "b" }),
    ];
    delete process.env["OCF_CHECK_LEVEL"];
    expect([...codes, await run("stop")]).toEqual([1, 1, 0, 0]);
  });

  test("fails a server that only answers on connections that it already has", async () => {
    const page = "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nwell";
    using server = Bun.listen({
      hostname: "127.0.0.1",
      port: 0,
      socket: { data: (socket) => void socket.write(page) },
    });
    const statusurl = `http://127.0.0.1:${server.port}/`;
    const monitor = () => run("monitor", { CRM_meta_interval: "1", statusurl, testregex: "well" });
    expect([await run("start"), await monitor()]).toEqual([Exit.ok, Exit.ok]);
    server.stop();
    expect([await monitor(), await run("stop")]).toEqual([Exit.error, Exit.ok]);
  });

  test("stops a server that no pid file names", async () => {
    const argv = ["sh", "-c", "read line", "-f", configfile];
    const server = Bun.spawn(argv, { argv0: "httpd", stdin: "pipe" });
    expect([await run("monitor"), await run("stop")]).toEqual([Exit.error, Exit.ok]);
    await server.exited;
    expect(server.signalCode).toBe("SIGTERM");
  });

  test("stops a server whose configuration was removed", async () => {
    expect(await run("start")).toBe(Exit.ok);
    rmSync(configfile);
    expect(await run("monitor")).toBe(Exit.ok);
    expect(await run("stop")).toBe(Exit.ok);
    expect(existsSync(pidFile)).toBe(false);
    expect(await run("monitor")).toBe(Exit.notRunning);
  });
});

test("anything stops what its program has started, even without the pid file", async () => {
  const agent = (await builtinAgents["heartbeat:anything"]!()).default;
  const [pidfile, child] = [join(scratch, "pid"), join(scratch, "child")];
  const cmdline_options = `-c 'sleep 60 & echo $! > ${child}; wait'`;
  const run = (action) => {
    const { call } = fakeCall(agent, action, { binfile: "sh", cmdline_options, pidfile }, () => ({
      exit: 0,
    }));
    return agent.perform({
      ...call,
      spawnDetached: agentCall(agent.definition, action, process.env).spawnDetached,
    });
  };
  expect(await run("start")).toBe(0);
  while (runningPid(child) === undefined) await Bun.sleep(10);
  rmSync(pidfile);
  expect([await run("monitor"), await run("stop"), await run("monitor")]).toEqual([1, 0, 7]);
  expect(runningPid(child)).toBeUndefined();
});

test("anything starts no program whose pid it cannot record", async () => {
  const agent = (await builtinAgents["heartbeat:anything"]!()).default;
  const parameters = { binfile: "sleep", pidfile: scratch };
  const { call } = fakeCall(agent, "start", parameters, () => ({ exit: 0 }));
  let started = 0;
  expect(await agent.perform({ ...call, spawnDetached: () => ++started })).toBe(2);
  expect(started).toBe(0);
});

test("a program that was killed is not taken for a missing one, however it is run", async () => {
  const { definition } = (await builtinAgents["heartbeat:Dummy"]!()).default;
  const call = agentCall(definition, "monitor", { PATH: process.env["PATH"] });
  const killed = ["sh", "-c", "kill -9 $$"];
  expect([call.runSync(killed).exit, (await call.run(killed)).exit]).toEqual([128, 128]);
  const missing = ["no-such-program"];
  expect([call.runSync(missing).exit, (await call.run(missing)).exit]).toEqual([127, 127]);
});
