/**
 * The part of the agent `Filesystem` that identifies disks, and the work that an administrator does
 * on them. Source: docs/internals/disks.md.
 */
import type { XmlElement } from "@quorate/cib";
import type { BootId, NodeName } from "@quorate/core";
import { type Operation, type RunOutcome, isLook, isProbe } from "@quorate/executor";
import { Violation } from "../checks/violation.ts";
import type { AgentWork } from "../daemons/agents.ts";
import type { Machine } from "../machine.ts";
import type { World } from "../world.ts";
import { originalName } from "./judge/call.ts";
import { DiskContinuity, type DiskState } from "./judge/disk-continuity.ts";
import { type Mounted, judgeMount } from "./judge/disk-judge.ts";
import { descendants, idOf, pairsOf } from "./judge/elements.ts";
import { type Lun, SiteLuns, wwidOf } from "./site-luns.ts";
import { type Pairs, type Site, primitivesOf } from "./site.ts";

const RC = { error: 1, wrongDisk: 5, notRunning: 7, blocked: 201, inUse: 202, otherDisk: 203 };
/** The exit code of a start that only asks the DC for the grant of its disk. */
export const ASKS_FOR_DISK: number = RC.otherDisk;
const READ_MS = 10;
/** How long a monitor waits for a stalled disk. */
const STALLED_MS = 2_000;

interface Mount {
  readonly lun: Lun;
  readonly device: string;
  readonly report: string;
  /** True from a start under the rules of feature level 10 until its first monitor. */
  awaitsUse: boolean;
}

export class SiteDisks {
  readonly luns: SiteLuns;
  readonly continuity: DiskContinuity = new DiskContinuity();
  /** True once the cluster's feature level promises that a resource stays on its disk. */
  isGuarded = false;
  readonly #world: World;
  /** The right `device` of each resource. */
  readonly #devices: ReadonlyMap<string, string>;
  /** By boot and resource. An entry counts only while the resource is active. */
  readonly #mounts = new Map<string, Mount>();
  /** The boot in which a program such as fsck holds each LUN. */
  readonly #holders = new Map<Lun, BootId>();
  /** The resources that were refused the LUN which they are meant to have. */
  readonly #refused = new Set<string>();
  #stalledUntilMs = 0;

  constructor(world: World, { resources }: Site) {
    this.#world = world;
    this.#devices = new Map(
      primitivesOf(resources).flatMap(({ id, parameters = {} }) =>
        parameters["device"] === undefined ? [] : [[id, parameters["device"]] as const],
      ),
    );
    this.luns = new SiteLuns(this.#devices.values());
  }

