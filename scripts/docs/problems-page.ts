/** Generates docs/reference/problems.md from the catalogue of conditions. */
import { CATALOGUE, findingNamed } from "@quorate/health";

const INTRODUCTION = `<!-- Generated from libs/health/src/catalogue.ts by \`npm run docs\`. -->

# Conditions

These are the conditions that [\`quorate health\`](../health.md) lists, by kind and reason. It prints each with its remedy.
Words in capitals, such as NODE, stand for a condition's subject and facts. A **problem** is a warning or a critical condition that the cluster has recorded.

A condition is recorded once it has lasted for 3 s, or for the delay in the table. The event \`cluster.problem\` is raised when
a problem begins or gets worse, and \`cluster.problem-ended\` when it is over or accepted. An intermittent problem remains a
single problem, for up to 5 minutes after it was last seen. A problem is not reported as over while a worse one has replaced
it, or while its node is lost. A clone that is starting first gets its start timeout and four monitor intervals for its
promotion, 5 minutes at most.

You can [accept](../health.md#accept-a-deliberate-state) an "acceptable" warning.
If a condition "holds work", rolling work and \`quorate wait healthy\` wait for it, without the delay.
`;

const SECTIONS = {
  dc: "Services and redundancy\n\nThe DC finds these, and all nodes show them once they are recorded.",
  cluster: "Fencing and configuration\n\nEvery node shows these at once.",
  node: "Machines\n\nEach node finds these itself, and records them for the others.",
  view: "The answering node's view\n\nThese are not recorded. [Other events](events.md) and direct alarms report lost nodes and lost quorum.",
};

const DIRECT_ALARMS = `## Only in alerts

The critical problem \`cannot-commit\` is a [direct alarm](../alerts.md#alarms-without-quorum) from a node that cannot record anything:
it has no quorum or no DC, its data disk hangs, or its membership or policy-engine is down. The alarm names the cause and the remedy.
\`quorate health\` does not use this name.
`;

export function problemsPage(): string {
  const sections = Object.entries(SECTIONS).map(([scope, head]) => {
    const rows = [...CATALOGUE].flatMap(([name, entry]) =>
      entry.scope === scope ? rowOf(name) : [],
    );
    return `## ${head}\n\n| condition | severity | meaning |\n|---|---|---|\n${rows.join("\n")}\n`;
  });
  return [INTRODUCTION, ...sections, DIRECT_ALARMS].join("\n");
}

function rowOf(name: string): string {
  const {
    about,
    delayMs = 0,
    graceMs,
    accept,
    isAdvisory,
    blocksWork,
    hasOwnEvents,
  } = CATALOGUE.get(name)!;
  const { severity, summary } = findingNamed(name, {});
  const terms = [
    graceMs === undefined ? severity : `${severity} after ${durationText(graceMs)}`,
    delayMs > 3_000 && graceMs === undefined && `delay ${delayMs / 1_000} s`,
    accept && "acceptable",
    accept === "deliberate" && "deliberate",
    isAdvisory && "not in the verdict",
    blocksWork && "holds work",
    hasOwnEvents && "no `cluster.problem`",
  ];
  return `| \`${name}\` | ${terms.filter(Boolean).join("; ")} | ${about ?? summary} |`;
}

function durationText(ms: number): string {
  return ms < 3_600_000 ? `${ms / 1_000} s` : `${ms / 3_600_000} h`;
}
