/** Lets the inputs that have waited together share one write to the disk and one report. */
import type { ExecutorEffect } from "./effect.ts";

/**
 * Takes the effects of each input. A claim begins a new group, because it must not reach the disk
 * before the effects of the previous authority are performed.
 */
export function groupEffects(
  steps: readonly (readonly ExecutorEffect[])[],
): readonly ExecutorEffect[] {
  const groups: ExecutorEffect[][] = [[]];
  for (const effects of steps) {
    if (effects.some((one) => one.kind === "reply" && one.reply.kind === "claimed"))
      groups.push([]);
    groups.at(-1)!.push(...effects);
  }
  return groups.flatMap(merged);
}

/**
 * Moves all writes to the front, as one. Every other effect then still follows the writes that it
 * depends on, and a crash in between only loses messages, or runs that are on record. A report
 * begins with the oldest unacknowledged result, so the last one is sent in place of the first.
 */
function merged(effects: readonly ExecutorEffect[]): readonly ExecutorEffect[] {
  const records = effects.flatMap((one) => (one.kind === "persist" ? one.records : []));
  const reports = effects.filter(({ kind }) => kind === "report");
  const rest = effects.flatMap((one) => {
    if (one === reports[0]) return reports.slice(-1);
    return one.kind === "persist" || one.kind === "report" ? [] : one;
  });
  return records.length === 0 ? rest : [{ kind: "persist", records }, ...rest];
}
