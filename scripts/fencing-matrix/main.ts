/**
 * `npm run bench -- fencing [AGENT …]`: measures each action of these fence agents under each
 * fault condition, several in parallel, and writes the table in scripts/fencing-matrix/outcomes.md.
 * Without arguments it measures all agents, which takes 15 minutes.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CONDITIONS } from "./device-fault-cases.ts";
import { OWN_AGENTS } from "./builtin-devices.ts";
import { findThirdPartyPrograms } from "./third-party-devices.ts";
import { AGENTS, type Agent, measure } from "./measure.ts";
import { SLOW_BMCS, measureSlowReboot } from "./slow-bmcs.ts";
import {
  ACTIONS,
  type Measurement,
  PAGE,
  readOutcome,
  withMeasurements,
  withSlowReboots,
} from "./update-docs-table.ts";

/**
 * The number of parallel measurements, for built-in (`own`) and third-party (`field`) agents.
 * Measurements mostly wait, so many can run at once. Third-party agents get a lower limit, because
 * they start a process per request.
 */
const SIDE_BY_SIDE = { own: 24, field: 10 };

const file = join(import.meta.dirname, "..", "..", PAGE);
const page = readFileSync(file, "utf8");
const wanted = process.argv.slice(2);
const unknown = wanted.filter((name) => !AGENTS.some((agent) => agent === name));
if (unknown.length > 0)
  fail(`unknown agent ${unknown.join(", ")}; choose from ${AGENTS.join(", ")}`);
const isWanted = (agent: Agent): boolean => wanted.length === 0 || wanted.includes(agent);
const own = OWN_AGENTS.filter(isWanted);
const field = AGENTS.filter((agent) => isWanted(agent) && !own.some((one) => one === agent));
if (field.length > 0 && (await findThirdPartyPrograms()) === null) {
  fail("without these programs only our own adapters can be measured");
}
const results = [
  ...(await measureAll(own, SIDE_BY_SIDE.own)),
  ...(await measureAll(field, SIDE_BY_SIDE.field)),
];
const kept = cellsOf(AGENTS.filter((agent) => !isWanted(agent))).flatMap((cell) => {
  const outcome = readOutcome(page, cell);
  return outcome === null ? [] : [{ ...cell, outcome }];
});
if (results.includes(null)) fail("some cells could not be measured: the table stays as it was");
const measured = results.filter((one) => one !== null);
let text = withMeasurements(page, [...measured, ...kept]);
if (isWanted("redfish")) {
  const reboots = SLOW_BMCS.map(async (bmc) => Object.assign(await measureSlowReboot(bmc), bmc));
  text = withSlowReboots(text, await Promise.all(reboots));
}
writeFileSync(file, text);
process.exit(0);

type Cell = Omit<Measurement, "outcome">;

function cellsOf(agents: readonly Agent[]): readonly Cell[] {
  return agents.flatMap((agent) =>
    ACTIONS.flatMap((action) => CONDITIONS.map((condition) => ({ agent, action, condition }))),
  );
}

/**
 * Measures all table cells of these agents. Returns null for each cell that could not be measured.
 */
async function measureAll(
  agents: readonly Agent[],
  sideBySide: number,
): Promise<readonly (Measurement | null)[]> {
  const cells = cellsOf(agents);
  const rest = cells[Symbol.iterator]();
  const all: (Measurement | null)[] = [];
  const measureRest = async (): Promise<void> => {
    for (const cell of rest) {
      const { agent, action, condition } = cell;
      const startedMs = performance.now();
      const outcome = await measure(agent, cell).catch((error: unknown) => {
        process.stderr.write(`${agent}: ${String(error)}\n`);
        return null;
      });
      all.push(outcome === null ? null : { ...cell, outcome });
      const seconds = ((performance.now() - startedMs) / 1000).toFixed(0);
      const what = `${agent} ${action}, ${condition}: ${outcome ?? "not measured"}`;
      process.stdout.write(`${all.length}/${cells.length} ${what}, ${seconds} s\n`);
    }
  };
  await Promise.all(Array.from({ length: sideBySide }, measureRest));
  return all;
}

function fail(why: string): never {
  process.stderr.write(`fencing-matrix: ${why}\n`);
  process.exit(1);
}
