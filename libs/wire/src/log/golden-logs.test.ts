/**
 * Replaying a log that an earlier release wrote must give the state that the release itself
 * reached. If this test fails, put your change behind a feature level. scripts/golden-logs/main.mjs
 * recorded the logs.
 */
import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import { parseCib } from "@quorate/cib";
import { applyCommand, createReplica, stateOf } from "@quorate/replica";
import { expect, test } from "vitest";
import { plainState } from "../../../../scripts/golden-logs/plain-state.mjs";
import { decodeCommand } from "../index.ts";

function logsOf(version: string) {
  const file = new URL(`../../../replica/testdata/golden-${version}.json.gz`, import.meta.url);
  return JSON.parse(gunzipSync(readFileSync(file)).toString());
}

function replicaAfter({ nodes, emptyCib, entries }) {
  const replica = createReplica(nodes, parseCib(emptyCib).value.cib);
  for (const [index, hex] of entries)
    applyCommand(replica, index, decodeCommand(Buffer.from(hex, "hex")));
  return replica;
}

/** No earlier release has the readings of plugs, or database runs. */
function earlierState(replica) {
  const { plugs, ...state } = plainState(replica);
  expect(plugs).toEqual({});
  if (state.run === null) return state;
  const { work, ...run } = state.run;
  expect(work).toBeNull();
  // The digests of replicas cover the snapshot's state, which must not differ by version
  expect(stateOf(replica).run).toStrictEqual(run);
  return { ...state, run };
}

function replay(log) {
  const replica = replicaAfter(log);
  // Below feature level 8, the holder ledger is not part of the replicated state
  expect(stateOf(replica)).not.toHaveProperty("ledger");
  const { stagedPatches, deletions, ledger: _local, ...state } = earlierState(replica);
  expect(stagedPatches).toEqual({});
  expect(deletions).toEqual([]);
  return state;
}

function replayWithoutDrills(log) {
  const { drills, ...state } = replay(log);
  expect(drills).toEqual({ current: null, fencings: [], starts: [], quarantine: [] });
  return state;
}

test.each(logsOf("0.8.0"))("a log of 0.8.0 replays to exactly its state: $profile", (log) => {
  expect(earlierState(replicaAfter(log))).toEqual(log.state);
});

test.each(logsOf("0.7.0"))("a log of 0.7.0 replays to exactly its state: $profile", (log) => {
  expect(earlierState(replicaAfter(log))).toEqual(log.state);
});

test.each(logsOf("0.6.0"))("a log of 0.6.0 replays to exactly its state: $profile", (log) => {
  expect({ ...replay(log), stagedPatches: {} }).toEqual(log.state);
});

test.each(logsOf("0.5.0"))("a log of 0.5.0 replays to exactly its state: $profile", (log) => {
  expect(replay(log)).toEqual(log.state);
});

test.each(logsOf("0.4.0"))("a log of 0.4.0 replays to exactly its state: $profile", (log) => {
  expect(replayWithoutDrills(log)).toEqual({ ...log.state, run: null });
});

test.each(logsOf("0.3.0"))("a log of 0.3.0 replays to exactly its state: $profile", (log) => {
  expect(replayWithoutDrills(log)).toEqual({ ...log.state, cibHistory: [], run: null });
});

// Releases up to 0.3.0 added fields to the state without a new feature level, so extra fields
// are allowed
test.each(logsOf("0.2.0"))("a log of 0.2.0 replays to all of its state: $profile", (log) => {
  expect(replayWithoutDrills(log)).toMatchObject(log.state);
});

test.each(logsOf("0.1.0"))("a log of 0.1.0 replays to all of its state: $profile", (log) => {
  const state = replayWithoutDrills(log);
  // Since 0.2.0, each entry of `fencedBootIds` has the node name after the boot id, so strip the
  // name
  const fencedBootIds = state.fencedBootIds.map((entry) => entry.split(" ")[0]);
  expect({ ...state, fencedBootIds }).toMatchObject(log.state);
});
