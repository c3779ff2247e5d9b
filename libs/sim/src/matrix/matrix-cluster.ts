/**
 * A settled cluster of one shape, with the defaults of a real installation. It runs a monitored
 * service and a promotable clone.
 */
import { type NodeName, assert } from "@quorate/core";
import type { Mutation } from "../faults/mutation.ts";
import type { SimNode } from "../sim-node.ts";
import { World } from "../world.ts";
import type { DevicePlan } from "../world/fence-device-wiring.ts";
import { SBD_DEVICE_ID } from "../world/sbd-disks.ts";
import { PRODUCTION_TIMING } from "../world/timing.ts";
import { DEFAULT_SETTINGS, MONITOR_INTERVAL_MS } from "./expectation.ts";
import { SHAPES, type Shape, type ShapeId } from "./table.ts";

export const SERVICE = "web";
export const PROMOTABLE = "db";

export interface ClusterOptions {
  readonly shape: ShapeId;
  readonly seed: number;
  readonly pauseToleranceMs: number;
  readonly isActiveDc: boolean;
  readonly mutation: Mutation | null;
}

export interface Equipment {
  readonly workers: readonly NodeName[];
  readonly witness: NodeName | null;
  readonly plan: DevicePlan;
  readonly fencing: readonly Shape["fencing"][];
  /** Returns the device of each fencing level. By default there is no topology. */
  readonly levelsOf?: (node: NodeName) => readonly string[];
}

const POLL_MS = 100;
const SETUP_MS_MAX = 120_000;
/** Lets the nodes enter idle mode, announce their watchdogs and claim their SBD slots. */
const SETTLE_MS = 4_000;
/**
 * A new DC checks the fence devices, one node after the other, and writes the results to the log.
 * These writes would reveal a fault that a quiet cluster finds only later.
 */
const DEVICE_CHECKS_MS = { first: 8_000, perNode: 3_000 };
const RESIGN_EVERY_MS = 1_500;

export function nodesOf(shape: ShapeId): readonly NodeName[] {
  return Array.from({ length: SHAPES[shape].nodes }, (_, index) => `n${index + 1}`);
}

export function witnessOf(shape: ShapeId): NodeName | null {
  return SHAPES[shape].hasWitness ? nodesOf(shape).at(-1)! : null;
}

export function dcOf({ nodes }: World): SimNode | undefined {
  return [...nodes.values()].find(({ engine }) => engine?.raftStatus.role === "leader");
}

/** The node that runs both the service and the promoted instance. */
export function activeOf({ nodes }: World): SimNode | undefined {
  return [...nodes.values()].find(
    ({ agents }) => agents.active.has(SERVICE) && agents.promoted.has(PROMOTABLE),
  );
}

export function createCluster(options: ClusterOptions): World {
  const { shape } = options;
  const witness = witnessOf(shape);
  const workers = nodesOf(shape).filter((name) => name !== witness);
  const fencing = [SHAPES[shape].fencing];
  return createEquipped(options, { workers, witness, plan: boards(workers), fencing });
}

export function createEquipped(
  { seed, mutation, pauseToleranceMs }: Omit<ClusterOptions, "shape" | "isActiveDc">,
  equipment: Equipment,
): World {
  const { workers, witness, plan, fencing } = equipment;
  const { watchdogTimeoutMs: timeoutMs } = DEFAULT_SETTINGS;
  const world = new World({
    seed,
    nodes: workers.length + (witness === null ? 0 : 1),
    groups: 0,
    mutation,
    witnesses: witness === null ? [] : [witness],
    edit: () => cibOf(equipment, pauseToleranceMs),
    plan,
    watchdogs: fencing.includes("watchdog"),
    sbd: fencing.includes("sbd"),
    watchdogModel: { timeoutMs, canResetAtOnce: true, feedsOnClose: true },
    monitoredDevices: true,
    backgroundTasks: true,
    idleMode: true,
    timing: PRODUCTION_TIMING,
    checksInvariants: false,
  });
  world.sbd?.setMsgwait((2 * timeoutMs) / 1_000);
  world.bus.modelServers();
  if (witness !== null)
    for (const program of ["executor", "gateway", "notifier"] as const)
      world.nodes.get(witness)!.services.broken.add(program);
  return world;
}

/** Boots the nodes, and runs until the resources and the DC are where the trial needs them. */
export function settle(world: World, { shape, isActiveDc }: ClusterOptions): void {
  settleWithDc(world, {
    mayLead: (node, active) => (node === active) === isActiveDc,
    hasDevices: SHAPES[shape].fencing !== "watchdog",
  });
}

