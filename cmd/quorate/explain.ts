/** `quorate explain RESOURCE [NODE]`: why a resource runs where it does, for the running cluster or a CIB file. */
import { defineCommand, flag, value } from "../../lib/cli/command.ts";

export default defineCommand({
  meta: {
    name: "explain",
    description: "Explain why a resource runs where it does, and how to change that",
    usage: "RESOURCE [NODE] [OPTION ...]",
    arguments: ["RESOURCE", "NODE"],
    examples: [
      ["quorate explain webip", "Show why a resource runs where it does"],
      ["quorate explain webip node2", "Show what keeps it from running on this node"],
    ],
  },
  args: {
    scores: flag("Also print what each rule adds to the score of each node", { alias: "s" }),
    xmlFile: value("FILE", "Use the CIB in FILE instead of the running cluster's", { alias: "x" }),
    outputAs: value("text|json", "Output format"),
  },
  run: async (args, session) =>
    (await import("../../lib/features/check/command/explain.ts")).explainResource(args, session),
});
