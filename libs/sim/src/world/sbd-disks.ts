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
  decodeMessage,
  decodeSlot,
  encodeMessage,
  runProcedure,
  runSbd,
} from "@quorate/fencing-gateway";
import type { Process } from "../daemons/process.ts";
import { SbdSurvival } from "../checks/sbd-survival.ts";
import { Violation } from "../checks/violation.ts";
import type { Machine } from "../machine.ts";
import type { EventQueue } from "./event-queue.ts";

/**
 * - `errors`, `write errors`: requests fail.
 * - `hangs`: requests time out. A write still reaches the disk when the fault ends.
 * - `slow`: requests take seconds, so a read may be outdated when it returns.
 * - `drops writes`: writes succeed, but change nothing.
 * - `stalls writes`: writes time out, and reads work. Only directed scenarios use it.
 */
export const PATH_FAULTS = ["errors", "hangs", "slow", "write errors", "drops writes"] as const;
export type PathFault = (typeof PATH_FAULTS)[number] | "stalls writes";

export const SBD_DEVICE_ID = "sbd";
export const SBD_SECTOR_BYTES = 512;
const DISK_BYTES = 511 * SBD_SECTOR_BYTES;
const TIMEOUTS = { watchdog: 1, allocate: 1, loop: 1, msgwait: 2 };
const LATENCY_MS_MAX = 10;
const SLOW_MS_MAX = 2_000;
const HUNG_POLL_MS = 250;
const NOTHING = new Uint8Array(0);

