/** Patterns like those of strftime(3). */
import { expect, test } from "bun:test";
import { formatTime } from "../../../../lib/base/time/pattern.ts";

const AT = Date.UTC(2017, 4, 26, 7, 8, 9) + 12.5;

test("fields and fractions of a second are formatted for an offset; unknown fields stay as they are", () => {
  expect(formatTime("%H:%M:%S.%06N", AT, 0)).toBe("07:08:09.012500");
  expect(formatTime("%Y-%m-%d %T %3N|%j|%e|%%|%Q", AT, 3600)).toBe(
    "2017-05-26 08:08:09 012|146|26|%|%Q",
  );
  expect(formatTime("%F %R %s", AT, -8 * 3600)).toBe(`2017-05-25 23:08 ${Math.floor(AT / 1000)}`);
});

test("names, the clock of twelve hours and zones are those of date(1) in the C locale", () => {
  const pattern = "%D|%a %A %b %h %B|%c|%r|%x %X|%u %w %G %V|%k %l|%z %:z";
  const env = { PATH: process.env.PATH, LC_ALL: "C", TZ: "XYZ+09:30" };
  const date = Bun.spawnSync(["date", "-d", `@${Math.floor(AT / 1000)}`, `+${pattern}`], { env });
  expect(`${formatTime(pattern, AT, -9.5 * 3600)}\n`).toBe(date.stdout.toString());
  expect([0, 39_600].map((offset) => formatTime("%Z", AT, offset))).toEqual(["UTC", "+1100"]);
});
