/** Types docs/recipes/two-rooms.md, and inflicts the losses that its steps predict. */
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { until } from "../../testbed/until.ts";
import {
  type PageReader,
  STEP_MS,
  WAIT_MS,
  makePageReader,
  sectionsOf,
} from "../docs-page-runner.ts";
import { alarmsIn } from "../lasting-faults/user-view.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { type HolderWatch, watchHolders } from "../two-nodes/holder-watch.ts";
import { type Room, type Site, startSite } from "./site.ts";

const SECTIONS = sectionsOf("docs/recipes/two-rooms.md");
const wait = { timeout: WAIT_MS, interval: 1_000 };
/** Longer than `initialDeadTimeMs`, after which a rebooted node would give its peer up. */
const REVENGE_MS = 75_000;

let site: Site;
let reader: PageReader;
let holders: HolderWatch;
let beganAtMs: number;

describe.runIf(HAS_MACHINES)("two rooms and a witness", { timeout: STEP_MS }, () => {
  beforeAll(async () => {
    site = await startSite();
    reader = makePageReader(site.cluster.machines);
  }, STEP_MS);
  afterAll(() => site?.close());
  beforeEach(() => {
    holders = watchHolders(site.cluster);
    beganAtMs = Date.now();
    for (const { offs } of site.rooms) offs.length = 0;
  });
  afterEach(() => expect(holders.stop(), "two copies").toEqual([]));

  test("with only BMCs, the readiness and the health warn of a power loss", async () => {
    await follow(1);
    const pager = `{ name: pager, kind: webhook, url: "${site.pager.url}" }`;
    await type(`echo '${pager}' > pager.yaml && quorate notify add pager.yaml`);
    // Each dead device would otherwise take 80 s
    await type("quorate property set stonith-timeout=15s");
    await follow(2);
    expect(await type("quorate readiness")).toMatch(/NOT for a power loss of\s+node1,\s+node2/);
    await expect.poll(conditions, wait).toContain("power-loss");
  });

  test("a node that dies with its BMC raises an alarm, and nothing takes over", async () => {
    const { active, idle } = roles();
    await active.setPlugged(false);
    await alarmAbout(active);
    expect(holders.holdings()).toEqual([]);
    expect((await idle.machine.run("quorate check")).code).toBe(2);
    await active.setPlugged(true);
    await recover();
    expect(idle.offs).toEqual([]);
  });

  test("with a PDU as the second level, the same loss ends in a failover", async () => {
    await follow(3);
    await expect.poll(conditions, wait).not.toContain("power-loss");
    const { active, idle } = roles();
    await active.setPlugged(false);
    await servedBy(idle);
    expect([active.offs, idle.offs]).toEqual([["pdu"], []]);
    await active.setPlugged(true);
    await recover();
  });

  test("the labels reach the readiness and the status", async () => {
    await follow(4);
    const { nodes } = await site.cluster.status();
    const labels = nodes.map(({ attributes }) => attributes["failure-domains"]);
    expect(labels).toEqual(["room-a", "room-b", "office"]);
  });

  test("the rooms' link is cut: the idle room is fenced, and does not fence back", async () => {
    const { active, idle } = await moveAwayFromDc();
    const boots = active.machine.boots();
    await site.cutLink(({ machine }) => [machine.address]);
    await expect.poll(() => idle.offs, wait).toEqual(["bmc"]);
    await expect.poll(() => idle.machine.isOn(), wait).toBe(true);
    await sleep(REVENGE_MS);
    expect(holders.holdings()).toEqual([`${active.machine.name} address`]);
    await site.cutLink(() => []);
    await recover();
    expect([idle.offs, active.offs, active.machine.boots()]).toEqual([["bmc"], [], boots]);
  });

  test("the cut takes the way to the fence devices too: one copy, and an alarm", async () => {
    const { active, idle } = await moveAwayFromDc();
    const boots = active.machine.boots();
    await site.cutLink(({ machine, deviceAddresses }) => [machine.address, ...deviceAddresses]);
    await alarmAbout(idle);
    expect(holders.holdings()).toEqual([`${active.machine.name} address`]);
    await site.cutLink(() => []);
    await servedBy(active);
    await recover();
    expect([active.offs, active.machine.boots()]).toEqual([[], boots]);
  });
});

async function follow(section: number): Promise<void> {
  for (const step of SECTIONS.find(({ title }) => title.startsWith(`${section}.`))!.steps) {
    if (step.kind !== "command") throw new Error(`the recipe has no step of the kind ${step.kind}`);
    const command = step.command.replace(
      /FINGERPRINT(\d)/,
      (_, number) => site.rooms[number - 1]!.fingerprint,
    );
    await reader.run(
      step.on,
      step.want.startsWith("NOT READY") ? `! ${command}` : command,
      step.want,
    );
  }
}

function type(command: string): Promise<string> {
  return site.cluster.machine("node1").must(command);
}

async function conditions(): Promise<string> {
  const { stdout } = await site.cluster.machine("node1").run("quorate health");
  expect(stdout).toMatch(/^Health: /);
  return stdout;
}

function roles(): { active: Room; idle: Room } {
  const held = holders.holdings();
  expect(held).toHaveLength(1);
  const active = site.rooms.find(({ machine }) => held[0] === `${machine.name} address`)!;
  return { active, idle: site.rooms.find((room) => room !== active)! };
}

/** With the DC in the idle room, the room that serves wins only by a handover. */
async function moveAwayFromDc(): Promise<ReturnType<typeof roles>> {
  const { dc } = await site.cluster.status();
  const away = site.rooms.find(({ machine }) => machine.name !== dc)!;
  if (roles().active !== away) {
    await type(`quorate resource move address ${away.machine.name}`);
    await servedBy(away);
  }
  return roles();
}

async function servedBy({ machine }: Room): Promise<void> {
  await expect.poll(() => holders.holdings(), wait).toEqual([`${machine.name} address`]);
}

async function alarmAbout({ machine }: Room): Promise<void> {
  const remedies = () =>
    site.pager.events().flatMap((event) => alarmsIn(event, beganAtMs).map(({ remedy }) => remedy));
  await expect
    .poll(() => remedies().join(), wait)
    .toContain(`quorate fence confirm ${machine.name}`);
}

/** Retries, because a fencing that was under way may still reboot a machine. */
async function recover(): Promise<void> {
  const isHealthy = async (): Promise<boolean> => {
    for (const { machine } of site.rooms) await machine.must("quorate wait healthy --timeout 30s");
    return holders.holdings().length === 1;
  };
  await until("a healthy cluster", isHealthy, {
    timeoutMs: WAIT_MS,
    pollMs: 2_000,
    retryOnError: true,
  });
}