export function settleWithDc(
  world: World,
  {
    mayLead,
    hasDevices,
  }: { mayLead: (node: NodeName, active: NodeName) => boolean; hasDevices: boolean },
): void {
  const { queue, nodes, prng } = world;
  const run = (lastsMs: number): void => {
    assert(queue.nowMs < SETUP_MS_MAX, "the cluster settles");
    world.run(queue.nowMs + lastsMs);
  };
  for (const node of nodes.values()) node.powerOn();
  while (activeOf(world) === undefined) run(POLL_MS);
  const active = activeOf(world)!;
  const isDcRight = (): boolean => {
    const { name = null } = dcOf(world) ?? {};
    return name !== null && !world.witnesses.includes(name) && mayLead(name, active.name);
  };
  while (!isDcRight()) {
    dcOf(world)?.onInput({ kind: "resign" });
    run(RESIGN_EVERY_MS);
  }
  if (hasDevices) run(DEVICE_CHECKS_MS.first + DEVICE_CHECKS_MS.perNode * nodes.size);
  // The fault may strike at any time between two monitors
  run(SETTLE_MS + prng.below(MONITOR_INTERVAL_MS));
  assert(activeOf(world) === active && isDcRight(), "a healthy cluster stays as it is");
}

/** Each machine has its own management board. */
export function boards(nodes: readonly NodeName[]): DevicePlan {
  const devices = nodes.map((node) => ({
    id: `board-${node}`,
    feeds: [node],
    unreachedFrom: new Set<NodeName>(),
  }));
  return { layout: "each", action: "reboot", devices, circuits: [devices.map(({ id }) => id)] };
}

function cibOf(equipment: Equipment, pauseToleranceMs: number): string {
  const { workers, witness, plan, fencing } = equipment;
  const properties = {
    "pause-tolerance": `${pauseToleranceMs}ms`,
    ...(workers.length === 2 && witness === null ? { "two-node": "true" } : {}),
    ...(fencing.includes("watchdog") ? { "stonith-watchdog-timeout": "-1" } : {}),
  };
  const devices = {
    power: plan.devices.map(({ id, feeds }) =>
      deviceXml(id, "fence_simulated", {
        pcmk_host_list: feeds.join(" "),
        quorate_effect: "ends-boot",
        quorate_confirmation: "status",
      }),
    ),
    sbd: [deviceXml(SBD_DEVICE_ID, "fence_sbd", {})],
    watchdog: [],
  };
  const monitor = (id: string, intervalMs: number, role: string): string =>
    `<op id="${id}-${role}" name="monitor" interval="${intervalMs}ms" role="${role}"/>`;
  const primitive = (id: string, operations: string): string =>
    `<primitive id="${id}" class="ocf" provider="quorate" type="Simulated">` +
    `<operations>${operations}</operations></primitive>`;
  const monitors =
    monitor(PROMOTABLE, MONITOR_INTERVAL_MS, "Promoted") +
    monitor(PROMOTABLE, MONITOR_INTERVAL_MS + 1_000, "Unpromoted");
  const resources = [
    primitive(SERVICE, monitor(SERVICE, MONITOR_INTERVAL_MS, "Started")),
    `<clone id="${PROMOTABLE}-clone">`,
    pairsXml("meta_attributes", `${PROMOTABLE}-meta`, { promotable: "true" }),
    primitive(PROMOTABLE, monitors),
    "</clone>",
    ...fencing.flatMap((kind) => devices[kind]),
  ];
  const constraints = [
    // Below the stickiness, so that it decides only the first placement
    `<rsc_colocation id="near" rsc="${SERVICE}" with-rsc="${PROMOTABLE}-clone" ` +
      'with-rsc-role="Promoted" score="10"/>',
    // Every instance may be promoted, and none is preferred
    ...workers.map(
      (node) =>
        `<rsc_location id="promote-${node}" rsc="${PROMOTABLE}-clone" role="Promoted" ` +
        `node="${node}" score="10"/>`,
    ),
  ];
  return [
    '<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9"><configuration>',
    `<crm_config>${pairsXml("cluster_property_set", "cib-bootstrap-options", properties)}`,
    `</crm_config><nodes/><resources>${resources.join("")}</resources>`,
    `<constraints>${constraints.join("")}</constraints>${topologyXml(equipment)}<rsc_defaults>`,
    pairsXml("meta_attributes", "defaults", { "resource-stickiness": "100" }),
    "</rsc_defaults></configuration><status/></cib>",
  ].join("");
}

function topologyXml({ workers, levelsOf }: Equipment): string {
  if (levelsOf === undefined) return "";
  const levels = workers.flatMap((node) =>
    levelsOf(node).map(
      (id, at) =>
        `<fencing-level id="${node}-${id}" target="${node}" index="${at + 1}" devices="${id}"/>`,
    ),
  );
  return `<fencing-topology>${levels.join("")}</fencing-topology>`;
}

function deviceXml(id: string, type: string, parameters: Record<string, string>): string {
  return (
    `<primitive id="${id}" class="stonith" type="${type}">` +
    pairsXml("instance_attributes", `${id}-parameters`, parameters) +
    `<operations><op id="${id}-monitor" name="monitor" interval="60s"/></operations></primitive>`
  );
}

function pairsXml(tag: string, id: string, values: Record<string, string>): string {
  const pairs = Object.entries(values).map(
    ([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`,
  );
  return `<${tag} id="${id}">${pairs.join("")}</${tag}>`;
}
