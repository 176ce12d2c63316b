/** Checks what the page shows about a resource: columns add up, sentences are complete, and nothing is empty. */

import { addScores } from "../../../../lib/base/score.ts";
import type { WhyView } from "../../../../lib/features/web/why/schema.ts";

/** Parts of texts that only appear if something is missing. */
const GAP = /undefined|NaN|\[object|\(\)| {2}|\.\.| ,|because of \)|^$/;

/** Returns what is wrong or missing in a view. */
export function gapsInPage(view: WhyView): string[] {
  const gaps = view.nodes.flatMap(({ name, score }, i) => {
    const sum = view.factors.reduce((total, { changes }) => addScores(total, changes[i] ?? 0), 0);
    return score === undefined || sum === score ? [] : [`${name}: ${sum} instead of ${score}`];
  });
  const texts = [
    view.headline,
    ...view.nodes.map(({ result }) => result),
    ...view.factors.map(({ title }) => title),
    ...view.obstacles.map(({ text }) => text),
    ...view.options.flatMap(({ title, advice }) => [
      title,
      ...advice.map(({ command, note }) => command ?? note ?? ""),
    ]),
    ...view.companions.map(({ id }) => id),
    ...view.failures,
  ];
  const others = [
    view.detail,
    view.promotion,
    view.companionText,
    ...view.factors.map(({ detail }) => detail),
  ].filter((text) => text !== "");
  gaps.push(...[...texts, ...others].filter((text) => GAP.test(text)).map((text) => `"${text}"`));
  if (!/^\S.*\.$/s.test(view.headline)) gaps.push(`not a sentence: ${view.headline}`);
  return gaps.map((gap) => `${view.resource}: ${gap}`);
}
