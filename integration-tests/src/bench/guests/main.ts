/**
 * `npm run bench -- guests`: measures the outage of a virtual machine under Quorate, and under
 * Pacemaker with Debian's agent. Needs root. A missed goal is only reported. Read next: trials.ts.
 */
import { join } from "node:path";
import { DEBIAN_12 } from "@quorate/fixtures/debian-release";
import { listOf, readToolOptions, whole } from "../../../../scripts/parse-dev-script-options.ts";
import { makeImages } from "../../systemd/machines/images.ts";
import { startPrivateProcess } from "../../testbed/private-process.ts";
import { launch } from "../launcher.ts";
import { printReport, say } from "../output.ts";
import { median, ratioText, seconds, spreadText, table } from "../table.ts";
import { SYSTEMS, type System } from "./managers.ts";
import type { Trial, Trials } from "./trials.ts";

const HELP = `npm run bench -- guests [OPTIONS]

  --cases LIST  kill,power-cut
  --runs N      the trials of each case (3)
`;
const PROGRAM = join(import.meta.dirname, "trials.ts");
const CASES = [
  ["kill", "QEMU is killed"],
  ["power-cut", "its host loses power"],
] as const;
const GOAL_RATIO = 0.25;

const options = readToolOptions({
  cases: { type: "string", default: "kill,power-cut" },
  runs: { type: "string", default: "3" },
  help: { type: "boolean", default: false },
});
if (options.help) {
  process.stdout.write(HELP);
  process.exit(0);
}
const runs = whole("--runs", options.runs, 1);
const faults = listOf(
  "--cases",
  options.cases,
  CASES.map(([fault]) => fault),
);
const cases = CASES.filter(([fault]) => faults.includes(fault));
const samples: { system: System; fault: Trial["fault"]; outageMs: number }[] = [];

await launch(["systemd"], async (runDir) => {
  process.env["QUORATE_TEST_DEBIAN"] = DEBIAN_12.version;
  say("building and installing the package");
  makeImages({
    dir: join(runDir, "images"),
    withNpmPackage: true,
    withHypervisor: true,
    withServers: false,
    withPacemaker: false,
    withAnsible: false,
    withDebianPackage: false,
    withFaketime: false,
  });
  say("starting the clusters");
  await runTrials();
});
printReport(
  table([["outage in s", ...SYSTEMS, "ratio", `goal ${GOAL_RATIO}`], ...cases.map(rowOf)]),
);

/** The clusters recover together, but are measured in turn, because they share the CPU. */
async function runTrials(): Promise<void> {
  const clusters = SYSTEMS.map((system) => ({
    system,
    ...startPrivateProcess<Trials>(PROGRAM, { system }),
  }));
  try {
    for (const [fault] of cases) {
      for (let run = 0; run < runs; run += 1) {
        await Promise.all(clusters.map(({ call }) => call("prepare")));
        for (const { system, call } of clusters) {
          // The runs divide the interval evenly, so that a few of them give its true median
          const outageMs = await call("measure", { fault, phase: (run + 0.5) / runs });
          samples.push({ system, fault, outageMs });
          say(`${system}, ${fault}: ${seconds(outageMs)} s`);
        }
      }
    }
  } finally {
    await Promise.all(clusters.map(({ close }) => close()));
  }
}

function rowOf([fault, label]: (typeof CASES)[number]): readonly string[] {
  const [theirs = [], ours = []] = SYSTEMS.map((system) =>
    samples
      .filter((one) => one.system === system && one.fault === fault)
      .map(({ outageMs }) => outageMs / 1_000),
  );
  const goal = median(ours) <= GOAL_RATIO * median(theirs) ? "met" : "missed";
  return [
    label,
    spreadText(theirs, 2),
    spreadText(ours, 2),
    ratioText(median(ours), median(theirs)),
    goal,
  ];
}
