/**
 * Compares the predictions of `quorate readiness --lose` with what happens in random layouts.
 *
 * `npm run sim:layouts -- [--layouts N] [--start S] [--sabotage NAME] [--verbose]`
 * Exits with 0 if every prediction comes true, and otherwise with 1.
 */
import { SABOTAGES, runLayout } from "@quorate/sim";
import { oneOf, readToolOptions, whole } from "../../scripts/parse-dev-script-options.ts";

const values = readToolOptions({
  layouts: { type: "string", default: "100" },
  start: { type: "string", default: "1" },
  sabotage: { type: "string" },
  verbose: { type: "boolean", default: false },
});
const start = whole("--start", values.start, 0);
const count = whole("--layouts", values.layouts, 1);
const sabotage = oneOf("--sabotage", values.sabotage, Object.keys(SABOTAGES)) ?? undefined;
const startedMs = performance.now();
const verdicts = { yes: 0, no: 0, unknown: 0 };
const obstacles = new Map<string, number>();
let slowestMs = 0;
let failed = 0;

for (let seed = start; seed < start + count; seed += 1) {
  const { layout, prediction, outageMs, violation, notes } = runLayout(seed, sabotage);
  slowestMs = Math.max(slowestMs, outageMs ?? 0);
  if (prediction !== null) verdicts[prediction.verdict] += 1;
  const kind = prediction?.obstacles[0]?.kind;
  if (kind !== undefined) obstacles.set(kind, (obstacles.get(kind) ?? 0) + 1);
  if (values.verbose) print(...notes, JSON.stringify(layout), JSON.stringify(prediction));
  if (violation === null) continue;
  failed += 1;
  print(`layout ${seed}, loss of ${layout.lose.join(", ")}: ${violation}`);
}
const kinds = [...obstacles].map(([kind, times]) => `${kind} ${times}`).join(", ");
const seconds = ((performance.now() - startedMs) / 1_000).toFixed(1);
print(
  `works ${verdicts.yes}, fails ${verdicts.no} (${kinds}), unknown ${verdicts.unknown}`,
  `the slowest recovery took ${slowestMs / 1_000} s`,
  `${count} of ${count} trials, ${failed} with a violation, ${seconds} s`,
);
process.exitCode = failed === 0 ? 0 : 1;

function print(...lines: readonly string[]): void {
  process.stdout.write(`${lines.join("\n")}\n`);
}
