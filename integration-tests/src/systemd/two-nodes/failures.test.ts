/**
 * Failures of a cluster of two, made with `quorate init` and `quorate join`. During every test a
 * writer changes the CIB through both nodes, and the kernels are watched for a second copy of the
 * resources. `QUORATE_TEST_SPLITS` sets how often the link is cut.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { RACE_DELAY_MS } from "@quorate/policy-engine";
import { describe, expect, onTestFinished, test } from "vitest";
import { until } from "../../testbed/until.ts";
import { cutLinkDuring } from "../disturbances/disturb.ts";
import { moveGroup } from "../disturbances/find-dc-and-active-node.ts";
import { LIMIT_MS, TOLERANCE_MS, shareCluster } from "../disturbances/shared-cluster.ts";
import { EVENTUALLY, type Trial, beginTrial } from "../disturbances/trial.ts";
import type { SystemdMachine } from "../machines/machine.ts";
import { ADDRESS } from "../machines/node-config-files.ts";
import type { ObservedCluster } from "../machines/observed-cluster.ts";
import { PAGE } from "../machines/shared-disk.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { waitForPower } from "../year/actions.ts";
import { type CibWriter, startCibWriter } from "./cib-writer.ts";
import { watchHolders } from "./holder-watch.ts";

const NODES = ["node1", "node2"] as const;
const SPLITS = Number(process.env["QUORATE_TEST_SPLITS"] ?? "20");
if (!Number.isInteger(SPLITS) || SPLITS < 1)
  throw new Error("QUORATE_TEST_SPLITS: expected a whole number of 1 or more");
/** A node that is going to fence its peer has done so after this time. */
const FENCING_DUE_MS = TOLERANCE_MS + RACE_DELAY_MS + 5_000;
const WAIT = { timeoutMs: 3 * 60_000, pollMs: 200, retryOnError: true };
const CONFIRM = "--yes-i-have-checked-that-it-is-off";
const EXIT_UNSAFE = 107;

interface Scene {
  readonly cluster: ObservedCluster;
  /** The machine that runs the group at the start. */
  readonly active: SystemdMachine;
  readonly idle: SystemdMachine;
  readonly trial: Trial;
  readonly writer: CibWriter;
  /** Returns what the machines' kernels have now, such as "node1 disk". */
  readonly holdings: () => readonly string[];
}

