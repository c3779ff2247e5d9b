/** The `quorate status` warning for a node whose services cannot use its configuration. */
import type { ServiceConfigProblems } from "@quorate/runtime";

export function configWarnings(node: string, troubles: readonly ServiceConfigProblems[]): string[] {
  if (troubles.length === 0) return [];
  const problems = [...new Set(troubles.flatMap((trouble) => trouble.problems))];
  const services = troubles.map(({ service }) => service).join(", ");
  const [first = "", ...more] = problems;
  const others = more.length === 0 ? "" : ` (and ${more.length} more)`;
  return [
    `The CONFIGURATION of ${node} CANNOT BE USED: ${services} fell back to the last good one. ` +
      `${first}${others}. Correct it, check it there with \`quorate config verify\`, ` +
      "and restart these services",
  ];
}
