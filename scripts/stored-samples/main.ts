/**
 * `node --conditions=@quorate/source scripts/stored-samples/main.ts NAME...`: records the stored
 * samples in libs/fixtures/testdata/samples. NAME is a release in scripts/old-release.mjs, or one
 * of the special samples below. Needs the git history.
 */
import { statSync } from "node:fs";
import { relative } from "node:path";
import { selectReleases } from "../old-release.mjs";
import { type SamplePlan, recordSample } from "./record-sample.ts";

const THREE = ["node1", "node2", "node3"];

const PLANS = new Map<string, SamplePlan>([
  ...selectReleases([]).map(({ version }, index): [string, SamplePlan] => [
    version,
    { version, nodes: THREE, network: `127.77.${index + 1}` },
  ]),
  // Level 9, with a snapshot and entries of level 5, and an archive that nats-server 2.9 began
  [
    "0.8.0-from-0.4.0",
    { version: "0.8.0", upgradedFrom: "0.4.0", nodes: THREE, network: "127.78.1" },
  ],
  // One node is lost, and the other is the only voter
  ["0.7.0-two-nodes", { version: "0.7.0", nodes: ["node1", "node2"], network: "127.78.2" }],
]);

const names = process.argv.slice(2);
if (names.length === 0 || names.some((name) => !PLANS.has(name))) {
  process.stderr.write(`Name the samples to record: ${[...PLANS.keys()].join(", ")}\n`);
  process.exit(64);
}
// The default action would skip the exit handler that kills the cluster
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => process.exit(1));
// The old commands run in this process, and store its host name
await import("@quorate/fixtures/samples/recording-preload");
for (const name of names) {
  const file = await recordSample(name, PLANS.get(name)!);
  process.stdout.write(`${relative(process.cwd(), file)}: ${statSync(file).size} bytes\n`);
}
