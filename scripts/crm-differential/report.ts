/**
 * `npm run compare -- crm [--seed N] [--verbose]` runs the recorded lines through `quorate crm`,
 * and prints those whose result is not that of the real tools. `--verbose` also prints the
 * deliberate differences.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { oneOf, readToolOptions } from "../parse-dev-script-options.ts";
import { readCases } from "../pcs-differential/cases.ts";
import { RECORDING } from "./cases.ts";
import { ourOutcome, verdictOf } from "./compare.ts";

const options = readToolOptions({ seed: { type: "string" }, verbose: { type: "boolean" } });
const cases = readCases(RECORDING);
const seed = oneOf("--seed", options.seed, [...new Set(cases.map(({ batch }) => batch))]);
const print = (line: string): void => void process.stdout.write(`${line}\n`);
const directory = mkdtempSync(join(tmpdir(), "quorate-crm-"));
try {
  const counts = new Map([
    ["lines", 0],
    ["same", 0],
    ["different", 0],
  ]);
  for (const real of cases.filter(({ batch }) => (seed ?? batch) === batch)) {
    const ours = await ourOutcome(real, directory);
    const verdict = verdictOf(real, ours, cases);
    for (const name of ["lines", verdict]) counts.set(name, (counts.get(name) ?? 0) + 1);
    if (verdict === "same" || (verdict !== "different" && options.verbose !== true)) continue;
    print(`${verdict}: [${real.batch}] ${real.text}`);
    print(`  exit ${ours.exit}, real ${real.exit}: ${ours.said.trim()}`);
    for (const item of real.change) if (!ours.change.includes(item)) print(`  real    ${item}`);
    for (const item of ours.change) if (!real.change.includes(item)) print(`  quorate ${item}`);
  }
  print([...counts].map(([name, count]) => `${count} ${name}`).join(", "));
  process.exitCode = Number(counts.get("different") !== 0);
} finally {
  rmSync(directory, { recursive: true });
}
