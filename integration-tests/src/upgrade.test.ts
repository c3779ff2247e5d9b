/**
 * Upgrades a running cluster from version 0.1.0 to this version, as in docs/operations.md. Run it
 * with `npm run test:upgrade`, which first builds the old release.
 */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { EventPosition } from "@quorate/client";
import { FEATURE_LEVEL, reasonOf } from "@quorate/core";
import { openStore, programVersion } from "@quorate/runtime";
import { createLogStore } from "@quorate/service-policy-engine";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { installation } from "@quorate/fixtures/installation";
import {
  NEW_RELEASE,
  OLD,
  RESTART_ORDER,
  oldRelease,
  restartService,
} from "./testbed/rolling-upgrade.ts";
import { type Server, serversOf } from "./testbed/double-active-resource-detector.ts";
import { findResourceAgents } from "./testbed/resource-agents.ts";
import {
  STEP_TIMEOUT_MS,
  type TestCluster,
  measured,
  startTestCluster,
} from "./testbed/test-cluster.ts";

const NODES = ["node1", "node2", "node3"];
/** A wait that exceeds the timeout for an unresponsive executor. */
const QUIET_PERIOD_MS = 6_000;
const WRITE_EVERY_MS = 200;
/** Enough events to trigger a snapshot. */
const EVENTS = 10_000;
const EVENTS_AT_ONCE = 200;

let cluster: TestCluster;
let writer: Writer;
/** The nodes that run the old version. */
const old = new Set(NODES);

describe.runIf(OLD !== "")("a cluster of version 0.1.0", { timeout: 20 * STEP_TIMEOUT_MS }, () => {
  beforeAll(async () => {
    const ocfRoot = (await findResourceAgents(installation.cacheDir)) ?? "/usr/lib/ocf";
    const agents = [join(OLD, "deploy", "ocf"), join(ocfRoot, "resource.d")];
    const released = oldRelease({ QUORATE_PATHS_OCF_AGENTS: agents.join(",") });
    // The first releases had no other layout
    cluster = await startTestCluster({
      secure: false,
      nodes: NODES.length,
      groups: 2,
      programs: "services",
      agents: "heartbeat",
      serverMonitorSeconds: 1,
      releaseOf: (node) => (old.has(node) ? released : NEW_RELEASE),
    });
    writer = startWriter();
  }, 5 * STEP_TIMEOUT_MS);
  afterAll(async () => {
    await writer?.stop();
    await cluster?.close();
  });
  afterEach(() => {
    expect([...cluster.owners.conflicts(), ...cluster.events.problems()]).toEqual([]);
  });

  test("a node is upgraded, downgraded with its data, and upgraded again", async () => {
    await change("node1", "new");
    await change("node1", "old");
    await change("node1", "new");
    await expect(cluster.client("node1").finishUpgrade({ by: "test" })).rejects.toMatchObject({
      code: "QUORATE_UNSAFE",
      message: expect.stringContaining(
        `the installed version does not support feature level ${FEATURE_LEVEL}`,
      ),
    });
  });

  test("status says which nodes run the new version, and that the upgrade is not finished", async () => {
    const version = programVersion();
    const { nodes, featureLevelKnown } = await cluster.until("the versions", async () => {
      const status = await cluster.status("node1");
      return status.nodes[0]?.version === undefined ? null : status;
    });
    expect(nodes.map((node) => node.version)).toEqual([version, undefined, undefined]);
    expect(featureLevelKnown).toBe(FEATURE_LEVEL);
    const { stdout } = await cluster.cli("node1", "status", "-1");
    expect(stdout).toContain(`  * Versions: ${version} on node1; unknown on node2, node3\n`);
    expect(stdout).toContain(`Upgrade: not finished, feature level 1 of ${FEATURE_LEVEL}`);
    expect(await cluster.cli("node2", "status", "-1")).toMatchObject({
      code: 0,
      stdout: expect.not.stringMatching(/Versions?:|Upgrade:/),
    });
  });

  test("the other nodes are upgraded, and each can be downgraded until the upgrade is finished", async () => {
    for (const node of ["node2", "node3"]) await change(node, "new");
    for (const node of NODES) {
      await change(node, "old");
      await change(node, "new");
    }
    expect((await cluster.status()).featureLevel).toBe(1);
  });

  test("no acknowledged CIB change is lost", async () => {
    const { confirmed, failed } = await writer.stop();
    process.stdout.write(`    ${confirmed.length} changes confirmed, ${failed.length} not\n`);
    expect(confirmed.length).toBeGreaterThan(100);
    for (const node of NODES) {
      const { xml } = await cluster.client(node).cibQuery("crm_config");
      expect(confirmed.filter((id) => !xml.includes(`"${id}"`))).toEqual([]);
    }
  });

  test("after the upgrade is finished, snapshots are taken and a lost node is recovered", async () => {
    expect(await cluster.cli("node2", "upgrade", "finish")).toMatchObject({ code: 0 });
    await cluster.until("all nodes to know the level", async () => {
      const levels = await Promise.all(NODES.map((node) => cluster.status(node)));
      return levels.every(({ featureLevel }) => featureLevel === FEATURE_LEVEL);
    });
    await writeEvents("node1");
    expect(await snapshotOf("node3")).toBeGreaterThan(0);
    await cluster.settled();

    const mark = cluster.events.mark();
    const { dc } = await cluster.status();
    await cluster.crash(dc!);
    await cluster.settled(NODES.filter((node) => node !== dc));
    const fenced = cluster.events.find({ type: "fencing.succeeded", after: mark });
    expect(fenced.map(({ node }) => node)).toEqual([dc]);
    await cluster.powerOn(dc!);
    await cluster.settled();
  });
});

