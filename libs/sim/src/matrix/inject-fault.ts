/** Gives a node one fault of the table. Nothing that heals random faults ends it. */
import { type NodeName, Prng } from "@quorate/core";
import type { Process } from "../daemons/process.ts";
import { DAEMONS, type NodeProgram, RESPAWN_MS } from "../node-services.ts";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";
import type { DiskFault } from "../world/disk.ts";
import { type LinkFault, PACKET_BYTES_MAX } from "../world/network.ts";
import {
  FAULTS,
  FAULT_PARAMETERS,
  type FaultId,
  type MachineFaultId,
  PROGRAMS,
  PROGRAM_FAULTS,
  type Program,
  type ProgramFault,
} from "./table.ts";

export interface LastingFault {
  readonly fault: FaultId;
  readonly node: NodeName;
}

interface Target {
  readonly world: World;
  readonly node: SimNode;
  readonly pauseToleranceMs: number;
  /** The changes that a repair must undo, besides the state that `repair` resets. */
  readonly undos: Repair[];
  isRepaired: boolean;
}

export type Repair = () => void;

type Inject = (target: Target) => void;

const FOR_EVER_MS = 1e9;
/** bin/quorate-bus-server checks its disk this often. */
const BUS_DISK_CHECK_MS = 5_000;

const MACHINE_FAULTS: Readonly<Record<MachineFaultId, Inject>> = {
  "power-loss": losePower,
  freeze: ({ node }) =>
    node.pause({ lastsMs: FOR_EVER_MS, stopsClock: false, buffered: 0, readsFirst: false }),
  deaf: breakLink("deaf"),
  mute: breakLink("mute"),
  "bus-blocked": breakLink("no-tcp"),
  "udp-blocked": breakLink("no-udp"),
  "large-packets-dropped": dropLargePackets,
  "link-flapping": (target) => flap(target, FAULT_PARAMETERS.flapping),
  "link-flapping-slowly": (target) => {
    const { downMs, upMs } = FAULT_PARAMETERS.flappingSlowly;
    flap(target, { downMs: downMs + target.pauseToleranceMs, upMs });
  },
  "disk-full": refuseWrites("full"),
  "disk-read-only": refuseWrites("read-only"),
  "disk-slow": ({ node }) => void node.disk.faults.add("slow"),
  "disk-hung": ({ node }) => void node.disk.faults.add("hung"),
  "process-table-full": ({ node }) => void (node.canSpawn = !node.powered),
  "fence-device-dead": destroyFenceDevice,
  "power-loss-with-fence-device": (target) => {
    destroyFenceDevice(target);
    losePower(target);
  },
};

export function injectLastingFault(
  world: World,
  { fault, node: name }: LastingFault,
  pauseToleranceMs: number = world.pauseToleranceMs,
): Repair {
  world.note(`LASTING FAULT of ${name}: ${fault}`);
  world.bus.modelServers();
  const node = world.nodes.get(name)!;
  const target: Target = { world, node, pauseToleranceMs, undos: [], isRepaired: false };
  const { bootId } = node;
  if (FAULTS[fault].endsWithBoot === true)
    target.undos.push(() => {
      if (node.bootId === bootId) node.powerOff();
    });
  inject(target, fault);
  return () => repair(target);
}

function inject(target: Target, fault: FaultId): void {
  for (const program of PROGRAMS)
    for (const how of PROGRAM_FAULTS)
      if (fault === `${program}-${how}`) return breakProgram(target, program, how);
  MACHINE_FAULTS[fault as MachineFaultId](target);
}

/** Removes the cause, and starts the programs that are down. A machine that is off stays off. */
function repair(target: Target): void {
  const { world, node } = target;
  target.isRepaired = true;
  for (const undo of target.undos) undo();
  node.unplugged = false;
  node.services.broken.clear();
  node.disk.faults.clear();
  node.disk.endStalls();
  world.power.replaceDeadDevices();
  if (world.sbd !== null) world.sbd.isDead = false;
  for (const program of [...DAEMONS, "watchdog", "nats-server"] as const)
    controlsOf(node, program).start();
}

/** The machine's own power supply fails, so its fence device still reports "on". */
function losePower({ node }: Target): void {
  node.unplugged = true;
  node.powerOff();
}

function breakLink(fault: LinkFault): Inject {
  return ({ world, node, undos }) => void undos.push(world.network.breakLink(node.name, fault));
}

/** A quiet cluster sends only small packets, so a client makes one larger change. */
function dropLargePackets({ world, node: { name: node }, undos }: Target): void {
  undos.push(world.network.breakLink(node, "small-mtu"));
  const client = [...world.nodes.values()].find(({ name, up }) => name !== node && up);
  if (client === undefined) return;
  const requestId = `large-${world.nextNumber()}`;
  const setting = { node: client.name, name: "large", value: "x".repeat(PACKET_BYTES_MAX) };
  const atMs = client.time().wallMs;
  client.request(requestId, { kind: "attribute", ...setting, atMs, requestId }, () => {});
}

function flap(target: Target, rhythm: { readonly downMs: number; readonly upMs: number }): void {
  const { world, node, isRepaired } = target;
  if (isRepaired) return;
  world.queue.after(rhythm.downMs, world.network.breakLink(node.name, "down"));
  world.queue.after(rhythm.downMs + rhythm.upMs, () => flap(target, rhythm));
}

/** The nats-server is restarted without JetStream: see docs/reference/jetstream.md. */
function refuseWrites(fault: DiskFault): Inject {
  return ({ world: { prng }, node }) => {
    node.disk.faults.add(fault);
    node.natsServer?.after(prng.below(BUS_DISK_CHECK_MS), () => {
      node.killNatsServer();
      node.clock.after(RESPAWN_MS, () => node.startNatsServer());
    });
  };
}

/** With SBD, the device is the shared disks. */
function destroyFenceDevice({ world: { sbd, power }, node }: Target): void {
  if (sbd !== null) sbd.isDead = true;
  power.destroyDevicesOf(node.name);
}

function breakProgram(target: Target, program: Program, how: ProgramFault): void {
  const { world, node } = target;
  const name = program === "fencing-gateway" ? "gateway" : program;
  const { process, kill, start } = controlsOf(node, name);
  if (how === "hung") return process()?.hang();
  if (how === "dead") {
    node.services.broken.add(name);
    return kill();
  }
  const prng = new Prng(world.prng.below(2 ** 31));
  const { least, most } = FAULT_PARAMETERS.crashLoopMs;
  const crash = (): void => {
    if (target.isRepaired) return;
    if (!node.clock.isPaused) kill();
    world.queue.after(RESPAWN_MS, start);
    world.queue.after(RESPAWN_MS + least + prng.below(most - least), crash);
  };
  crash();
}

interface Controls {
  readonly process: () => Process | null;
  readonly kill: () => void;
  readonly start: () => void;
}

function controlsOf(node: SimNode, program: NodeProgram): Controls {
  const { services } = node;
  const { watchdog } = services;
  if (program === "nats-server") {
    const start = (): void => node.startNatsServer();
    return { process: () => node.natsServer, kill: () => node.killNatsServer(), start };
  }
  if (program === "watchdog") {
    const process = (): Process | null => watchdog?.process ?? null;
    const canStart = (): boolean => node.up && process() === null && services.canStart(program);
    return {
      process,
      kill: () => watchdog?.crash(),
      start: () => {
        if (canStart()) watchdog?.start();
      },
    };
  }
  return {
    process: () => services.processOf(program),
    kill: () => services.kill(program),
    start: () => services.start(program),
  };
}