/** Adds an SBD fence device to a simulated CIB. Its timeout leaves room for one hung disk. */
export function withSbdDevice(cib: string, extraWaitMs: number): string {
  const seconds = 12 + Math.ceil(extraWaitMs / 1_000);
  const timeouts = ["off", "reboot"].map(
    (action) => `<nvpair id="sbd-${action}" name="pcmk_${action}_timeout" value="${seconds}s"/>`,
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
  /** Called when a read has taken its bytes from a disk, before the reader gets them. */
  onRead: (read: Extract<DiskAccess, { kind: "read" }>) => void = () => {};
  readonly #queue: EventQueue;
  readonly #prng: Prng;
  /** Times the updates of boot lists, so that they do not shift the times of other requests. */
  readonly #listPrng: Prng;
  readonly #shared: ReadonlyMap<string, Uint8Array>;
  /** The private disks of nodes that were attached to copies by mistake. */
  readonly #copies = new Map<NodeName, ReadonlyMap<string, Uint8Array>>();
  /** The nodes whose entry in `#copies` holds unrelated SBD disks. */
  readonly #miswired = new Set<NodeName>();
  /** The nodes whose `watchdog.sbdDevices` names only some of the disks. */
  readonly #configured = new Map<NodeName, readonly string[]>();
  /** By node and path. */
  readonly #faults = new Map<string, PathFault>();
  #messages = 0;
  /** True if no node will ever reach a disk again. */
  isDead = false;

  constructor(
    queue: EventQueue,
    { seed, watchdogTimeoutMs }: { seed: number; watchdogTimeoutMs: number },
  ) {
    this.#queue = queue;
    this.#prng = new Prng(seed ^ 0x5bd);
    this.#listPrng = new Prng(seed ^ 0x5bd_115);
    this.survival = new SbdSurvival(queue, watchdogTimeoutMs);
    this.paths = Array.from({ length: 1 + this.#prng.below(3) }, (_, at) => `/disk${at + 1}`);
    this.#shared = new Map(this.paths.map((path, at) => [path, newDisk(path, at + 1)]));
  }

  /** A null fault repairs the node's paths. */
  setFault(node: NodeName, paths: readonly string[], fault: PathFault | null): void {
    for (const path of paths) {
      if (fault === null) this.#faults.delete(`${node}${path}`);
      else this.#faults.set(`${node}${path}`, fault);
    }
  }

  hasFault(node: NodeName, path: string): boolean {
    return this.isDead || this.#faults.has(`${node}${path}`) || this.#miswired.has(node);
  }

  /**
   * Gives a node that is off its own copies of the disks, until `heal`. The copies have the same
   * UUIDs.
   */
  attachCopies(node: NodeName): void {
    this.#copies.set(node, new Map([...this.#shared].map(([path, disk]) => [path, disk.slice()])));
  }

  /** Connects a node's paths to empty SBD disks with other UUIDs, until `heal`. */
  attachOtherDisks(node: NodeName): void {
    this.#copies.set(node, new Map(this.paths.map((path, at) => [path, newDisk(path, at + 4)])));
    this.#miswired.add(node);
  }

  /** Sets the disks that the node's watchdog service gets at its next starts, until `heal`. */
  configure(node: NodeName, paths: readonly string[]): void {
    this.#configured.set(node, paths);
  }

  pathsOf(node: NodeName): readonly string[] {
    return this.#configured.get(node) ?? this.paths;
  }

  /**
   * Acts like `sbd message NODE reset`, which writes no tag. Returns a function that clears the
   * message wherever it still is.
   */
  sendUntagged(node: NodeName): () => void {
    const bytes = encodeMessage({ command: "reset", from: "root", tag: null }, SBD_SECTOR_BYTES);
    const mailboxes = [...this.#shared.values()].flatMap((disk) => {
      const slot = findSlot(disk, node);
      return slot === null ? [] : [sectorOf(disk, slot + 1)];
    });
    for (const mailbox of mailboxes) mailbox.set(bytes);
    return () => {
      for (const mailbox of mailboxes) if (decodeMessage(mailbox).tag === null) mailbox.fill(0);
    };
  }

  /** Rewrites the headers of the shared disks, and keeps their slots. */
  setMsgwait(seconds: number): void {
    for (const [at, path] of this.paths.entries())
      this.#shared.get(path)!.set(sectorOf(newDisk(path, at + 1, seconds), 0));
  }

  /** Zeroes a sector, as `sbd message NODE clear` does. */
  erase(path: string, sector: number): void {
    this.#shared.get(path)!.fill(0, sector * SBD_SECTOR_BYTES, (sector + 1) * SBD_SECTOR_BYTES);
  }

  heal(): void {
    this.#faults.clear();
    for (const node of this.#copies.keys()) this.survival.disturbed(node);
    for (const node of this.#miswired) this.survival.started(node);
    this.#copies.clear();
    this.#miswired.clear();
    this.#configured.clear();
    this.onMessage = () => {};
  }

  /** The disk that a node reaches through a path. */
  diskOf(node: NodeName, path: string): Uint8Array {
    return (this.#copies.get(node) ?? this.#shared).get(path)!;
  }

  /** The disk port of a node's watchdog service. */
  watcherAccess(node: Machine, process: Process): DiskPorts["access"] {
    return (access, timeoutMs, onResult) => {
      if (access.kind === "write") this.#checkKeepsMessage(node, access);
      const isClaim = access.kind === "write" && !isBootList(access);
      if (isClaim || this.hasFault(node.name, access.path)) this.survival.disturbed(node.name);
      else if (access.kind === "read") this.survival.reads(node.name, access.path);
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
    const sender = {
      node: node.name,
      bootId: node.bootId,
      paths: this.paths,
      nonce: `message-${this.#messages}`,
    };
    const timers = process.timers(() => node.time(), this.#prng);
    const ports = this.gatewayPorts(node, process, timers);
    return runSbd(run, { sender, ports }, (result) => process.after(0, () => onResult(result)));
  }

  /** Invariant 3: a boot that has claimed its slot never erases a message that must reset it. */
  #checkKeepsMessage({ name, bootId }: Machine, { path, sector }: DiskAccess): void {
    if (sector % 2 === 1) return;
    const disk = this.diskOf(name, path);
    const { command, tag } = decodeMessage(sectorOf(disk, sector));
    const isForThisBoot = (tag ?? decodeSlot(sectorOf(disk, sector - 1))).bootId === bootId;
    if (command === "clear" || !isForThisBoot) return;
    throw new Violation(`invariant 3: ${name} erases the SBD message "${command}" on ${path}`);
  }

  #access(
    request: { node: Machine; process: Process; access: DiskAccess; timeoutMs: number },
    onResult: (result: DiskResult) => void,
  ): void {
    const { node, process, access, timeoutMs } = request;
    const { name, bootId } = node;
    const key = `${name}${access.path}`;
    const fault = this.isDead ? "errors" : this.#faults.get(key);
    const isWrite = access.kind === "write";
    const prng = isBootList(access) ? this.#listPrng : this.#prng;
    const latencyMs = (): number => 1 + prng.below(fault === "slow" ? SLOW_MS_MAX : LATENCY_MS_MAX);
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
    } else if (fault === "stalls writes" && isWrite) {
      process.after(timeoutMs, () => onResult({ kind: "timedOut", why: "no answer" }));
    } else if (fault === "errors" || (fault === "write errors" && isWrite)) {
      answer({ kind: "failed", why: "EIO" });
    } else if (fault === "drops writes" && isWrite) {
      answer({ kind: "done", bytes: NOTHING });
    } else {
      this.#queue.after(latencyMs(), () => {
        if (!isRunning()) return;
        answer(apply(this.diskOf(name, access.path), access));
        if (access.kind === "read") this.onRead(access);
      });
    }
  }
}

/** True for a write with which a node lists boots in its slot. Slots are the odd sectors. */
export function isBootList(access: DiskAccess): boolean {
  if (access.kind !== "write" || access.sector % 2 === 0) return false;
  return (decodeSlot(access.bytes).knownBoots ?? []).length > 0;
}

/** Returns the sector of the node's slot, or null. */
export function findSlot(disk: Uint8Array, node: NodeName): number | null {
  for (let sector = 1; sector * SBD_SECTOR_BYTES < disk.length; sector += 2) {
    if (decodeSlot(sectorOf(disk, sector)).name === node) return sector;
  }
  return null;
}

/** The result shares the disk's memory. */
export function sectorOf(disk: Uint8Array, sector: number): Uint8Array {
  return disk.subarray(sector * SBD_SECTOR_BYTES, (sector + 1) * SBD_SECTOR_BYTES);
}

/** The UUID consists of the one `digit`. */
function newDisk(path: string, digit: number, msgwait = TIMEOUTS.msgwait): Uint8Array {
  const disk = new Uint8Array(DISK_BYTES);
  const ports: DiskPorts = {
    access: (access, _timeoutMs, onResult) => onResult(apply(disk, access)),
    timers: { nowMs: () => 0, after: () => () => {} },
  };
  const header = { uuid: String(digit).repeat(32), timeouts: { ...TIMEOUTS, msgwait } };
  runProcedure(createDisk(path, header), ports, ({ ok }) => assert(ok, "the disk is created"));
  return disk;
}

function apply(disk: Uint8Array, access: DiskAccess): DiskResult {
  const at = access.sector * SBD_SECTOR_BYTES;
  if (access.kind === "read") {
    return { kind: "done", bytes: disk.slice(at, at + access.count * SBD_SECTOR_BYTES) };
  }
  disk.set(access.bytes, at);
  return { kind: "done", bytes: NOTHING };
}
