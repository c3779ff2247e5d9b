/**
 * Checks that a store written by version 0.1.0 can be read. testdata/stored-0.1.0.tar.gz holds the
 * store of an executor that was killed during a monitor, while a group and one other resource were
 * active. The stored samples have the stores of all releases.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  type ExecutorCore,
  type ExecutorEffect,
  type ExecutorReply,
  type OperationResult,
  createExecutorCore,
} from "@quorate/executor";
import { sampleNames, unpackSample } from "@quorate/fixtures/samples/sample-archive";
import { type Store, openStore } from "@quorate/runtime";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { storedRecords } from "./run-executor-loop.ts";

const BOOT_ID = "458b8a0c-8f63-4947-a25b-2723ce758883";
const TIME = { nowMs: 0, wallMs: 1_800_000_000_000 };

let folder: string;
let store: Store;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-stored-"));
  execFileSync("tar", [
    "-xzf",
    join(import.meta.dirname, "..", "testdata", "stored-0.1.0.tar.gz"),
    "-C",
    folder,
  ]);
  store = openStore(join(folder, "executor"));
});
afterEach(async () => {
  await store.close();
  rmSync(folder, { recursive: true, force: true });
});

function start(
  bootId: string,
  node = "node1",
): {
  readonly core: ExecutorCore;
  readonly effects: readonly ExecutorEffect[];
} {
  const core = createExecutorCore({
    node,
    bootId,
    session: "later",
    config: { parallelMax: 16, membershipLossMs: 5_000 },
    stored: storedRecords(store),
  });
  return { core, effects: core.step({ kind: "restored" }, TIME) };
}

/** Returns the executor's reply when a DC with this term and view tries to take control. */
function claim(
  core: ExecutorCore,
  authority: { readonly term: number; readonly view: number },
): ExecutorReply | null {
  const request = { kind: "claim", authority, dc: "node1" } as const;
  const effects = core.step({ kind: "request", token: 1, from: "bus", request }, TIME);
  return effects.find((effect) => effect.kind === "reply")?.reply ?? null;
}

test("restores the history and the in-flight runs within the same boot", () => {
  const { core, effects } = start(BOOT_ID);
  const reaped = effects.flatMap((effect) =>
    effect.kind === "reap"
      ? [`${effect.operation.resource} ${effect.operation.task} ${effect.callId}`]
      : [],
  );
  expect(reaped).toEqual(["busy monitor 34"]);
  const reply = claim(core, { term: 2, view: 200 });
  const history = reply?.kind === "claimed" ? reply.history : [];
  expect(history.map(nameOf)).toEqual(HISTORY);
});

test("rejects an older authority, even after a reboot", () => {
  for (const bootId of [BOOT_ID, "another"]) {
    const { core } = start(bootId);
    expect(claim(core, { term: 1, view: 160 })).toMatchObject({ reason: "stale-authority" });
    expect(claim(core, { term: 1, view: 161 })).toMatchObject({ kind: "claimed" });
  }
});

test.each(sampleNames())("the executor of the sample %s knows its resource", async (name) => {
  const { dir, report } = await unpackSample(name);
  onTestFinished(() => rmSync(dir, { recursive: true }));
  await store.close();
  store = openStore(join(dir, report.webNode, "data", "executor"));
  const bootId = JSON.parse(Buffer.from(store.get("life")!).toString()).bootId;
  const { core } = start(bootId, report.webNode);
  expect(claim(core, { term: 1, view: 1 })).toMatchObject({ reason: "stale-authority" });
  const reply = claim(core, { term: 1_000, view: 1_000 });
  const history = reply?.kind === "claimed" ? reply.history : [];
  expect(history.map(nameOf)).toContain("web start 0: 0");
  const started = history.find((result) => nameOf(result) === "web start 0: 0");
  expect(started?.operation.parameters).toEqual({ greeting: "Grüße & 你好" });
});

function nameOf({ operation: { resource, task, intervalMs }, rc }: OperationResult): string {
  return `${resource} ${task} ${intervalMs}: ${rc}`;
}

/**
 * The expected operation history in call order. Results that were superseded by newer results are
 * omitted.
 */
const HISTORY: readonly string[] = [
  "busy start 0: 0",
  "pdu start 0: 0",
  "busy monitor 1000: 0",
  "pdu monitor 60000: 0",
  "mail monitor 0: 7",
  "web-ip start 0: 0",
  "web-ip monitor 10000: 0",
  "web-server start 0: 0",
  "web-server monitor 10000: 0",
];
