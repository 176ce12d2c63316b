/** Times of the cluster in words, in the time zone of its hosts, as in the shell. */
import { type Fields, fieldsOf, MONTH_NAMES, twoDigits } from "../../../base/time/calendar.ts";

/** Returns year, month, day and time of day. @param offset seconds east of UTC */
export const fieldsAt = (at: number, offset: number): Fields =>
  fieldsOf({ epoch: Math.floor(at / 1000), offset });

/** Returns a time of day: "03:12", or with seconds "03:12:09". @param offset seconds east of UTC */
export function clockText(at: number, offset: number, withSeconds = false): string {
  const { hour, minute, second } = fieldsAt(at, offset);
  return [hour, minute, ...(withSeconds ? [second] : [])].map(twoDigits).join(":");
}

/** Returns a day: "23 December". */
export function dayText(at: number, offset: number): string {
  const { day, month } = fieldsAt(at, offset);
  return `${day} ${MONTH_NAMES[month - 1]}`;
}
