/**
 * Formats score tables for `quorate why`: each candidate node with the terms of its score. Pure.
 */
import { DISABLED_REASON } from "../assign/reason-text.ts";
import { INFINITY, scoreText } from "../model/score.ts";
import type { Assignment, Candidate, ScoreTerm } from "../types.ts";
import { plainId } from "./related-resources.ts";

/** Maximum number of candidates or instances to print. */
export const CANDIDATES_MAX = 16;

/**
 * Formats the candidate nodes of one representative assignment. Prefers the first assignment that
 * has no node, then the assignment to the requested node, and otherwise takes the first assignment.
 */
export function candidateLines(assignments: readonly Assignment[], node: string | null): string[] {
  const asked = node === null ? undefined : assignments.find(({ to }) => to === node);
  const shown = assignments.find(({ to }) => to === null) ?? asked ?? assignments[0];
  if (shown === undefined || shown.candidates.length === 0 || isOneReason(shown)) return [];
  return scoreTable(
    `Nodes for ${plainId(shown.resource)}, best first:`,
    shown.candidates.map((one) => ({
      node: one.node,
      chosen: one.node === shown.to,
      text: candidateText(one),
    })),
  );
}

/**
 * True if one reason excludes every node. That reason is already printed, so no table is needed.
 */
function isOneReason({ to, candidates, reason }: Assignment): boolean {
  if (reason === DISABLED_REASON) return true;
  const reasons = new Set(candidates.map(({ exclusion }) => exclusion?.reason ?? null));
  return to === null && reasons.size === 1 && !reasons.has(null);
}

/** Formats the promotion scores of the assigned instances. */
export function promotionLines(assignments: readonly Assignment[]): string[] {
  const rated = assignments.flatMap(({ to, promotion, role }) =>
    to === null || promotion === undefined
      ? []
      : [{ node: to, chosen: role === "Promoted", ...promotion }],
  );
  const rows = rated
    .toSorted((a, b) => b.score - a.score || Number(b.chosen) - Number(a.chosen))
    .map(({ node, chosen, score, terms }) => ({ node, chosen, text: sumText(score, terms) }));
  return rows.length === 0
    ? []
    : scoreTable("Promotion scores, best first; below 0 is never promoted:", rows);
}

function scoreTable(
  title: string,
  rows: readonly { readonly node: string; readonly chosen: boolean; readonly text: string }[],
): string[] {
  const width = Math.max(...rows.map(({ node }) => node.length));
  const lines = rows
    .slice(0, CANDIDATES_MAX)
    .map(({ node, chosen, text }) => `    ${chosen ? ">" : " "} ${node.padEnd(width)}  ${text}`);
  return [
    `  ${title}`,
    ...lines,
    ...(rows.length > lines.length ? [`      ... and ${rows.length - lines.length} more`] : []),
  ];
}

function candidateText({ score, terms, exclusion }: Candidate): string {
  if (exclusion === undefined) return sumText(score, terms);
  const why = exclusion.reason;
  if (terms.every((term) => term.score <= -INFINITY)) return `cannot be used: ${why}`;
  return terms.some(({ text }) => text === why)
    ? `${sumText(score, terms)}: cannot be used`
    : `${sumText(score, terms)}: cannot be used, ${why}`;
}

function sumText(score: number, terms: readonly ScoreTerm[]): string {
  const shown = terms.filter(
    (term, at) =>
      Math.abs(term.score) < INFINITY ||
      terms.findIndex(({ score: same, text }) => same === term.score && text === term.text) === at,
  );
  const sum = shown.map((term, at) => termText(term, at === 0)).join(" ");
  return `${scoreText(score)}${sum === "" ? "" : ` = ${sum}${restText(score, terms)}`}`;
}

function termText({ source, id, score, text }: ScoreTerm, first: boolean): string {
  const sign = score < 0 ? "- " : first ? "" : "+ ";
  const named = [id.includes(source) ? "" : source, id]
    .filter((part) => part !== "" && !text.includes(part))
    .join(" ");
  return `${sign}${scoreText(Math.abs(score))} (${named === "" ? text : `${named}: ${text}`})`;
}

/**
 * Formats the difference between the score and the sum of its listed contributions (`terms`), so
 * that the printed numbers add up. Returns "" if any value is infinite.
 */
function restText(score: number, terms: readonly ScoreTerm[]): string {
  if (Math.abs(score) >= INFINITY || terms.some((term) => Math.abs(term.score) >= INFINITY))
    return "";
  const rest = score - terms.reduce((sum, term) => sum + term.score, 0);
  return rest === 0 ? "" : ` ${rest < 0 ? "-" : "+"} ${Math.abs(rest)} (from colocated resources)`;
}
