/**
 * Upgrades a cluster of the last release while every node is starting a group. The start of the
 * group's disk lasts across a step of the upgrade. The start of its server is planned before that
 * step, and sent after it. The agents' own record of their calls shows any second copy or restart.
 * Run it with `npm run test:upgrade`, which first builds that release.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { FEATURE_LEVEL } from "@quorate/core";
import { programVersion } from "@quorate/runtime";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { type GatedAgent, installGatedAgent } from "./testbed/gated-agent.ts";
import {
  NEW_RELEASE,
  OLD,
  RESTART_ORDER,
  oldRelease,
  restartService,
} from "./testbed/rolling-upgrade.ts";
import { STEP_TIMEOUT_MS, type TestCluster, startTestCluster } from "./testbed/test-cluster.ts";

const NODES = ["node1", "node2", "node3"];
const POLL = { timeout: STEP_TIMEOUT_MS, interval: 250 };
/** The time that the DC gets to act wrongly on a start in progress. */
const QUIET_PERIOD_MS = 3_000;

interface Group {
  readonly id: string;
  /** The node on which it should run. */
  node: string;
}

let cluster: TestCluster;
let agent: GatedAgent;
const old = new Set(NODES);
const groups: Group[] = [];
/** The calls that the agent of each resource should have recorded so far. */
const expected: Record<string, string[]> = {};
const crashed: string[] = [];

describe.runIf(OLD !== "")("starts in progress", { timeout: 10 * STEP_TIMEOUT_MS }, () => {
  beforeAll(async () => {
    cluster = await startTestCluster({
      nodes: NODES.length,
      groups: 0,
      programs: "services",
      releaseOf: (node) => (old.has(node) ? oldRelease() : NEW_RELEASE),
    });
    agent = installGatedAgent(cluster.layout.dir);
  }, 5 * STEP_TIMEOUT_MS);
  afterAll(() => cluster?.close());
  afterEach(() => {
    const harm = cluster.events
      .find({})
      .filter(({ type }) => /^(node\.lost|fencing\..*|resource\.failed)$/.test(type))
      .filter(({ node }) => !crashed.includes(node));
    expect([...harm.map(({ message }) => message), ...cluster.events.problems()]).toEqual([]);
  });

  test.each(["first", "second"])("survive the upgrade of the %s follower", async (step) => {
    const starting = await beginStarts(step);
    const dc = await currentDc();
    await upgrade(
      [...old].find((node) => node !== dc)!,
      starting,
    );
    await endStarts(starting);
  });

  test("pass from a DC of the old release to one of the new release", async () => {
    const [last] = old;
    // On a busy machine, an election may have made an upgraded node the DC
    for (let tries = 0; tries < 10 && (await currentDc()) !== last; tries += 1) await replaceDc();
    const starting = await beginStarts("dc");
    expect(await currentDc()).toBe(last);
    await stopDc();
    await upgrade(last, starting);
    await endStarts(starting);
  });

  test("survive `upgrade finish`, and a move waits for the start and its stop", async () => {
    const starting = await beginStarts("finish");
    expect((await cluster.status()).featureLevel).toBeLessThan(FEATURE_LEVEL);
    await quorate("upgrade", "finish");
    for (const node of NODES)
      await expect
        .poll(async () => (await cluster.status(node)).featureLevel, POLL)
        .toBe(FEATURE_LEVEL);
    const [moved, underSameDc, underNextDc] = starting;
    await expectNoFurtherCalls();
    release(underSameDc);
    await expect.poll(recorded, POLL).toEqual(expected);

    // The next DC wants a group elsewhere, and has only the log and the executors to stop it
    await load([`location away ${moved.id} inf: node2`]);
    await replaceDc();
    await expectNoFurtherCalls();
    agent.release(`${moved.id}-disk`);
    expected[`${moved.id}-disk`].push("started node1", "stopped node1");
    expectStart(moved, "node2");
    release(underNextDc);
    await expectAllRunning();
  });

  test("fail over after the upgrade, once their node is fenced", async () => {
    const victim = await currentDc();
    const mark = cluster.events.mark();
    crashed.push(victim);
    await cluster.crash(victim);
    for (const group of groups.filter(({ node }) => node === victim)) {
      const moved = async () => (await nodesOf(group)).find((node) => node !== victim) ?? null;
      expectStart(group, await cluster.until(`${group.id} to move`, moved, 2 * STEP_TIMEOUT_MS));
    }
    await expectAllRunning();
    const steps = cluster.events
      .find({ after: mark })
      .filter(({ type }) => type === "fencing.succeeded" || type === "resource.started");
    expect(steps[0]).toMatchObject({ type: "fencing.succeeded", node: victim });
  });
});

