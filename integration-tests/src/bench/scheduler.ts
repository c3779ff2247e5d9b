/**
 * `npm run bench -- scheduler [--cases 16x1000,64x1000:recover] [--repeat N]`: compares our
 * scheduler with Pacemaker's `crm_simulate` on the same large CIB files. The comparison uses CPU
 * time, which a busy machine distorts less than wall time. Our scheduler is measured in two ways:
 * - as `quorate simulate` with the same options, which includes parsing and Node's startup;
 * - as a policy-engine's scheduler thread, which already has the CIB in memory and reschedules
 *   after one new operation result.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readToolOptions, usage, whole } from "../../../scripts/parse-dev-script-options.ts";
import { LARGE_CIB_NOW_MS, SCENARIOS, type Scenario, largeCib } from "./large-cib.ts";
import { type Cost, measure } from "./measure-process.ts";
import { printReport, say } from "./output.ts";
import { median, ratioText, spreadText, table } from "./table.ts";

interface Case {
  readonly nodes: number;
  readonly resources: number;
  readonly scenario: Scenario;
}

interface Ours {
  readonly actions: number;
  readonly cpuMs: readonly number[];
}

const DEFAULT_CASES = "16x64,16x256,16x1000,64x1000,16x4000";
/** The number of in-memory rounds, and how many of them are discarded as JIT warm-up. */
const [ROUNDS, ROUNDS_WARM] = [50, 10];
const COMMAND = join(import.meta.dirname, "../../../services/quorate/dist/quorate.js");
/**
 * The Node flags from the `#!` line of `quorate`, so that the benchmark starts the command as users
 * do.
 */
const [, ...NODE_FLAGS] = readFileSync(COMMAND, "utf8")
  .split("\n", 1)[0]!
  .replace(/^.* node/, "node")
  .split(" ");
const TIMEOUT_MS = 200_000;

const values = readToolOptions({
  cases: { type: "string", default: DEFAULT_CASES },
  repeat: { type: "string", default: "3" },
});
const repeat = whole("--repeat", values.repeat, 1);
const cases = values.cases.split(",").map(readCase);
const dir = mkdtempSync(join(tmpdir(), "quorate-bench-"));
process.on("exit", () => rmSync(dir, { recursive: true, force: true }));
const rows = [
  ["case", "CIB MB", "crm_simulate", "MB", "ours", "MB", "ratio", "in memory, ms", "equal"],
];
for (const one of cases) rows.push(await runCase(one));
const intro = `CPU seconds, median of ${repeat} (range), and peak memory.
equal: as many actions in both graphs.`;
printReport(intro, table(rows));

function readCase(text: string): Case {
  const [, nodes, resources, scenario = "recover"] = /^(\d+)x(\d+)(?::(\w+))?$/.exec(text) ?? [];
  if (nodes === undefined || !SCENARIOS.some((known) => known === scenario))
    return usage(`--cases ${text}: expected NODESxRESOURCES[:${SCENARIOS.join("|")}]`);
  return { nodes: Number(nodes), resources: Number(resources), scenario: scenario as Scenario };
}

async function runCase(one: Case): Promise<string[]> {
  const title = `${one.nodes}x${one.resources}:${one.scenario}`;
  say(title);
  const file = join(dir, `${one.nodes}-${one.resources}-${one.scenario}.xml`);
  const graph = join(dir, "graph.xml"),
    options = ["-x", file, "-R", "-Q", "-G", graph];
  const text = largeCib(one);
  writeFileSync(file, text);
  const peer: Cost[] = [];
  const cold: Cost[] = [];
  let theirs: number | null = null;
  for (let round = 0; round < repeat; round++) {
    const run = await measure(["crm_simulate", ...options], {
      timeoutMs: TIMEOUT_MS,
      env: { CIB_shadow_dir: dir },
    });
    if (run !== null) {
      peer.push(run);
      theirs = readFileSync(graph, "utf8").split("<action_set>").length - 1;
    }
    const own = await measure([process.execPath, ...NODE_FLAGS, COMMAND, "simulate", ...options], {
      timeoutMs: TIMEOUT_MS,
      env: {},
    });
    if (own === null) throw new Error("quorate simulate failed");
    cold.push(own);
  }
  const memory = await measure(
    [
      process.execPath,
      join(import.meta.dirname, "decide-again.ts"),
      file,
      String(LARGE_CIB_NOW_MS),
      String(ROUNDS),
    ],
    { timeoutMs: TIMEOUT_MS, env: {} },
  );
  if (memory === null) throw new Error("the in-memory scheduler benchmark failed");
  const ours = JSON.parse(memory.stdout) as Ours;
  const equal = theirs === ours.actions ? `yes, ${theirs}` : `NO: ${theirs} and ${ours.actions}`;
  return [
    title,
    (text.length / 1e6).toFixed(1),
    ...[peer, cold].flatMap(cellsOf),
    ratioText(median(cold.map(({ cpuS }) => cpuS)), median(peer.map(({ cpuS }) => cpuS))),
    spreadText(ours.cpuMs.slice(ROUNDS_WARM), 0),
    theirs === null ? "crm_simulate is missing" : equal,
  ];
}

function cellsOf(runs: readonly Cost[]): readonly string[] {
  const times = runs.map(({ cpuS }) => cpuS);
  const megabytes = median(runs.map(({ peakKb }) => peakKb / 1_024));
  return [spreadText(times, 2), runs.length === 0 ? "-" : megabytes.toFixed(0)];
}