/** Switches a node's version as an operator would, and checks that nothing is disrupted. */
async function change(node: string, to: "old" | "new"): Promise<void> {
  const before = servers();
  const mark = cluster.events.mark();
  const startedMs = Date.now();
  if (to === "old") old.add(node);
  else old.delete(node);
  for (const program of RESTART_ORDER) await restartService(cluster, node, program);
  measured(`${node} runs the ${to} version`, Date.now() - startedMs);
  await sleep(QUIET_PERIOD_MS);
  await cluster.settled();
  expectUntouched(mark, before);
}

const servers = (): Server[] => serversOf(cluster).sort((a, b) => a.group - b.group);

function expectUntouched(mark: EventPosition, before: readonly Server[]): void {
  const harm = cluster.events
    .find({ after: mark })
    .filter(({ type }) => /^(node\.lost|fencing\..*|resource\.(stopped|failed))$/.test(type));
  expect(harm.map(({ message }) => message)).toEqual([]);
  expect(servers()).toEqual(before);
}

interface Written {
  readonly confirmed: readonly string[];
  /** The writes whose outcome is unknown. */
  readonly failed: readonly string[];
}

interface Writer {
  stop(): Promise<Written>;
}

/** Changes the CIB continuously, through each node in turn. */
function startWriter(): Writer {
  const confirmed: string[] = [];
  const failed: string[] = [];
  let stopped = false;
  const write = async (): Promise<void> => {
    for (let count = 0; !stopped; count += 1) {
      const id = `write-${count}`;
      const nvpair = `<nvpair id="${id}" name="${id}" value="${count}"/>`;
      const xml = `<crm_config><cluster_property_set id="writes">${nvpair}</cluster_property_set></crm_config>`;
      const operation = { kind: "modify", section: "crm_config", xml, allowCreate: true } as const;
      const client = cluster.client(NODES[count % NODES.length]!);
      await client.cibApply(operation, "test").then(
        () => confirmed.push(id),
        (error: unknown) => failed.push(`${id}: ${reasonOf(error)}`),
      );
      await sleep(WRITE_EVERY_MS);
    }
  };
  const done = write();
  return {
    async stop() {
      stopped = true;
      await done;
      return { confirmed, failed };
    },
  };
}

async function writeEvents(node: string): Promise<void> {
  const client = cluster.client(node);
  for (let done = 0; done < EVENTS; done += EVENTS_AT_ONCE) {
    const alarm = {
      type: "test.note",
      severity: "info",
      message: "one of many",
      data: {},
    } as const;
    await Promise.all(Array.from({ length: EVENTS_AT_ONCE }, () => client.raiseAlarm(alarm)));
  }
}

/** Returns the log index of a node's snapshot, or 0 if it has none. Restarts its policy-engine. */
async function snapshotOf(node: string): Promise<number> {
  const machine = cluster.machine(node);
  await machine.stopProgram("policy-engine");
  const store = openStore(join(machine.place.dir, "data", "policy-engine"));
  const { snapshot } = await createLogStore(store).load();
  await store.close();
  machine.startProgram("policy-engine");
  return snapshot?.index ?? 0;
}
