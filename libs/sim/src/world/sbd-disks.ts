/**
 * One to three shared SBD disks. Each node's path to each disk can fail on its own. The real driver
 * and the real watchdog loop read and write the sectors.
 */
import { type NodeName, Prng, type Timers, assert } from "@quorate/core";
import {
  type DeviceResult,
  type DeviceRun,
  type DiskAccess,
  type DiskPorts,
  type DiskResult,
  createDisk,
  runProcedure,
  runSbd,
} from "@quorate/fencing-gateway";
import type { Process } from "../daemons/process.ts";
import { SbdSurvival } from "../checks/sbd-survival.ts";
import type { Machine } from "../machine.ts";
import type { EventQueue } from "./event-queue.ts";

/**
 * - `errors`, `write errors`: requests fail.
 * - `hangs`: requests time out. A write still reaches the disk when the fault ends.
 * - `slow`: requests take seconds, so a read may be outdated when it returns.
 * - `drops writes`: writes succeed, but change nothing.
 */
export const PATH_FAULTS = ["errors", "hangs", "slow", "write errors", "drops writes"] as const;
export type PathFault = (typeof PATH_FAULTS)[number];

export const SBD_DEVICE_ID = "sbd";
export const SBD_SECTOR_BYTES = 512;
const DISK_BYTES = 511 * SBD_SECTOR_BYTES;
const TIMEOUTS = { watchdog: 1, allocate: 1, loop: 1, msgwait: 2 };
const LATENCY_MS_MAX = 10;
const SLOW_MS_MAX = 2_000;
const HUNG_POLL_MS = 250;
const NOTHING = new Uint8Array(0);

/** Adds an SBD fence device to a simulated CIB. Its timeout leaves room for one hung disk. */
export function withSbdDevice(cib: string): string {
  const timeouts = ["off", "reboot"].map(
    (action) => `<nvpair id="sbd-${action}" name="pcmk_${action}_timeout" value="12s"/>`,
  );
  const device =
    `<primitive id="${SBD_DEVICE_ID}" class="stonith" type="fence_sbd">` +
    `<instance_attributes id="sbd-parameters">${timeouts.join("")}</instance_attributes>` +
    "</primitive>";
  return cib.replace("</resources>", `${device}</resources>`);
}

export class SbdDisks {
  readonly paths: readonly string[];
  readonly survival: SbdSurvival;
  /** Called after a gateway's write has reached a disk. */
  onMessage: (path: string, sector: number) => void = () => {};
  readonly #queue: EventQueue;
  readonly #prng: Prng;
  readonly #shared = new Map<string, Uint8Array>();
  /** The private disks of nodes that were attached to copies by mistake. */
  readonly #copies = new Map<NodeName, ReadonlyMap<string, Uint8Array>>();
  /** By node and path. */
  readonly #faults = new Map<string, PathFault>();
  #messages = 0;

