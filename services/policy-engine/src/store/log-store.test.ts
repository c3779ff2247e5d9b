import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { PersistEffect } from "@quorate/policy-engine";
import type { Entry, Snapshot } from "@quorate/raft";
import { type Store, openStore, storeFileIdentity } from "@quorate/runtime";
import { afterEach, beforeEach, expect, test } from "vitest";
import { type OpenLogStore, createLogStore } from "./log-store.ts";

const NOTHING: Omit<PersistEffect, "kind"> = {
  hardState: null,
  install: null,
  append: [],
  forget: null,
  identity: null,
  promises: { made: 1, heard: {} },
};

let dir: string;
let store: Store;
let log: OpenLogStore;
beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), "quorate-log-"));
  await open();
});
afterEach(async () => {
  await store.close();
  rmSync(dir, { recursive: true, force: true });
});

async function open(): Promise<Awaited<ReturnType<OpenLogStore["load"]>>> {
  store = openStore(dir);
  log = createLogStore(store, () => storeFileIdentity(dir));
  return log.load();
}

async function reopen(): ReturnType<typeof open> {
  await log.close();
  await store.close();
  return open();
}

function entries(from: number, to: number, term = 1): Entry[] {
  return Array.from({ length: to - from + 1 }, (_, at) => ({
    index: from + at,
    term,
    data: Uint8Array.of(from + at),
  }));
}

/** By default, the snapshot is large enough to be stored in several parts. */
function snapshotOf(index: number, bytes = 600_000): Snapshot {
  return { index, term: 1, data: new Uint8Array(bytes).fill(index) };
}

async function seen(): Promise<string> {
  const { entries: stored, snapshot } = await reopen();
  const indexes = stored.map(({ index, term }) => `${index}/${term}`).join(" ");
  return `${snapshot === undefined ? "none" : `${snapshot.index} of ${snapshot.data.length} x ${snapshot.data[599] ?? ""}`}: ${indexes}`;
}

test("restores a snapshot with the entries after it, and continues the log", async () => {
  await log.save({ ...NOTHING, append: entries(1, 6) });
  expect(await log.keep(snapshotOf(4))).toBe(true);
  await log.save({ ...NOTHING, forget: 3 });
  expect(await seen()).toBe("4 of 600000 x 4: 3/1 4/1 5/1 6/1");
  await log.save({ ...NOTHING, append: entries(6, 7, 2), forget: 4 });
  expect(await log.keep(snapshotOf(6, 300_000))).toBe(true);
  expect(await seen()).toBe("6 of 300000 x 6: 4/1 5/1 6/2 7/2");
  expect([...store.range("raft/snapshot/")].map(([key]) => key.slice(-23))).toEqual([
    "0000000000000006/000000",
    "0000000000000006/000001",
  ]);
});

test("a leader's snapshot replaces the log and an older snapshot", async () => {
  await log.save({ ...NOTHING, append: entries(1, 6) });
  await log.keep(snapshotOf(4));
  await log.save({ ...NOTHING, install: snapshotOf(20), append: entries(21, 22, 3) });
  expect(await seen()).toBe("20 of 600000 x 20: 21/3 22/3");
  expect([...store.range("raft/")].filter(([key]) => /\/0{15}[1-6]/.test(key))).toEqual([]);
});

test("discards a snapshot if the leader's snapshot arrives while it is being written", async () => {
  await log.save({ ...NOTHING, append: entries(1, 6) });
  const kept = log.keep(snapshotOf(6));
  await log.save({ ...NOTHING, install: snapshotOf(20) });
  expect(await kept).toBe(false);
  expect(await log.keep(snapshotOf(6))).toBe(false);
  expect(await seen()).toBe("20 of 600000 x 20: ");
});

test.each([4, 6])("a repair at entry %i outlasts a diverged snapshot in progress", async (at) => {
  await log.save({ ...NOTHING, append: entries(1, 7) });
  const kept = log.keep({ ...snapshotOf(99), index: 6 });
  await log.save({ ...NOTHING, install: snapshotOf(at), append: entries(at + 1, 7) });
  const isStored = await kept;
  const { snapshot } = await reopen();
  expect([isStored, snapshot?.index, [...new Set(snapshot?.data)]]).toEqual([false, at, [at]]);
});

test("removes a partly written snapshot at the next start", async () => {
  await log.save({ ...NOTHING, append: entries(1, 6) });
  await log.keep(snapshotOf(4));
  const kept = log.keep(snapshotOf(6));
  expect(await seen()).toBe("4 of 600000 x 4: 1/1 2/1 3/1 4/1 5/1 6/1");
  expect(await kept).toBe(false);
  expect([...store.range("raft/snapshot/")]).toHaveLength(3);
});

test.each([
  {
    name: "a part of the snapshot",
    key: "raft/snapshot/0000000000000004/000001",
    want: "is missing part 2 of 3",
  },
  {
    name: "an entry after the snapshot",
    key: "raft/log/0000000000000005",
    want: "is missing entry 5",
  },
  { name: "the snapshot itself", key: "raft/snapshot", want: "is missing entry 1" },
])("reports a corrupt store if $name is missing", async ({ key, want }) => {
  await log.save({ ...NOTHING, append: entries(1, 6) });
  await log.keep(snapshotOf(4));
  await log.save({ ...NOTHING, forget: 5 });
  await store.write([{ remove: key }]);
  await expect(reopen()).rejects.toMatchObject({
    code: "QUORATE_STORE_CORRUPT",
    message: expect.stringContaining(want),
  });
});

/** Restores a backup, as `rm -r` and `cp -a` would. */
async function putBack(backup: string): ReturnType<typeof open> {
  await log.close();
  await store.close();
  rmSync(dir, { recursive: true });
  cpSync(backup, dir, { recursive: true, preserveTimestamps: true });
  await sleep(20); // file timestamps may advance only every 10 ms
  return open();
}

test("reports a restored backup as a copy until the store is marked as stale", async () => {
  const backup = `${dir}.backup`;
  const identity = { storeId: "s", clusterUuid: "u", roster: { a: "s" } };
  await log.save({ ...NOTHING, identity });
  expect((await reopen()).isCopy).toBe(false);
  cpSync(dir, backup, { recursive: true, preserveTimestamps: true });
  try {
    expect((await putBack(backup)).isCopy).toBe(true);
    await log.save({ ...NOTHING, append: entries(1, 1) });
    expect((await reopen()).isCopy, "an ordinary write does not end it").toBe(true);
    const doubt = { term: 1, votedFor: null, commit: 0, doubt: 7 };
    await log.save({ ...NOTHING, hardState: doubt, promises: { made: 9, heard: { t: 4 } } });
    const stored = await reopen();
    expect(stored).toMatchObject({ isCopy: false, hardState: doubt, promises: { made: 9 } });
  } finally {
    rmSync(backup, { recursive: true });
  }
});

test("copies of a store that belongs to no cluster are different stores", async () => {
  const backup = `${dir}.backup`;
  await log.save(NOTHING);
  const { storeId } = (await reopen()).identity;
  cpSync(dir, backup, { recursive: true, preserveTimestamps: true });
  try {
    const copy = await putBack(backup);
    expect(copy.identity.storeId).not.toBe(storeId);
    expect((await reopen()).identity).toEqual(copy.identity);
  } finally {
    rmSync(backup, { recursive: true });
  }
});
