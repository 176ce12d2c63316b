/** Time zone information from the C library. */
import { ptr } from "bun:ffi";
import { lazy } from "../../base/lazy.ts";
import { openLibc } from "./libc.ts";

/** Most tools that could need a local time print none. */
const libc = lazy(() =>
  openLibc({
    tzset: { args: [], returns: "void" },
    localtime_r: { args: ["ptr", "ptr"], returns: "ptr" },
  }),
);

/** Size of `struct tm` with some to spare, and the offset of tm_gmtoff (64-bit Linux). */
const TM_BYTES = 64;
const OFFSET_AT = 40;

/**
 * Returns the local offset from UTC at `epoch`, in seconds east; undefined for years that the
 * C library cannot represent.
 */
export function brokenDownZone(epoch: number): number | undefined {
  const time = new BigInt64Array([BigInt(Math.floor(epoch))]);
  const tm = new Uint8Array(TM_BYTES);
  // localtime_r alone would not notice that the host has got another time zone.
  libc().tzset();
  if (libc().localtime_r(ptr(time), ptr(tm)) === null) return undefined;
  return Number(new DataView(tm.buffer).getBigInt64(OFFSET_AT, true));
}
