/**
 * Types docs/recipes/virtual-machines.md on three hypervisors, and takes their guests through 30
 * seeded steps. docs/internals/tests.md lists the variables.
 */
import { Prng, reasonOf } from "@quorate/core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { measured } from "../../testbed/test-cluster.ts";
import { until } from "../../testbed/until.ts";
import { STEP_MS, makePageReader, sectionsOf } from "../docs-page-runner.ts";
import { CREATE_FENCE_DEVICE, initAndJoin } from "../machines/init-and-join.ts";
import { type ObservedCluster, observe } from "../machines/observed-cluster.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { drawSeededSteps, parseSeededSteps } from "../seeded-steps.ts";
import { shuffled } from "../year/plan.ts";
import { GUESTS, type Guest, type GuestDisk, experienceOf } from "./guest-disk.ts";
import { domainXml, hostsOf, startHypervisors } from "./hypervisors.ts";
import { TIMES } from "./plan.ts";
import { WAIT, printed, untilWorking } from "./scene.ts";
import { STEPS } from "./steps.ts";

const CHOSEN_STEPS = process.env["QUORATE_TEST_STEPS"];
const SEED = Number(process.env["QUORATE_TEST_SEED"] ?? 1);
const steps = CHOSEN_STEPS ? parseSeededSteps(TIMES, CHOSEN_STEPS) : drawSeededSteps(TIMES, SEED);
const STATE = "quorate status; quorate health; quorate events | tail -n 40";

let cluster: ObservedCluster;
let disk: GuestDisk;
let checkedUntilMs = 0;
let isBroken = false;

describe.runIf(HAS_MACHINES)("guests under libvirt", { timeout: STEP_MS }, () => {
  beforeAll(async () => {
    process.stdout.write(
      `QUORATE_TEST_STEPS=${steps.map((one) => `${one.kind}:${one.seed}`).join()}\n`,
    );
    const rack = await startHypervisors();
    [cluster, disk] = [observe(rack), rack.disk];
    await initAndJoin([...rack.machines.values()]);
    const first = rack.machine("node1");
    await first.must(CREATE_FENCE_DEVICE);
    for (const guest of GUESTS)
      await first.must(`echo "${domainXml(guest)}" >new.xml && virsh define new.xml`);
    await first.must("virsh start alder");
    await cluster.settled();
  }, STEP_MS);
  afterAll(() => cluster?.close());

  checkedStep("the recipe, as typed", async () => {
    const reader = makePageReader(cluster.machines);
    for (const step of sectionsOf("docs/recipes/virtual-machines.md").flatMap((one) => one.steps))
      if (step.kind === "command") await reader.run(step.on, step.command, step.want);
  });

  for (const { kind, seed } of steps) {
    checkedStep(`${kind}:${seed}`, async (killed) => {
      const prng = new Prng(seed);
      const [guest] = shuffled(GUESTS, prng);
      const [source] = await hostsOf(cluster, guest);
      const others = [...cluster.machines.values()].filter((host) => host !== source);
      const [target, third] = shuffled(others, prng);
      await STEPS[kind]({ cluster, disk, guest, source, target, third, killed });
    });
  }
});

function checkedStep(name: string, work: (killed: Set<Guest>) => Promise<void>): void {
  test(name, async ({ skip }) => {
    // Skipped if the cluster has not recovered from a failed step
    if (isBroken) skip();
    const killed = new Set<Guest>();
    try {
      await work(killed);
      await expectRecovery();
      await expectReady();
      expectNoHarm(name, killed);
    } catch (error) {
      const { stdout } = await cluster.machine("node1").run(STATE);
      process.stdout.write(`${name} has failed: ${reasonOf(error)}\n${stdout}`);
      await expectReady().catch(() => (isBroken = true));
      checkedUntilMs = performance.now();
      throw error;
    }
  });
}

/** Without any help, each guest works again, on the one host that the status names. */
async function expectRecovery(): Promise<void> {
  await Promise.all(GUESTS.map((guest) => untilWorking(disk, guest)));
  await cluster.settled();
  await cluster.machine("node1").must("quorate crm crm_resource --wait --timeout 180s");
  const isTrue = async (): Promise<boolean> => {
    const { resources } = await cluster.status();
    for (const guest of GUESTS) {
      const hosts = (await hostsOf(cluster, guest)).map(({ name }) => name);
      expect(hosts, guest).toHaveLength(1);
      expect(resources.find(({ id }) => id === guest)?.nodes, guest).toEqual(hosts);
    }
    return true;
  };
  await until("a true status", isTrue, WAIT);
}

/** Once the step's moves and failures are cleared, no warning may remain. */
async function expectReady(): Promise<void> {
  const host = cluster.machine("node1");
  const moved = "quorate configure show | awk '/^location cli-/ { print $3 }' | sort -u";
  await host.must(`${moved} | xargs -rn1 quorate resource clear && quorate resource cleanup`);
  const isReady = async (): Promise<boolean> => {
    const verdicts = "quorate readiness && quorate wait healthy --timeout 15s && quorate check";
    expect(await printed(host, verdicts)).toMatch(/^READY.* exit 0$/);
    return true;
  };
  await until("the verdicts READY and OK", isReady, { ...WAIT, pollMs: 2_000 });
  await expectRecovery();
}

function expectNoHarm(name: string, killed: ReadonlySet<Guest>): void {
  const all = GUESTS.map((guest) => ({
    guest,
    ...experienceOf(disk.pulses(guest), checkedUntilMs),
  }));
  checkedUntilMs = performance.now();
  measured(`longest gap in ${name}`, Math.max(...all.map(({ longestGapMs }) => longestGapMs)));
  expect(all).toMatchObject(
    GUESTS.map((guest) => ({ guest, staleWrites: 0, reboots: killed.has(guest) ? 1 : 0 })),
  );
  expect(cluster.fencings()).toEqual([]);
}