  constructor(queue: EventQueue, seed: number) {
    this.#queue = queue;
    this.#prng = new Prng(seed ^ 0x5bd);
    this.survival = new SbdSurvival(queue);
    this.paths = Array.from({ length: 1 + this.#prng.below(3) }, (_, at) => `/disk${at + 1}`);
    for (const [at, path] of this.paths.entries()) {
      const disk = new Uint8Array(DISK_BYTES);
      this.#shared.set(path, disk);
      const ports: DiskPorts = {
        access: (access, _timeoutMs, onResult) => onResult(apply(disk, access)),
        timers: { nowMs: () => 0, after: () => () => {} },
      };
      const header = { uuid: String(at + 1).repeat(32), timeouts: TIMEOUTS };
      runProcedure(createDisk(path, header), ports, ({ ok }) => assert(ok, "the disk is created"));
    }
  }

  /** A null fault repairs the node's paths. */
  setFault(node: NodeName, paths: readonly string[], fault: PathFault | null): void {
    for (const path of paths) {
      if (fault === null) this.#faults.delete(`${node}${path}`);
      else this.#faults.set(`${node}${path}`, fault);
    }
  }

  hasFault(node: NodeName, path: string): boolean {
    return this.#faults.has(`${node}${path}`);
  }

  /**
   * Gives a node that is off its own copies of the disks, until `heal`. The copies have the same
   * UUIDs.
   */
  attachCopies(node: NodeName): void {
    this.#copies.set(node, new Map([...this.#shared].map(([path, disk]) => [path, disk.slice()])));
  }

  /** Zeroes a sector, as `sbd message NODE clear` does. */
  erase(path: string, sector: number): void {
    this.#shared.get(path)!.fill(0, sector * SBD_SECTOR_BYTES, (sector + 1) * SBD_SECTOR_BYTES);
  }

  heal(): void {
    this.#faults.clear();
    for (const node of this.#copies.keys()) this.survival.disturbed(node);
    this.#copies.clear();
    this.onMessage = () => {};
  }

  /** The disk that a node reaches through a path. */
  diskOf(node: NodeName, path: string): Uint8Array {
    return (this.#copies.get(node) ?? this.#shared).get(path)!;
  }

  /** The disk port of a node's watchdog service. */
  watcherAccess(node: Machine, process: Process): DiskPorts["access"] {
    return (access, timeoutMs, onResult) => {
      if (access.kind === "write" || this.hasFault(node.name, access.path)) {
        this.survival.disturbed(node.name);
      } else this.survival.reads(node.name, access.path);
      this.#access({ node, process, access, timeoutMs }, onResult);
    };
  }

  /** The ports of one device call of a node's gateway. */
  gatewayPorts(node: Machine, process: Process, timers: Timers): DiskPorts {
    return {
      timers,
      access: (access, timeoutMs, onResult) =>
        this.#access({ node, process, access, timeoutMs }, (result) => {
          const isMessage = access.kind === "write" && result.kind === "done";
          if (isMessage) this.onMessage(access.path, access.sector);
          onResult(result);
        }),
    };
  }

  /** Performs a device call of a node's gateway. Returns a function that aborts it. */
  drive(
    run: DeviceRun,
    { node, process }: { readonly node: Machine; readonly process: Process },
    onResult: (result: DeviceResult) => void,
  ): () => void {
    this.#messages += 1;
    const sender = { node: node.name, paths: this.paths, nonce: `message-${this.#messages}` };
    const timers = process.timers(() => node.time(), this.#prng);
    const ports = this.gatewayPorts(node, process, timers);
    return runSbd(run, { sender, ports }, (result) => process.after(0, () => onResult(result)));
  }

  #access(
    request: { node: Machine; process: Process; access: DiskAccess; timeoutMs: number },
    onResult: (result: DiskResult) => void,
  ): void {
    const { node, process, access, timeoutMs } = request;
    const { name, bootId } = node;
    const key = `${name}${access.path}`;
    const fault = this.#faults.get(key);
    const isWrite = access.kind === "write";
    const latencyMs = (): number =>
      1 + this.#prng.below(fault === "slow" ? SLOW_MS_MAX : LATENCY_MS_MAX);
    const isRunning = (): boolean => node.powered && node.bootId === bootId;
    const answer = (result: DiskResult): void => process.after(latencyMs(), () => onResult(result));
    const writeLate = (): void => {
      if (!isRunning()) return;
      if (this.#faults.get(key) === "hangs") this.#queue.after(HUNG_POLL_MS, writeLate);
      else apply(this.diskOf(name, access.path), access);
    };
    if (fault === "hangs") {
      process.after(timeoutMs, () => onResult({ kind: "timedOut", why: "no answer" }));
      if (isWrite) writeLate();
    } else if (fault === "errors" || (fault === "write errors" && isWrite)) {
      answer({ kind: "failed", why: "EIO" });
    } else if (fault === "drops writes" && isWrite) {
      answer({ kind: "done", bytes: NOTHING });
    } else {
      this.#queue.after(latencyMs(), () => {
        if (isRunning()) answer(apply(this.diskOf(name, access.path), access));
      });
    }
  }
}

function apply(disk: Uint8Array, access: DiskAccess): DiskResult {
  const at = access.sector * SBD_SECTOR_BYTES;
  if (access.kind === "read") {
    return { kind: "done", bytes: disk.slice(at, at + access.count * SBD_SECTOR_BYTES) };
  }
  disk.set(access.bytes, at);
  return { kind: "done", bytes: NOTHING };
}
