/** Power in the lab: the options and meta-data of fence_lab, and the deadlines of a watchdog. */
import { describe, expect, test } from "bun:test";
import { fenceMetadata, readFenceCall } from "../../../../lib/features/lab/fence-agent.ts";
import { LabWatchdog } from "../../../../lib/features/lab/watchdog.ts";

describe("fence_lab", () => {
  test("reads its options from lines, as a cluster sends them", () => {
    const call = readFenceCall(
      [],
      "action=off\nnodename=server7\nport=server7\ndelay=2s\n\n# no\n",
    );
    expect(call).toEqual({ action: "off", plug: "server7", mode: "power", seconds: 0, delay: 2 });
  });

  test.each([
    [["-o", "status", "-n", "server7"]],
    [["-ostatus", "-nserver7"]],
    [["--action=status", "--plug=server7"]],
    [["--action", "status", "--plug", "server7"]],
  ])("reads %j", (words) => {
    expect(readFenceCall(words, "")).toMatchObject({ action: "status", plug: "server7" });
  });

  test("reboots by default", () => {
    expect(readFenceCall([], "plug=server7").action).toBe("reboot");
  });

  test.each([
    ["action=off", "off needs a host: plug=HOST"],
    ["action=explode\nplug=server7", "action must be one of on, off, reboot"],
    ["plug=server7\nmode=odd", "mode must be one of power, fail, record, hang"],
    ["plug=server7\nseconds=soon", 'seconds must be a number of seconds, not "soon"'],
  ])("refuses %j", (lines, message) => {
    expect(() => readFenceCall([], lines)).toThrow(message);
    expect(() => readFenceCall(["--colour=red"], "")).toThrow('no option "--colour=red"');
  });

  test("lists all its parameters and actions in its meta-data", () => {
    const text = fenceMetadata();
    const names = (element: string) =>
      [...text.matchAll(new RegExp(`<${element} name="([^"]+)"`, "g"))].map((m) => m[1]);
    expect(names("parameter")).toEqual(["action", "plug", "port", "delay", "mode", "seconds"]);
    for (const action of names("action")) {
      expect(readFenceCall([`--action=${action}`, "--plug=server7"], "").action).toBe(
        action as never,
      );
    }
  });
});

describe("a watchdog", () => {
  const text = (letters: string) => new TextEncoder().encode(letters);
  const SET_TIMEOUT = 0xc0045706;
  const KEEP_ALIVE = 0x80045705;

  test("is inactive until it is opened; then each write feeds it for 60 s", () => {
    const watchdog = new LabWatchdog();
    expect(watchdog.deadline).toBeUndefined();
    expect(watchdog.open(1000)).toBe(true);
    expect(watchdog.deadline).toBe(61_000);
    watchdog.write(5000, text("x"));
    expect(watchdog.deadline).toBe(65_000);
  });

  test("can be opened only once at a time", () => {
    const watchdog = new LabWatchdog();
    watchdog.open(0);
    expect(watchdog.open(1)).toBe(false);
    watchdog.close();
    expect(watchdog.open(2)).toBe(true);
  });

  test("is disarmed only if the last write before it is closed was V", () => {
    const watchdog = new LabWatchdog();
    watchdog.open(0);
    watchdog.write(1, text("V"));
    watchdog.write(2, text("x"));
    watchdog.close();
    expect(watchdog.deadline).toBe(60_002);
    watchdog.open(3);
    watchdog.write(4, text("V"));
    watchdog.close();
    expect(watchdog.deadline).toBeUndefined();
  });

  test("uses the timeout that was set", () => {
    const watchdog = new LabWatchdog();
    watchdog.open(0);
    const five = new Uint8Array([5, 0, 0, 0]);
    expect(watchdog.control(1000, SET_TIMEOUT, five)).toEqual(five);
    expect(watchdog.deadline).toBe(6000);
    expect(watchdog.control(2000, KEEP_ALIVE, text(""))).toEqual(new Uint8Array());
    expect(watchdog.deadline).toBe(7000);
    expect(watchdog.control(2000, SET_TIMEOUT, new Uint8Array(4))).toBeUndefined();
    expect(watchdog.control(2000, 0x80045799, text(""))).toBeUndefined();
  });
});
