/** The faults and planned work that the DRBD recipe must survive. Nobody cleans up after them. */
import { Prng } from "@quorate/core";
import { expect } from "vitest";
import { until } from "../../testbed/until.ts";
import type { UmlMachine } from "../machines/machine.ts";
import type { UmlMachines } from "../machines/uml-machines.ts";
import { LIMIT_MS, type Roles, WAIT, move, untilPrints } from "./site.ts";
import type { Writers } from "./writers.ts";

export interface Scene extends Roles {
  readonly site: UmlMachines;
  readonly writers: Writers;
}

export interface Step {
  readonly name: string;
  readonly times: number;
  /** The nodes that boot once. No other node may. */
  readonly boots?: readonly (keyof Roles)[];
  /** The only node that may be switched off while it has power. */
  readonly fences?: keyof Roles;
  readonly perform: (scene: Scene) => Promise<void>;
}

const BOTH = ["server", "standby"] as const;
const STEPS: readonly Step[] = [
  { name: "move", times: 5, perform: ({ site }) => move(site) },
  {
    name: "power cut of the primary",
    times: 3,
    boots: ["server"],
    perform: (scene) => lose(scene, "server", "powerCut"),
  },
  {
    name: "power cut of the secondary",
    times: 2,
    boots: ["standby"],
    perform: (scene) => lose(scene, "standby", "powerCut"),
  },
  { name: "power cut of both", times: 2, boots: BOTH, perform: cutBoth },
  {
    name: "panic of the primary",
    times: 1,
    boots: ["server"],
    fences: "server",
    perform: (scene) => lose(scene, "server", "panic"),
  },
  {
    name: "panic of the secondary",
    times: 1,
    boots: ["standby"],
    fences: "standby",
    perform: (scene) => lose(scene, "standby", "panic"),
  },
  { name: "cut replication link", times: 2, perform: cutReplication },
  { name: "rolling reboot during a resync", times: 1, boots: BOTH, perform: rebootDuringResync },
  { name: "rolling reboot that causes a resync", times: 1, boots: BOTH, perform: rebootIntoResync },
  { name: "memory exhaustion", times: 2, perform: exhaustMemory },
];

const ROLLING_REBOOT = "quorate rolling reboot --settle 1s --detach";
const RESOURCE_FILE = "/etc/drbd.d/nfs.res";
/** In the file, the limit outlasts a reboot. */
const SLOW_RESYNC = "c-plan-ahead 0; resync-rate 80k; ";

/** Returns the twenty steps in the order of `seed`. */
export function drawSteps(seed: number): readonly Step[] {
  const steps = STEPS.flatMap((step) => Array.from({ length: step.times }, () => step));
  const prng = new Prng(seed);
  const left = [...steps];
  return steps.flatMap(() => left.splice(prng.below(left.length), 1));
}

/** The cluster must say that the standby's copy is unusable, and refuse to move there. */
export async function expectStaleCopy({ server, standby }: Roles, cause: RegExp): Promise<void> {
  await untilPrints(server, "quorate health", new RegExp(`^Health: WARNING[^]*${cause.source}`));
  await expectNotReady(server);
  const { code, stderr } = await server.run(`quorate resource move nfs ${standby.name}`);
  expect(code).not.toBe(0);
  expect(stderr).toMatch(cause);
  expect(await server.must("drbdadm role nfs")).toMatch(/^Primary/);
}

export async function expectNotReady(node: UmlMachine): Promise<void> {
  const { code, stdout } = await node.run("quorate readiness");
  expect(stdout).toMatch(/^NOT READY/);
  expect(code).toBe(2);
}

async function lose(scene: Scene, role: keyof Roles, fault: "powerCut" | "panic"): Promise<void> {
  const survivor = role === "server" ? scene.standby : scene.server;
  const boot = scene[role].boots() + 1;
  await scene[role][fault]();
  await untilPrints(survivor, "quorate health", /^Health: (WARNING|CRITICAL)/);
  await scene.writers.untilWriting();
  // The fencing switches it on again
  await scene[role].waitForBoot(boot);
}

async function cutBoth({ site }: Scene): Promise<void> {
  await Promise.all(site.nodes.map((node) => node.powerCut()));
  await site.powerOn();
}

async function cutReplication(scene: Scene): Promise<void> {
  await scene.standby.setLink(1, false);
  try {
    await scene.writers.untilWriting();
    await expectStaleCopy(scene, /not\s+current/);
  } finally {
    await scene.standby.setLink(1, true);
  }
}

async function rebootDuringResync(scene: Scene): Promise<void> {
  await rollingReboot(scene.site, async () => {
    await scene.standby.must("drbdadm invalidate nfs");
    await scene.server.must(ROLLING_REBOOT);
    await expectStaleCopy(scene, /Inconsistent/);
    return scene.server;
  });
}

async function rebootIntoResync({ site, server, standby }: Scene): Promise<void> {
  const boots = site.nodes.map((node) => node.boots());
  const findRebooted = (): UmlMachine | null =>
    site.nodes.find((node, index) => node.boots() !== boots[index]) ?? null;
  await rollingReboot(site, async () => {
    await server.must(ROLLING_REBOOT);
    const first = await until("the first reboot", findRebooted, WAIT);
    const source = first === server ? standby : server;
    await source.must("dd if=/dev/zero of=/srv/nfs/bulk bs=1M count=40 conv=fsync,notrunc");
    await untilPrints(source, "cat /proc/drbd", /SyncSource/);
    return source;
  });
}

/** `begin` starts the run and a resync, and returns the node that has the only good copy. */
async function rollingReboot(site: UmlMachines, begin: () => Promise<UmlMachine>): Promise<void> {
  const boots = new Map(site.nodes.map((node) => [node, node.boots() + 1]));
  await editResource(site, `s/fencing /${SLOW_RESYNC}&/`);
  const source = await begin();
  await untilPrints(
    source,
    "quorate rolling status",
    /waiting\s+for\s+replication[^]*Inconsistent/,
  );
  expect(await source.must("cat /proc/drbd")).toContain(
    "ro:Primary/Secondary ds:UpToDate/Inconsistent",
  );
  await editResource(site, `s/${SLOW_RESYNC}//`);
  for (const [node, boot] of boots) await node.waitForBoot(boot);
  await source.must(
    "quorate wait healthy --timeout 8min && quorate rolling status --follow",
    LIMIT_MS,
  );
}

async function editResource({ nodes }: UmlMachines, script: string): Promise<void> {
  await nodes[0]!.must(`sed -i '${script}' ${RESOURCE_FILE} && quorate file push ${RESOURCE_FILE}`);
  await Promise.all(nodes.map((node) => node.must("sync && drbdadm adjust nfs")));
}

async function exhaustMemory({ server }: Scene): Promise<void> {
  await server.must(
    "dmesg --clear && systemd-run --wait --property OOMPolicy=continue exhaust-memory",
  );
  const victims = (await server.must("dmesg")).match(/(?<=Killed process \d+ \()[^)]+/g) ?? [];
  expect([...new Set(victims)]).toEqual(["exhaust-memory"]);
}