  /** Adds the disk to a call. `begin` does all other work of the agent. */
  begin(node: Machine, operation: Operation, begin: () => AgentWork): AgentWork {
    const { agent, task, resource, meta, parameters } = operation;
    if (agent.type !== "Filesystem") return begin();
    const found = this.#read(node.name, parameters);
    const sought = meta["quorate_disk_sought"];
    if (sought !== undefined) {
      const disk = `uuid=${found.lun.uuid} recorded=${this.luns.has(sought) ? "yes" : "no"}`;
      return answer(RC.notRunning, { disk });
    }
    const isMounted = node.active.has(resource);
    if (this.#holders.get(found.lun) === node.bootId && !this.#world.mutated("holder-unnoticed"))
      return answer(isLook(operation) ? RC.inUse : task === "stop" ? RC.blocked : RC.error);
    if (task === "start" && !isMounted) {
      const refusal = this.#refusalOf(node, operation, found);
      if (refusal !== null) return refusal;
      this.#mount(node, operation, found);
    }
    const isStalled = isMounted && this.#world.queue.nowMs < this.#stalledUntilMs;
    if (isStalled && task === "stop")
      this.#object(`a stall of all disks gets ${node.name} fenced: the stop of ${resource} hangs`);
    if (isStalled && this.#world.mutated("stall-fails-monitor")) return answer(RC.error);
    const work = begin();
    const durationMs = isStalled ? Math.max(work.durationMs, STALLED_MS) : work.durationMs;
    return { ...work, durationMs, end: () => this.#withDisk(node, operation, work.end()) };
  }

  /** Does nothing if the disk is mounted. */
  format(device: string): void {
    const lun = this.luns.homeOf(device);
    if (this.#isMounted(lun)) return;
    Object.assign(lun, { uuid: `${lun.name}-${this.#world.queue.nowMs}`, number: 0 });
  }

  /** Does nothing if the disk is mounted. */
  copy(device: string, node: NodeName): void {
    if (!this.#isMounted(this.luns.behind(device, node))) this.luns.copy(device, node);
  }

  /** Puts an earlier state of the file system on its LUN. Does nothing if it is mounted. */
  rollBack(device: string): void {
    const lun = this.luns.homeOf(device);
    if (this.#isMounted(lun) || lun.version === 0) return;
    Object.assign(lun, { number: 0, version: 0 });
  }

  /** Lets a program on the node hold the disk exclusively, unless it is mounted. */
  hold(device: string, node: NodeName): void {
    const lun = this.luns.behind(device, node);
    if (!this.#isMounted(lun)) this.#holders.set(lun, this.#world.nodes.get(node)!.bootId);
  }

  release(): void {
    this.#holders.clear();
  }

  stall(lastsMs: number): void {
    this.#stalledUntilMs = this.#world.queue.nowMs + lastsMs;
  }

  /** Returns the UUID that the administrator accepts. */
  accept(resource: string): string {
    this.#refused.delete(resource);
    this.continuity.onAccepted(resource);
    return this.luns.homeOf(this.#devices.get(originalName(resource))!).uuid;
  }

  /** Returns the script lines that give each resource its own disk again. */
  leftovers(configuration: XmlElement): readonly string[] {
    if (this.#devices.size === 0) return [];
    if (this.luns.hasWrongLinks) return ["restore-links"];
    if (this.#holders.size > 0) return ["release-disks"];
    const primitives = descendants(configuration).filter(({ name }) => name === "primitive");
    const corrections = primitives.flatMap((element) => {
      const right = this.#devices.get(originalName(idOf(element)));
      const isWrong =
        right !== undefined && pairsOf(element, "instance_attributes")["device"] !== right;
      return isWrong ? `set-parameter ${idOf(element)} device ${right}` : [];
    });
    if (corrections.length > 0) return corrections;
    // The cluster cannot see that a device leads to another disk than the mounted one
    const remounts = this.#mounted
      .filter(({ resource, lun }) => lun !== this.#homeOf(resource)?.name)
      .map(({ resource, node }) => `crash ${resource} ${node}`);
    const refused = primitives.map(idOf).filter((id) => this.#refused.has(id));
    return [...remounts, ...refused.map((id) => `accept-disk ${id}`)];
  }

  #refusalOf(node: Machine, operation: Operation, found: Mount): AgentWork | null {
    const { resource, meta } = operation;
    const { lun, report } = found;
    const isGranted = (meta["quorate_disk"] ?? report) === report;
    // The number can be read only after the mount
    const reason = otherUuid(operation, lun) ?? (isGranted ? olderCopy(operation, lun) : null);
    if (reason === null && isGranted) return null;
    this.#world.note(`  ${resource} on ${node.name} ${reason ?? "asks for"} ${report}`);
    if (reason === null) return answer(RC.otherDisk, { disk: report });
    this.#object(this.continuity.onRefused(resource, stateOf(lun)));
    if (lun === this.#homeOf(resource)) this.#refused.add(resource);
    return answer(RC.wrongDisk, { exitReason: `it ${reason} ${report}` });
  }

  #mount(node: Machine, { resource, meta }: Operation, mount: Mount): void {
    const { lun } = mount;
    if (!this.#isWrittenOff(node))
      this.#object(judgeMount({ node: node.name, resource, lun: lun.name }, this.#users));
    const number = meta["quorate_disk_number"];
    if (number !== undefined) lun.number = Math.max(Number(number), lun.number + 1);
    this.#mounts.set(keyOf(node, resource), { ...mount, awaitsUse: this.isGuarded });
    this.#refused.delete(resource);
  }

  #withDisk(node: Machine, operation: Operation, outcome: RunOutcome): RunOutcome {
    const { task, resource, intervalMs, meta } = operation;
    const mount = this.#mountOf(node, resource);
    if (task === "stop" || outcome.status !== "done" || mount === undefined) return outcome;
    const { lun, report: disk } = mount;
    if (outcome.rc !== 0) return { ...outcome, disk };
    const wrong = isProbe(operation)
      ? (otherUuid(operation, lun) ?? olderCopy(operation, lun))
      : null;
    if (wrong !== null)
      return { ...outcome, rc: RC.error, exitReason: `it ${wrong} ${disk}`, disk };
    // What is mounted by hand may become the resource's disk
    if (!this.#mounts.has(keyOf(node, resource))) this.continuity.onMountedByHand(resource);
    if (mount.awaitsUse && !this.#isWrittenOff(node)) {
      const exists = (uuid: string): boolean => this.luns.has(uuid);
      if (task === "start") this.#object(this.continuity.onStarted(resource, stateOf(lun), exists));
      if (intervalMs > 0) this.#use(resource, mount);
    }
    const knowsNumber = task !== "start" || "quorate_disk_number" in meta;
    return { ...outcome, disk, ...(knowsNumber && { diskNumber: lun.number }) };
  }

  #use(resource: string, mount: Mount): void {
    mount.awaitsUse = false;
    mount.lun.version = this.#world.queue.nowMs;
    this.continuity.onUsed(resource, mount.device, stateOf(mount.lun));
  }

  #object(objection: string | null): void {
    if (objection !== null) this.#world.fail(new Violation(`site: ${objection}`));
  }

  get #mounted(): readonly Mounted[] {
    const nodes = [...this.#world.nodes.values()].filter((node) => !this.#isWrittenOff(node));
    return nodes.flatMap((node) =>
      [...node.active].flatMap((resource) => {
        const lun = this.#mountOf(node, resource)?.lun.name;
        return lun === undefined ? [] : { node: node.name, resource, lun };
      }),
    );
  }

  /** The mounts, and the programs that hold a disk. */
  get #users(): readonly Mounted[] {
    const programs = [...this.#holders].flatMap(([{ name: lun }, bootId]) =>
      [...this.#world.nodes.values()]
        .filter((node) => node.powered && node.bootId === bootId)
        .map(({ name }) => ({ node: name, resource: "fsck", lun })),
    );
    return [...this.#mounted, ...programs];
  }

  #isMounted({ name }: Lun): boolean {
    return this.#mounted.some(({ lun }) => lun === name);
  }

  #homeOf(resource: string): Lun | undefined {
    const device = this.#devices.get(originalName(resource));
    return device === undefined ? undefined : this.luns.homeOf(device);
  }

  /** A mount that was made by hand has the right `device`. */
  #mountOf(node: Machine, resource: string): Mount | undefined {
    const device = this.#devices.get(originalName(resource));
    if (device === undefined || !node.active.has(resource)) return undefined;
    return this.#mounts.get(keyOf(node, resource)) ?? this.#read(node.name, { device });
  }

  #read(node: NodeName, { device = "", uuid_is_shared }: Pairs): Mount {
    const lun = this.luns.behind(device, node);
    const wwid = wwidOf(lun) === null ? "" : ` wwid=${wwidOf(lun)}`;
    const copies = uuid_is_shared === "true" ? " copies=yes" : "";
    return { lun, device, report: `uuid=${lun.uuid}${wwid}${copies}`, awaitsUse: false };
  }

  #isWrittenOff({ name, bootId }: Machine): boolean {
    const { power } = this.#world;
    return power.liedAbout(bootId) || power.isBlocked(name);
  }
}

function otherUuid({ meta }: Operation, { uuid }: Lun): string | null {
  const required = meta["quorate_disk_required"] ?? `uuid=${uuid}`;
  return required === `uuid=${uuid}` ? null : "refuses the other disk";
}

function olderCopy({ meta }: Operation, { number }: Lun): string | null {
  return number < Number(meta["quorate_disk_minimum"] ?? 0) ? "refuses the older copy" : null;
}

function answer(rc: number, more: Partial<RunOutcome> = {}): AgentWork {
  const end = (): RunOutcome => ({ status: "done", rc, exitReason: "", ...more });
  return { durationMs: READ_MS, end, onKill: () => {} };
}

function stateOf(lun: Lun): DiskState {
  return { name: lun.name, uuid: lun.uuid, wwid: wwidOf(lun), version: lun.version };
}

function keyOf({ bootId }: Machine, resource: string): string {
  return `${bootId} ${resource}`;
}
