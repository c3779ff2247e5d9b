/**
 * `npm run compare -- pcs [--batch NAME] [--quick]` runs the recorded lines through `quorate pcs`,
 * and prints those whose result is not that of pcs. `--quick` runs only the interpreter.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { oneOf, readToolOptions } from "../parse-dev-script-options.ts";
import { readCases } from "./cases.ts";
import { judgeWith, runnersIn } from "./compare.ts";

const options = readToolOptions({ batch: { type: "string" }, quick: { type: "boolean" } });
const cases = readCases();
const batch = oneOf(
  "--batch",
  options.batch,
  cases.map((one) => one.batch),
);
const print = (line: string): void => void process.stdout.write(`${line}\n`);
const directory = mkdtempSync(join(tmpdir(), "quorate-pcs-"));
try {
  const [runners, judge] = [runnersIn(directory), judgeWith(cases)];
  const counts = { lines: 0, "accepted by pcs": 0, same: 0, older: 0, refused: 0, different: 0 };
  for (const real of cases.filter((one) => (batch ?? one.batch) === one.batch)) {
    const ours = await (options.quick === true ? runners.interpreter(real) : runners.command(real));
    const verdict = judge(real, ours);
    counts.lines += 1;
    counts["accepted by pcs"] += Number(real.exit === 0);
    counts[verdict] += 1;
    if (verdict === "same" || verdict === "older") continue;
    print(`${verdict}: ${real.text}\n  exit ${ours.exit}, pcs ${real.exit}: ${ours.said.trim()}`);
    if (verdict === "refused") continue;
    for (const item of real.change) if (!ours.change.includes(item)) print(`  pcs     ${item}`);
    for (const item of ours.change) if (!real.change.includes(item)) print(`  quorate ${item}`);
  }
  print(
    Object.entries(counts)
      .map(([name, count]) => `${count} ${name}`)
      .join(", "),
  );
  process.exitCode = Number(counts.different > 0);
} finally {
  rmSync(directory, { recursive: true });
}