describe.runIf(HAS_MACHINES)("two nodes", { timeout: LIMIT_MS }, () => {
  const shared = shareCluster({ machines: 2 });

  /** Runs `work` with the group on `node`, lets the cluster recover, and checks the invariants. */
  async function observed(node: string, work: (scene: Scene) => Promise<void>): Promise<Trial> {
    const cluster = shared();
    await cluster.settled();
    await moveGroup(cluster, node);
    const active = cluster.machine(node);
    const idle = cluster.machine(NODES.find((name) => name !== node)!);
    const trial = await beginTrial(cluster);
    const watch = watchHolders(cluster);
    const writer = startCibWriter(cluster);
    const holdings = (): readonly string[] => watch.holdings();
    try {
      expect(holdings()).toEqual(groupOn(active));
      await Promise.all(NODES.map((name) => writer.awaitChange(name)));
      await work({ cluster, active, idle, trial, writer, holdings });
      await trial.recover();
    } finally {
      await writer.stop();
      expect.soft(watch.stop()).toEqual([]);
    }
    expect(await writer.lostChanges()).toEqual([]);
    expect(cluster.events.problems()).toEqual([]);
    return trial;
  }

  test("init and join make a cluster that is ready to fail over", async () => {
    const cluster = shared();
    for (const node of NODES) {
      await cluster.machine(node).must("quorate wait healthy --timeout 2min");
      const { twoNodes } = await cluster.status(node);
      expect(twoNodes).toMatchObject({ phase: "ready", failoverReady: true, gaps: [] });
    }
    const { stdout } = await cluster.machine("node1").run("quorate preflight");
    expect(stdout).toMatch(/^ok +failover /m);
  });

  test.each(NODES)("%s loses its power while it runs the group", async (node) => {
    const trial = await observed(node, async (scene) => {
      await scene.active.powerCut();
      await expectService(scene, scene.idle);
      await waitForPower(scene.active);
    });
    expect(trial.switchedOff().filter((name) => name !== node)).toEqual([]);
    const steps = trial
      .events()
      .filter(({ type, resource }) => type === "fencing.succeeded" || resource === "disk")
      .map(({ type }) => type)
      .filter((type) => type === "fencing.succeeded" || type === "resource.started");
    expect(steps).toEqual(["fencing.succeeded", "resource.started"]);
  });

  test.each(NODES)("the group stays on %s while the other node loses its power", async (node) => {
    const trial = await observed(node, async (scene) => {
      await scene.idle.powerCut();
      await scene.trial.waitFor({ type: "fencing.succeeded", node: scene.idle.name });
      await expectService(scene, scene.active);
      await waitForPower(scene.idle);
    });
    await expectUntouched(trial, node);
  });

  test.each(NODES)("%s reboots cleanly while it runs the group", async (node) => {
    const trial = await observed(node, async (scene) => {
      await scene.active.reboot();
      await expectService(scene, scene.idle);
    });
    expect([trial.switchedOff(), trial.events({ type: "node.lost" })]).toEqual([[], []]);
    const votes = trial.events({ node }).filter(({ type }) => type.startsWith("node.vote"));
    expect(votes.map(({ type }) => type)).toEqual(["node.vote-suspended", "node.votes"]);
  });

  test("while one node is shut down, the other accepts changes and may reboot", async () => {
    const trial = await observed("node1", async (scene) => {
      await scene.active.shutDown();
      await expectService(scene, scene.idle);
      await scene.idle.reboot();
      await expectService(scene, scene.idle);
      await scene.active.powerOn();
    });
    expect(trial.switchedOff()).toEqual([]);
  });

  test("both nodes shut down at once, and neither is fenced", async () => {
    const trial = await observed("node2", async ({ active, idle }) => {
      await Promise.all([active.shutDown(), idle.shutDown()]);
      await Promise.all([active.powerOn(), idle.powerOn()]);
    });
    expect(trial.switchedOff()).toEqual([]);
  });

  const rounds = Array.from({ length: SPLITS }, (_, at) => at + 1);
  test.each(rounds)("a cut link leaves exactly one node running: round %i", async (round) => {
    const node = NODES[round % NODES.length]!;
    const trial = await observed(node, (scene) =>
      cutLinkDuring([scene.active, scene.idle], async () => {
        const { cluster, active, idle } = scene;
        await expect.poll(() => scene.trial.switchedOff(), EVENTUALLY).not.toEqual([]);
        expect(scene.trial.switchedOff()).toEqual([idle.name]);
        await awaitPhase(cluster, active, "sole-voter");
        await waitForPower(idle);
        // A waiting node may not fence. Once for each node, wait long enough to confirm that
        await awaitPhase(cluster, idle, "waiting");
        if (round <= NODES.length) await sleep(FENCING_DUE_MS);
        await expectService(scene, active);
        expect((await cluster.status(idle.name)).twoNodes?.phase).toBe("waiting");
      }),
    );
    expect(trial.switchedOff()).toHaveLength(1);
    await expectUntouched(trial, node);
  });

  test("both nodes are off, and the stale one boots first", async () => {
    // Keep the fenced node off, so that it misses changes
    const first = shared().machine("node1");
    await first.must("quorate property set stonith-action=off");
    onTestFinished(async () => {
      if (first.isOn()) await first.must("quorate property set stonith-action=");
    });
    await observed("node1", async (scene) => {
      const { cluster, active: stale, idle: current } = scene;
      await stale.powerCut();
      await expectService(scene, current);
      await current.powerCut();
      const commandCount = cluster.power.commands.length;
      await stale.powerOn();
      await awaitPhase(cluster, stale, "waiting");
      await sleep(FENCING_DUE_MS);
      const refused = await stale.run(`quorate fence confirm ${current.name} ${CONFIRM}`);
      expect(refused.code, refused.stderr).toBe(EXIT_UNSAFE);
      expect(refused.stderr).toContain("may have newer data");
      expect(await stale.must("quorate recover")).toContain("DATA MAY BE LOST");
      expect(await stale.must("quorate status -1")).toContain(`waits for ${current.name}`);
      expect([scene.holdings(), cluster.power.commands.slice(commandCount)]).toEqual([[], []]);
      await current.powerOn();
    });
  });

  test("the group starts only when the failing fence device works again", async () => {
    await observed("node2", async (scene) => {
      const { cluster, active, idle } = scene;
      await cluster.power.failDuring(async () => {
        await active.powerCut();
        await awaitPhase(cluster, idle, "fence-failed");
        await sleep(FENCING_DUE_MS);
        expect(scene.holdings()).toEqual([]);
        expect(await idle.must("quorate status -1")).toContain(`fence confirm ${active.name}`);
      });
      await expectService(scene, idle);
      await waitForPower(active);
    });
  });

  test("an administrator's confirmation replaces the failing fence device", async () => {
    await observed("node1", async (scene) => {
      const { cluster, active, idle } = scene;
      await cluster.power.failDuring(async () => {
        await active.powerCut();
        await awaitPhase(cluster, idle, "fence-failed");
        await idle.must(`quorate fence confirm ${active.name} ${CONFIRM}`);
        await expectService(scene, idle);
      });
      await active.powerOn();
    });
  });

  test("with a cut link and a failing fence device, the group stays where it is", async () => {
    const trial = await observed("node2", ({ cluster, active, idle, holdings }) =>
      cluster.power.failDuring(async () => {
        await cutLinkDuring([active, idle], async () => {
          for (const machine of [active, idle]) await awaitPhase(cluster, machine, "fence-failed");
          expect(holdings()).toEqual(groupOn(active));
        });
        for (const machine of [active, idle]) await awaitPhase(cluster, machine, "ready");
      }),
    );
    expect(trial.switchedOff()).toEqual([]);
    await expectUntouched(trial, "node2");
  });
});

