/**
 * How far the clocks are apart. The cluster itself does not depend on them; people, rules with
 * dates and credentials do. Half the way of question and answer is left out of what is told.
 */
import type { PreflightInput } from "./report.ts";
import type { PreflightRow } from "./row.ts";

/** From here on nobody can tell from the logs of two nodes what came first. */
const LOGS_MS = 1_000;
/** Tokens are short-lived, and some are refused from here on. */
const TOKENS_MS = 60_000;
/** Certificates begin a day before they are made. */
const CERTIFICATES_MS = 86_400_000;

const REMEDY = "let all nodes keep the time: apt install chrony, then chronyc makestep";

export function judgeClocks({ nodes, newcomer }: PreflightInput): readonly PreflightRow[] {
  const known = nodes.flatMap(({ node, clock }) => (clock === null ? [] : [{ node, ...clock }]));
  const members = known.filter(({ node }) => node !== newcomer);
  // The one in the middle: a single clock that is wrong does not make the others so
  const sorted = members.toSorted((a, b) => a.aheadMs - b.aheadMs);
  const middle = sorted[Math.floor((sorted.length - 1) / 2)];
  if (middle === undefined) return [];
  return known.flatMap(({ node, aheadMs, uncertaintyMs }) => {
    const difference = aheadMs - middle.aheadMs;
    const certain = Math.abs(difference) - uncertaintyMs - middle.uncertaintyMs;
    if (certain < LOGS_MS) return [];
    const way = difference > 0 ? "ahead of" : "behind";
    const text = `its clock is ${spanText(certain)} ${way} that of ${middle.node}: ${effect(certain)}`;
    const level = certain < TOKENS_MS ? "warning" : "error";
    return [{ check: "clocks", node, level, text, remedy: REMEDY } as const];
  });
}

/** Null: only one clock was read. */
export function clocksText({ nodes }: PreflightInput): string | null {
  const clocks = nodes.flatMap(({ clock }) => clock ?? []);
  if (clocks.length < 2) return null;
  const ends = clocks.flatMap(({ aheadMs, uncertaintyMs: half }) => [
    aheadMs - half,
    aheadMs + half,
  ]);
  return `less than ${Math.ceil(Math.max(...ends) - Math.min(...ends)) || 1} ms apart`;
}

function effect(ms: number): string {
  if (ms >= CERTIFICATES_MS) return "certificates and tokens of the others may be refused";
  if (ms >= TOKENS_MS) return "tokens of the others may be refused, and logs do not fit together";
  return "logs and events do not fit together";
}

/** What is certain is told, rounded down. */
export function spanText(ms: number): string {
  const seconds = ms / 1_000;
  if (seconds < 10) return `${Math.floor(seconds * 10) / 10} s`;
  if (seconds < 120) return `${Math.floor(seconds)} s`;
  if (seconds < 7_200) return `${Math.floor(seconds / 60)} minutes`;
  if (seconds < 172_800) return `${Math.floor(seconds / 3_600)} hours`;
  return `${Math.floor(seconds / 86_400)} days`;
}
