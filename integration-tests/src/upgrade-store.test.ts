/**
 * The last release must open what this version writes until `upgrade finish`, and must refuse it
 * afterwards. The tests run in order, on that release's stored sample. Run them with
 * `npm run test:upgrade`, which first builds that release.
 */
import { spawnSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { FEATURE_LEVEL, LOWEST_LEVEL } from "@quorate/core";
import { NODE_EXIT_FLAGS } from "@quorate/fixtures/installation";
import { readEvents, readRaftLog } from "@quorate/fixtures/samples/sample-readers";
import {
  RECORDING_FLAGS,
  type SitePrograms,
  environmentOf,
  logTails,
  snapshotFlagOf,
} from "@quorate/fixtures/samples/sample-site";
import {
  NODE_SOURCE,
  SOURCE_FLAGS,
  type UpgradedSample,
  WAIT,
  upgradeSample,
} from "@quorate/fixtures/samples/upgraded-sample";
import { openStore } from "@quorate/runtime";
import { decodeCommand } from "@quorate/wire";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { ip } from "./testbed/bridge.ts";
import { OLD, oldRelease } from "./testbed/rolling-upgrade.ts";

const OLD_VERSION = process.env["QUORATE_OLD_VERSION"] ?? "";
/** A node may skip a snapshot while it writes another, and keeps the entries between two. */
const ALARMS_TO_COMPACT = 6;

let sample: UpgradedSample;
let current: SitePrograms;
/** The messages of the alarms that this version has acknowledged. */
const alarms: string[] = [];

describe.runIf(OLD !== "")("the last release on our store", { timeout: 5 * WAIT.timeout }, () => {
  beforeAll(async () => {
    if (process.env["QUORATE_TEST_KIND"] === "namespaces") await ip("link", "set", "lo", "up");
    sample = await upgradeSample(OLD_VERSION);
    current = { ...sample.programs, node: [...SOURCE_FLAGS, ...RECORDING_FLAGS, NODE_SOURCE] };
  }, WAIT.timeout);
  afterEach(({ task }) => {
    if (task.result?.state === "fail") console.error(logTails(sample.site));
  });
  afterAll(() => sample?.close());

  test("before `upgrade finish`, it opens our snapshots and entries", async () => {
    const { site, report } = sample;
    const lastOldIndex = (await readRaftLog(site, report.dc)).entries.at(-1)!.index;
    await boot(current, LOWEST_LEVEL);
    await compactLogs();
    await raiseAlarm();
    await site.cutPower(...site.nodes);
    for (const node of site.nodes) {
      const { snapshot, entries } = await readRaftLog(site, node);
      expect(snapshot!.index).toBeGreaterThan(lastOldIndex);
      expect(entries.at(-1)!.index).toBeGreaterThan(snapshot!.index);
    }

    const main = join(OLD, "services", "node", "src", "main.ts");
    await boot({ ...current, root: OLD, node: [main] }, LOWEST_LEVEL);
    const { nodes } = await sample.client(report.dc).status();
    expect(nodes.find(({ name }) => name === report.dc)?.version).toBe(OLD_VERSION);
    await expectAlarms();
    await site.cutPower(...site.nodes);
  });

  test("it refuses a log with the entry that raises the level, and changes nothing", async () => {
    const { site, report } = sample;
    await boot(current, LOWEST_LEVEL);
    await expect.poll(() => sample.run(report.dc, "upgrade", "finish"), WAIT).toBeDefined();
    await sample.expectOperating(site.nodes, FEATURE_LEVEL);
    await site.cutPower(...site.nodes);
    for (const node of site.nodes) {
      expect(await newLevelIn(node)).toEqual({ log: true, snapshot: false });
      await expectRefusal(node, /feature_level.* this version supports up to \d+: upgrade Quorate/);
    }
  });

  test("it refuses a snapshot of the new level, and changes nothing", async () => {
    const { site } = sample;
    await boot(current, FEATURE_LEVEL);
    await compactLogs();
    await site.cutPower(...site.nodes);
    for (const node of site.nodes) {
      expect(await newLevelIn(node)).toEqual({ log: false, snapshot: true });
      await expectRefusal(node, /the snapshot has format \d+, .*: upgrade Quorate/);
    }
  });

  test("this version still starts after the refusals", async () => {
    await boot(current, FEATURE_LEVEL);
    await expectAlarms();
  });
});

async function boot(programs: SitePrograms, level: number): Promise<void> {
  const { site } = sample;
  for (const node of site.nodes) {
    await sample.run(node, "config", "prepare");
    site.powerOn(node, programs);
    site.startServices(node, programs);
  }
  await sample.expectOperating(site.nodes, level);
}

/** Returns when every node has applied the alarm. */
async function raiseAlarm(): Promise<void> {
  const message = `alarm ${alarms.length + 1} of this version`;
  const alarm = { type: "test.note", severity: "info", message, data: {} } as const;
  await sample.client(sample.report.dc).raiseAlarm(alarm);
  alarms.push(message);
  await expectAlarms();
}

async function expectAlarms(): Promise<void> {
  for (const node of sample.site.nodes) {
    const messages = async () =>
      (await readEvents(sample.client(node)))
        .filter(({ type }) => type === "test.note")
        .map(({ message }) => message);
    await expect.poll(messages, WAIT).toEqual(alarms);
  }
}

async function compactLogs(): Promise<void> {
  writeFileSync(snapshotFlagOf(sample.site), "");
  for (let count = 0; count < ALARMS_TO_COMPACT; count += 1) await raiseAlarm();
  rmSync(snapshotFlagOf(sample.site));
}

/** Tells which parts of a node's store have this version's feature level. */
async function newLevelIn(node: string): Promise<{ log: boolean; snapshot: boolean }> {
  const { snapshot, entries } = await readRaftLog(sample.site, node);
  const commands = entries
    .filter(({ data }) => data.length > 0)
    .map(({ data }) => decodeCommand(data));
  const state = JSON.parse(Buffer.from(snapshot!.data).toString()) as { featureLevel: number };
  return {
    log: commands.some((one) => one.kind === "featureLevel" && one.level === FEATURE_LEVEL),
    snapshot: state.featureLevel === FEATURE_LEVEL,
  };
}

async function expectRefusal(node: string, reason: RegExp): Promise<void> {
  const before = await recordsOf(node);
  const args = [...NODE_EXIT_FLAGS, oldRelease().program("policy-engine")];
  const { status, stdout } = spawnSync(process.execPath, args, {
    env: environmentOf(sample.site, node),
    encoding: "utf8",
    timeout: WAIT.timeout,
    killSignal: "SIGKILL",
  });
  expect(status, stdout).toBeGreaterThan(0);
  expect(stdout).toMatch(reason);
  expect(await recordsOf(node)).toEqual(before);
}

/** Omits the parts of a snapshot that the power cut has interrupted. Every release deletes them. */
async function recordsOf(node: string): Promise<string[]> {
  const { snapshot } = await readRaftLog(sample.site, node);
  const isUnfinished = (key: string): boolean =>
    Number(/^raft\/snapshot\/(\d+)\//.exec(key)?.[1] ?? 0) > (snapshot?.index ?? 0);
  const store = openStore(join(sample.site.dir, node, "data", "policy-engine"));
  const records = [...store.range("")]
    .filter(([key]) => !isUnfinished(key))
    .map(([key, value]) => `${key} ${Buffer.from(value).toString("hex")}`);
  await store.close();
  expect(records).not.toEqual([]);
  return records;
}
