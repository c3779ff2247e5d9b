/** Formats the table of `quorate readiness`, with one row for each node. Pure. */
import { namesText } from "@quorate/policy-engine";
import { spanText, visibleLine, wrap } from "@quorate/terminal";
import type { NodeReadiness, Obstacle, Readiness } from "@quorate/wire";

const HEADINGS = ["IF LOST", "FAILOVER", "AT MOST"] as const;
const VERDICTS = { yes: "works", no: "FAILS", unknown: "unknown" } as const;
const NAMES_MAX = 6;
const NARROWEST = 30;

export function renderReadiness(readiness: Readiness, columns: number): readonly string[] {
  const { nodes, warnings } = readiness;
  const cells = nodes.map(({ node, verdict, maxMs }) => [
    visibleLine(node),
    VERDICTS[verdict],
    maxMs === null ? "-" : spanText(Math.ceil(maxMs / 1_000) * 1_000),
  ]);
  const widths = HEADINGS.map((heading, at) =>
    Math.max(heading.length, ...cells.map((row) => row[at]!.length)),
  );
  const lead = (row: readonly string[]): string =>
    row.map((cell, at) => `${cell.padEnd(widths[at]!)}  `).join("");
  const fold = (text: string, first: string): string[] =>
    wrap(visibleLine(text), {
      first,
      rest: " ".repeat(first.length),
      columns: Math.max(columns, first.length + NARROWEST),
    });
  const rows = nodes.flatMap((node, at) => [
    ...fold(effectText(node), lead(cells[at]!)),
    ...node.obstacles.flatMap((obstacle) => obstacleLines(obstacle, node, fold)),
  ]);
  return [
    ...fold(headline(readiness), ""),
    "",
    `${lead(HEADINGS)}WHAT WOULD HAPPEN`,
    ...rows,
    ...(warnings.length === 0 ? [] : [""]),
    ...warnings.flatMap((warning) => fold(warning, "Warning: ")),
  ];
}

function headline({ verdict, nodes }: Readiness): string {
  if (verdict === "yes") return "READY: the cluster would survive the loss of any one node";
  const names = namesText(nodes.filter((one) => one.verdict === verdict).map(({ node }) => node));
  return verdict === "no"
    ? `NOT READY: a failover would fail for ${names}`
    : `UNKNOWN: the failover for ${names} could not be checked`;
}

function effectText({ moves, staysDown, verdict }: NodeReadiness): string {
  const byTarget = new Map<string, string[]>();
  for (const { resource, to, isPromotion } of moves) {
    const target = `${isPromotion ? "promoted on" : "->"} ${to.join(" ")}`;
    byTarget.set(target, [...(byTarget.get(target) ?? []), resource]);
  }
  const parts = [
    ...(staysDown.length === 0 ? [] : [`${namesText(staysDown, NAMES_MAX)} would stay down`]),
    ...[...byTarget].map(([target, resources]) => `${namesText(resources, NAMES_MAX)} ${target}`),
  ];
  return parts.join("; ") || (verdict === "no" ? "the cluster would stop" : "nothing would move");
}

function obstacleLines(
  { resources, cause, remedy }: Obstacle,
  { staysDown }: NodeReadiness,
  fold: (text: string, first: string) => string[],
): string[] {
  const subject = resources.length === staysDown.length ? "" : `${namesText(resources)}: `;
  const steps = remedy.split("\n").flatMap((step) => {
    // A command gets a line of its own and is never folded, so that it can be copied
    const [, text = step, command] = /^(.*?): (quorate .*)$/.exec(step) ?? [];
    if (command === undefined) return fold(text, "  Fix:   ");
    return [...fold(`${text}:`, "  Fix:   "), `         ${visibleLine(command)}`];
  });
  return [...fold(`${subject}${cause}`, "  Cause: "), ...steps];
}
