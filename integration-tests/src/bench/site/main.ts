/**
 * `npm run bench -- site`: measures a storage site with many targets on five machines, with the
 * installed package and with Debian's Pacemaker. Needs root. Exits with 1 if a measurement failed;
 * a missed goal is only reported. Read next: plan.ts, then cluster-main.ts.
 */
import { reasonOf } from "@quorate/core";
import { oneOf, readToolOptions, whole } from "../../../../scripts/parse-dev-script-options.ts";
import { SIGNALS, launch, runProgram } from "../launcher.ts";
import { printReport, say } from "../output.ts";
import { commitsOf, installPackages, installedVersions } from "../packages.ts";
import {
  DEFAULT_ROWS,
  type Plan,
  ROWS,
  type Sample,
  type Selection,
  easedPlan,
  plansOf,
} from "./plan.ts";
import { goalLines, renderComparison, renderTable, sampleText } from "./table.ts";

const HELP = `npm run bench -- site [OPTIONS]

  --rows A,B     some of ${DEFAULT_ROWS.join(", ")}
                 (default: all these); also readiness, and dc for the DC's loss
  --targets N    the size that is compared with Pacemaker (default: 1000)
  --largest N    the size of the row growth (default: 4000)
  --runs N       how often each cluster is set up and measured (default: 1)
  --repeats N    how often each cluster repeats its readiness, failovers and
                 cold start, which saves setups and loads (default: 1)
  --one-core     confine all machines to one core after their setup
  --limit S      seconds after which a time counts as "more than" (default: 180);
                 a size above --targets gets proportionally more
  --no-peer      measure only Quorate
  --no-tenth     do not repeat the edits with a tenth of --targets
  --against REV  also measure the package of that commit, in turns with this one;
                 may be repeated

If Pacemaker does not start all targets within the limit, it gets less work,
which the table marks as "eased": it fails over with only the victim's targets
configured, and edits with all targets configured but the others not started.
`;
/** A tenth of this gives every node a target. */
const TARGETS_MIN = 50;

const values = readToolOptions({
  rows: { type: "string", default: DEFAULT_ROWS.join(",") },
  targets: { type: "string", default: "1000" },
  largest: { type: "string", default: "4000" },
  runs: { type: "string", default: "1" },
  repeats: { type: "string", default: "1" },
  "one-core": { type: "boolean", default: false },
  limit: { type: "string", default: "180" },
  "no-peer": { type: "boolean", default: false },
  "no-tenth": { type: "boolean", default: false },
  against: { type: "string", multiple: true },
  help: { type: "boolean", default: false },
});
if (values.help) {
  process.stdout.write(HELP);
  process.exit(0);
}
const selection: Selection = {
  rows: values.rows.split(",").map((row) => oneOf("--rows", row, ROWS)!),
  targets: whole("--targets", values.targets, TARGETS_MIN),
  largest: whole("--largest", values.largest, TARGETS_MIN),
  limitMs: 1_000 * whole("--limit", values.limit, 1),
  repeats: whole("--repeats", values.repeats, 1),
  isOnOneCore: values["one-core"],
  withPeer: !values["no-peer"],
  withTenth: !values["no-tenth"],
  commits: commitsOf(values.against),
};
const runs = whole("--runs", values.runs, 1);

const samples: Sample[] = [];
// A signal must end the whole run, and not just the current cluster
for (const signal of SIGNALS) process.once(signal, interrupt);
let isInterrupted = false;
await launch(["systemd"], measureAll);
const goals = goalLines(samples, selection).join("\n");
const comparison = selection.commits.map((commit) => renderComparison(samples, commit));
printReport(installedVersions(), renderTable(samples), ...comparison, goals);

async function measureAll(runDir: string): Promise<void> {
  const envOf = installPackages(runDir, selection.commits);
  const plans = Array.from({ length: runs }, (_, run) => plansOf(selection, run)).flat();
  for (const plan of plans) {
    Object.assign(process.env, envOf(plan.commit));
    const eased = easedPlan(plan, await measure(plan));
    if (eased !== null) await measure(eased);
  }
}

/** Runs one cluster. Its samples count even if it fails later. */
async function measure(plan: Plan): Promise<readonly Sample[]> {
  if (isInterrupted) return [];
  const first = samples.length;
  say(`${plan.commit ?? plan.system}, ${plan.targets} targets: setting up`);
  try {
    await runProgram<Sample>("site/cluster-main.ts", { plan: JSON.stringify(plan) }, (sample) => {
      samples.push(sample);
      say(sampleText(sample));
    });
  } catch (error) {
    say(`failed: ${reasonOf(error)}`);
    process.exitCode = 1;
  }
  return samples.slice(first);
}

function interrupt(): void {
  isInterrupted = true;
  process.exitCode = 1;
}