function groupOn({ name }: SystemdMachine): readonly string[] {
  return [`${name} address`, `${name} disk`];
}

async function awaitPhase(
  cluster: ObservedCluster,
  { name }: SystemdMachine,
  phase: string,
): Promise<void> {
  const isThere = async (): Promise<boolean> => {
    const { twoNodes } = await cluster.status(name);
    if (twoNodes?.phase === phase) return true;
    throw new Error(`it is ${JSON.stringify(twoNodes)}`);
  };
  await until(`${name} to be in the phase ${phase}`, isThere, WAIT);
}

/** Waits until the machine alone has the group, serves the page and acknowledges a change. */
async function expectService({ holdings, writer }: Scene, machine: SystemdMachine): Promise<void> {
  await expect.poll(holdings, { ...EVENTUALLY, timeout: WAIT.timeoutMs }).toEqual(groupOn(machine));
  const isServed = async (): Promise<boolean> => {
    const response = await fetch(`http://${ADDRESS}/`, { signal: AbortSignal.timeout(1_000) });
    return (await response.text()).includes(PAGE);
  };
  await until(`${machine.name} to serve the page`, isServed, WAIT);
  await writer.awaitChange(machine.name);
}

/** Checks that the node was not switched off, and that its web server is still the same process. */
async function expectUntouched(trial: Trial, node: string): Promise<void> {
  expect(trial.switchedOff()).not.toContain(node);
  const changed = await trial.changedProcesses();
  expect(changed.filter((name) => name.startsWith(`${node} `))).toEqual([]);
}
