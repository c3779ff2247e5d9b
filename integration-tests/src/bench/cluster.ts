/**
 * `npm run bench -- cluster [--rows crash,installed --runs 10 --colds 4 --json --no-peer]`:
 * measures a cluster's resource use and speed. Quorate and Pacemaker are measured alternately,
 * because a machine's speed varies over time. Needs root.
 */
import { oneOf, readToolOptions, usage, whole } from "../../../scripts/parse-dev-script-options.ts";
import { ROW_NAMES, type RowName, type Value } from "./cluster-metric-definitions.ts";
import { SOURCES, type Turn } from "./cluster-measurements.ts";
import { linesOf, renderLines } from "./cluster-table.ts";
import { launch } from "./launcher.ts";
import { HARDWARE, jsonText, printReport, say } from "./output.ts";
import { installPackages, installedVersions } from "./packages.ts";

const TURNS = 2;
/** The rows in which only Pacemaker runs on systemd machines. */
const PEER_ROWS: readonly RowName[] = ["crash", "cold", "change", "dummies"];

const values = readToolOptions({
  rows: { type: "string", default: ROW_NAMES.join(",") },
  runs: { type: "string", default: "10" },
  colds: { type: "string", default: "4" },
  json: { type: "boolean", default: false },
  peer: { type: "string" },
  "no-peer": { type: "boolean", default: false },
});
const rows = new Set(values.rows.split(",").map(rowOf));
const runs = whole("--runs", values.runs, 1);
const colds = whole("--colds", values.colds, 1);
if (values.peer !== undefined) say("--peer has no effect: Pacemaker comes from Debian.");
const withPeer = !values["no-peer"];
const needsImages = rows.has("installed") || (withPeer && PEER_ROWS.some((row) => rows.has(row)));

const ours: Value[] = [];
const peer: Value[] = [];
await launch(needsImages ? ["namespace", "systemd"] : ["namespace"], async (runDir) => {
  if (needsImages) installPackages(runDir, []);
  for (let turn = 0; turn < TURNS; turn++) await measureAll(turn);
});
const [versions, lines] = [installedVersions(), linesOf(ours, peer)];
if (values.json) process.stdout.write(jsonText({ machine: HARDWARE, versions, lines }));
else printReport(versions, renderLines(lines), "!: the goal is missed.");

function rowOf(name: string): RowName {
  return oneOf("--rows", name, ROW_NAMES) ?? usage("--rows needs at least one row");
}

async function measureAll(number: number): Promise<void> {
  const part: Turn = { rows, runs: shareOf(runs, number), colds: shareOf(colds, number) };
  for (const source of SOURCES) {
    const wanted = source.rows.filter((row) => rows.has(row));
    if (wanted.length === 0 || (source.isOnce === true && number > 0)) continue;
    const title = `${number + 1} of ${TURNS}: ${wanted.join(", ")}`;
    say(`quorate, ${title}`);
    ours.push(...(await source.ours(part)));
    if (!withPeer || source.peer === undefined) continue;
    say(`pacemaker, ${title}`);
    peer.push(...(await source.peer(part)));
  }
}

function shareOf(count: number, turn: number): number {
  return Math.floor((count + TURNS - 1 - turn) / TURNS);
}
