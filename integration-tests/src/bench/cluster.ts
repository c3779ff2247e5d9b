/**
 * `npm run bench -- cluster [--rows crash,installed --runs 10 --colds 4 --json --peer DIR]`:
 * measures a cluster's resource use and speed. If DIR holds the scripts that create a Pacemaker
 * cluster, Pacemaker is measured too. Quorate and Pacemaker are measured alternately, because a
 * machine's speed varies over time. Needs root.
 */
import { availableParallelism, cpus } from "node:os";
import { findNatsServer } from "@quorate/fixtures/nats-server";
import { oneOf, readToolOptions, usage, whole } from "../../../scripts/parse-dev-script-options.ts";
import { bundlePrograms, installation } from "@quorate/fixtures/installation";
import { findResourceAgents } from "../testbed/resource-agents.ts";
import { ROW_NAMES, type RowName, type Value } from "./cluster-metric-definitions.ts";
import { SOURCES, type Turn } from "./cluster-measurements.ts";
import { linesOf, renderLines } from "./cluster-table.ts";
import { PEER_DIR, isPeerReady } from "./pacemaker-baseline-cluster.ts";

const TURNS = 2;

const values = readToolOptions({
  rows: { type: "string", default: ROW_NAMES.join(",") },
  runs: { type: "string", default: "10" },
  colds: { type: "string", default: "4" },
  json: { type: "boolean", default: false },
  peer: { type: "string", default: PEER_DIR },
  "no-peer": { type: "boolean", default: false },
});
const rows = new Set(values.rows.split(",").map(rowOf));
const runs = whole("--runs", values.runs, 1);
const colds = whole("--colds", values.colds, 1);
if (process.getuid?.() !== 0) usage("this benchmark needs root, because its nodes are namespaces");
const withPeer = !values["no-peer"];
const needsPeerScripts = SOURCES.some(
  (source) =>
    source.peer !== undefined &&
    source.bringsPeer !== true &&
    source.rows.some((row) => rows.has(row)),
);
const hasPeerScripts = withPeer && needsPeerScripts && isPeerReady(values.peer);
await Promise.all([
  findNatsServer(installation.cacheDir),
  findResourceAgents(installation.cacheDir),
]);

bundlePrograms();
const ours: Value[] = [];
const peer: Value[] = [];
for (let turn = 0; turn < TURNS; turn++) await measureAll(turn);
const machine = `${availableParallelism()} cores, ${cpus()[0]?.model.trim() ?? "unknown processor"}`;
const lines = linesOf(ours, peer);
process.stdout.write(
  values.json
    ? `${JSON.stringify({ machine, lines }, null, 2)}\n`
    : `\n${machine}. !: the goal is missed.\n\n${renderLines(lines)}\n`,
);

function rowOf(name: string): RowName {
  return oneOf("--rows", name, ROW_NAMES) ?? usage("--rows needs at least one row");
}

async function measureAll(number: number): Promise<void> {
  const part: Turn = { rows, runs: shareOf(runs, number), colds: shareOf(colds, number) };
  for (const source of SOURCES) {
    const wanted = source.rows.filter((row) => rows.has(row));
    if (wanted.length === 0 || (source.isOnce === true && number > 0)) continue;
    const say = (who: string): void => {
      const round = `${number + 1} of ${TURNS}`;
      process.stderr.write(`${round}, ${who}: ${wanted.join(", ")}\n`);
    };
    say("quorate");
    ours.push(...(await source.ours(part)));
    if (!withPeer || source.peer === undefined) continue;
    if (!hasPeerScripts && source.bringsPeer !== true) continue;
    say("pacemaker");
    peer.push(...(await source.peer(part, values.peer)));
  }
}

function shareOf(count: number, turn: number): number {
  return Math.floor((count + TURNS - 1 - turn) / TURNS);
}
