/** What settings and scripts name, and how much it matters if a host lacks it. */
import { expect, test } from "bun:test";
import {
  type Mention,
  mentionsInLines,
  mentionsInScript,
  sourcedBy,
} from "../../../../../lib/features/check/standby/mentions.ts";

const textOf = (all: readonly Mention[]): string =>
  all
    .map(
      ({ level, kind, name, isInput, isOutput }) =>
        `${level} ${kind} ${name}${isInput ? " read" : ""}${isOutput ? " written" : ""}`,
    )
    .join("; ");

test.each([
  ["port 1024", "warning port 1024"],
  ["port 1023", ""],
  ["device=-L data", "error device LABEL=data"],
  ["device=nas:/srv", "error host nas"],
  ["device=eth0", "error interface eth0"],
  ["device=/dev/sdb", "error device /dev/sdb"],
  ["BindsTo=a.service b.service", "error unit a.service; error unit b.service"],
  ["SupplementaryGroups=a b", "error group a; error group b"],
  ["user www staff", "error user www"],
  ["pidfile /run/web", "error path /run/web written"],
  ["target /srv/web.log", "error path /srv/web.log written"],
  ["EnvironmentFile=-/etc/web", "warning path /etc/web read"],
  ["WorkingDirectory=/opt/web", "error path /opt/web; warning home /opt/web"],
  [
    "ExecStart=/opt/web/run /srv/a/b",
    "error path /opt/web/run; warning home /opt/web; error path /srv/a/b",
  ],
  ["<source network='lan'/>", "error virtual network lan"],
  ["root /srv/%i", ""],
])("%s: %s", (line, expected) => {
  expect(textOf(mentionsInLines([line], "error"))).toBe(expected);
});

test("a script names paths through its variables, its commands, and the files that it reads in", () => {
  expect(textOf(mentionsInScript(["DIR=/data", "rsync $DIR/a"]))).toBe(
    "warning path /data; warning path /data/a; warning program rsync",
  );
  expect(textOf(sourcedBy([". /etc/web-$NAME.conf", "source /etc/$NAME"]))).toBe(
    "warning path /etc/web-*.conf",
  );
});
