/**
 * Reads and writes the table in scripts/fencing-matrix/outcomes.md. Actions with the same outcomes
 * share a row.
 */
import type { FenceAction } from "@quorate/fencing-gateway";
import { CONDITIONS, type Setting } from "./device-fault-cases.ts";
import { AGENTS, type Agent, OUTCOMES, type Outcome } from "./measure.ts";
import type { SlowBmc, SlowReboot } from "./slow-bmcs.ts";

export const PAGE = "scripts/fencing-matrix/outcomes.md";
export const ACTIONS: readonly FenceAction[] = ["off", "reboot", "on", "status", "list", "monitor"];
const BEGIN = "<!-- measured by npm run bench -- fencing -->\n";

export interface Measurement extends Setting {
  readonly agent: Agent;
  readonly outcome: Outcome;
}

export function withMeasurements(page: string, all: readonly Measurement[]): string {
  return `${page.slice(0, page.indexOf(BEGIN))}${BEGIN}${tableOf(all)}`;
}

export function withSlowReboots(page: string, all: readonly (SlowBmc & SlowReboot)[]): string {
  const rows = all.map(({ name, reply: { outcome }, isOnAgain }) => {
    const off = outcome === "succeeded" ? "done" : outcome;
    return `| ${name} | ${off} | ${isOnAgain ? "yes" : "no"} |\n`;
  });
  return page.replace(/^(\| the BMC .*\n.*\n)(?:\|.*\n)*/m, `$1${rows.join("")}`);
}

function tableOf(all: readonly Measurement[]): string {
  const head = ["`type`", "action", ...CONDITIONS];
  const rows = AGENTS.flatMap((agent) => {
    const alike = new Map<string, FenceAction[]>();
    for (const action of ACTIONS) {
      const cells = CONDITIONS.map((condition) => outcomeOf(all, { agent, action, condition }));
      const outcomes = cells.join(" | ");
      alike.set(outcomes, [...(alike.get(outcomes) ?? []), action]);
    }
    return [...alike].map(
      ([outcomes, actions]) => `\`${agent}\` | ${actions.join(", ")} | ${outcomes}`,
    );
  });
  const lines = [head.join(" | "), head.map(() => "---").join(" | "), ...rows];
  return `\n${lines.map((line) => `| ${line} |\n`).join("")}`;
}

function outcomeOf(
  all: readonly Measurement[],
  { agent, action, condition }: Setting & { readonly agent: Agent },
): Outcome {
  const found = all.find(
    (one) => one.agent === agent && one.action === action && one.condition === condition,
  );
  if (found === undefined) throw new Error(`${agent}, ${action}, ${condition} was not measured`);
  return found.outcome;
}

/**
 * Returns the outcome that scripts/fencing-matrix/outcomes.md lists for a table cell, or null if it
 * lists none.
 */
export function readOutcome(
  page: string,
  { agent, action, condition }: Setting & { readonly agent: Agent },
): Outcome | null {
  const rows = page
    .slice(page.indexOf(BEGIN))
    .split("\n")
    .map((line) => line.split("|").map((cell) => cell.trim()));
  const row = rows.find(([, type, actions]) => {
    return type === `\`${agent}\`` && actions?.split(", ").includes(action) === true;
  });
  const listed = row?.[3 + CONDITIONS.indexOf(condition)];
  return OUTCOMES.find((outcome) => outcome === listed) ?? null;
}
