/** The options and help of iso8601. */

import { flag, value } from "../../lib/cli/option-makers.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import { showTimes } from "../../lib/tools/host/iso8601.ts";
import { outputOptions, withOutput } from "../../lib/tools/output/tool-output.ts";

export default defineTool({
  name: "iso8601",
  summary: "Parse and print dates, durations and periods",
  usage: "[COMMAND ...] [OPTION ...]",
  options: [
    flag("now", "n", "Show the current time", "Commands"),
    value("date", "d", "DATE", "Show a date", "Commands"),
    value(
      "period",
      "p",
      "PERIOD",
      "Show a period: START/END, START/DURATION, DURATION/END",
      "Commands",
    ),
    value(
      "duration",
      "D",
      "DURATION",
      "Show a duration and, with --date, when it ends",
      "Commands",
    ),
    value("expected", "E", "TEXT", "Exit with 1 unless the result is TEXT", "Commands"),
    flag("seconds", "s", "Show seconds since the year 1", "Output options"),
    flag("epoch", "S", "Show seconds since 1970", "Output options"),
    flag("local", "L", "Show local time instead of UTC", "Output options"),
    flag("ordinal", "O", "Show dates with the day of the year", "Output options"),
    flag("week", "W", "Show dates with the week and weekday", "Output options"),
    ...outputOptions,
  ],
  run: withOutput(showTimes),
});