/** Creates a group for each node, and returns when each node is starting its disk. */
async function beginStarts(step: string): Promise<readonly Group[]> {
  const added = NODES.map((node) => ({ id: `${step}-${node}`, node }));
  groups.push(...added);
  for (const { id, node } of added) {
    agent.hold(`${id}-disk`);
    expected[`${id}-disk`] = [`starting ${node}`];
    expected[`${id}-server`] = [];
  }
  await load(
    added.flatMap(({ id, node }) => [
      `primitive ${id}-disk ${agent.name} op start timeout=600s op monitor interval=10s`,
      `primitive ${id}-server ${agent.name} op monitor interval=10s`,
      `group ${id} ${id}-disk ${id}-server`,
      `location ${id}-home ${id} 100: ${node}`,
    ]),
  );
  await expect.poll(recorded, POLL).toEqual(expected);
  return added;
}

/** An executor that is told to stop waits only briefly for its agents, so its start ends then. */
async function upgrade(node: string, starting: readonly Group[]): Promise<void> {
  old.delete(node);
  for (const program of RESTART_ORDER) {
    // `quorate upgrade restart` relies on the status to wait for this start
    if (program === "executor") {
      const busyNodes = async () =>
        (await cluster.status(node)).resources
          .flatMap(({ children }) => children)
          .map(({ pendingNode }) => pendingNode);
      await expect.poll(busyNodes, POLL).toContain(node);
    }
    const restarted = restartService(cluster, node, program);
    if (program === "executor") release(starting.find((group) => group.node === node)!);
    await restarted;
  }
  expect((await cluster.status(node)).nodes.find(({ name }) => name === node)?.version).toBe(
    programVersion(),
  );
}

async function endStarts(starting: readonly Group[]): Promise<void> {
  await sleep(QUIET_PERIOD_MS);
  for (const group of starting) release(group);
  await expectAllRunning();
}

function release({ id, node }: Group): void {
  agent.release(`${id}-disk`);
  for (const member of membersOf(id)) expected[member] = [`starting ${node}`, `started ${node}`];
}

function expectStart(group: Group, node: string): void {
  group.node = node;
  for (const member of membersOf(group.id))
    expected[member].push(`starting ${node}`, `started ${node}`);
}

async function expectAllRunning(): Promise<void> {
  await expect.poll(recorded, POLL).toEqual(expected);
  for (const group of groups)
    await expect.poll(() => nodesOf(group), POLL).toEqual([group.node, group.node]);
  await expectNoFurtherCalls();
}

async function expectNoFurtherCalls(): Promise<void> {
  await sleep(QUIET_PERIOD_MS);
  expect(recorded()).toEqual(expected);
}

function recorded(): Record<string, readonly string[]> {
  return Object.fromEntries(Object.keys(expected).map((id) => [id, agent.calls(id)]));
}

function membersOf(group: string): readonly string[] {
  return [`${group}-disk`, `${group}-server`];
}

/** Returns the node of each started member, according to the status. */
async function nodesOf(group: Group): Promise<readonly string[]> {
  const members =
    (await cluster.status()).resources.find(({ id }) => id === group.id)?.children ?? [];
  return members.filter(({ role }) => role === "Started").flatMap(({ nodes }) => nodes);
}

function currentDc(): Promise<string> {
  return cluster.until("a DC", async () => (await cluster.status()).dc, STEP_TIMEOUT_MS);
}

/** Stops the DC's policy-engine, and returns its node once another node is the DC. */
async function stopDc(): Promise<string> {
  const dc = await currentDc();
  const other = NODES.find((node) => node !== dc);
  await cluster.machine(dc).stopProgram("policy-engine");
  const isReplaced = async () => ![null, dc].includes((await cluster.status(other)).dc);
  await cluster.until("another DC", isReplaced, STEP_TIMEOUT_MS);
  return dc;
}

async function replaceDc(): Promise<void> {
  await restartService(cluster, await stopDc(), "policy-engine");
}

async function load(statements: readonly string[]): Promise<void> {
  const file = join(cluster.layout.dir, "change.crm");
  writeFileSync(file, `${statements.join("\n")}\n`);
  await quorate("configure", "load", "update", file);
}

async function quorate(...words: string[]): Promise<void> {
  const { code, stderr } = await cluster.cli("node1", ...words);
  expect(code, stderr).toBe(0);
}
