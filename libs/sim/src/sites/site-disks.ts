/**
 * The disks of a site, and the part of the agent `Filesystem` that identifies them. A device leads
 * to the LUN of the same name until the administrator swaps two. `lun1-copy` has the UUID of
 * `lun1`. A disk whose name begins with `vd` has no WWID. `lun1-alias` is another name of `lun1`.
 */
import type { XmlElement } from "@quorate/cib";
import type { Operation, RunOutcome } from "@quorate/executor";
import { Violation } from "../checks/violation.ts";
import type { AgentWork } from "../daemons/agents.ts";
import type { Machine } from "../machine.ts";
import type { World } from "../world.ts";
import { originalName } from "./judge/call.ts";
import { type Mounted, judgeMount } from "./judge/disk-judge.ts";
import { descendants, idOf, pairsOf } from "./judge/elements.ts";
import { type Pairs, type Site, primitivesOf } from "./site.ts";

export const COPY = "-copy";
const OTHER_DISK = 203;
const READ_MS = 10;

interface Mount {
  readonly lun: string;
  readonly report: string;
}

export class SiteDisks {
  readonly #world: World;
  /** The right `device` of each resource. */
  readonly #devices: ReadonlyMap<string, string>;
  /** The LUN behind each device that has been swapped. */
  readonly #links = new Map<string, string>();
  /** The UUID of each LUN that has been formatted anew. */
  readonly #uuids = new Map<string, string>();
  /** By boot and resource. An entry counts only while the resource is active. */
  readonly #mounts = new Map<string, Mount>();

  constructor(world: World, { resources }: Site) {
    this.#world = world;
    this.#devices = new Map(
      primitivesOf(resources).flatMap(({ id, parameters = {} }) =>
        parameters["device"] === undefined ? [] : [[id, parameters["device"]] as const],
      ),
    );
  }

  /** Adds the disk to a call. `begin` does all other work of the agent. */
  begin(node: Machine, operation: Operation, begin: () => AgentWork): AgentWork {
    const { agent, task, resource, meta } = operation;
    if (agent.type !== "Filesystem") return begin();
    if (task === "start" && !node.active.has(resource)) {
      const mount = this.#read(operation.parameters);
      const granted = meta["quorate_disk"] ?? mount.report;
      if (granted !== mount.report) return this.#refuse(node, resource, mount);
      const objection = judgeMount({ node: node.name, resource, lun: mount.lun }, this.#mounted);
      if (objection !== null && !this.#isWrittenOff(node))
        this.#world.fail(new Violation(`site: ${objection}`));
      this.#mounts.set(keyOf(node, resource), mount);
    }
    const work = begin();
    const end = (): RunOutcome => {
      const outcome = work.end();
      const disk = this.#mountOf(node, resource)?.report;
      const reports = task !== "stop" && outcome.status === "done" && disk !== undefined;
      return reports ? { ...outcome, disk } : outcome;
    };
    return { ...work, end };
  }

  swapLinks(a: string, b: string): void {
    const [first, second] = [this.#lunOf(a), this.#lunOf(b)];
    this.#links.set(a, second).set(b, first);
  }

  restoreLinks(): void {
    this.#links.clear();
  }

  /** Does nothing if the disk is mounted. */
  format(lun: string): void {
    if (this.#mounted.some((one) => one.lun === lun)) return;
    this.#uuids.set(lun, `${lun}-${this.#world.queue.nowMs}`);
  }

  /** Returns the script lines that give each resource its own disk again. */
  leftovers(configuration: XmlElement): readonly string[] {
    if (this.#devices.size === 0) return [];
    if (this.#links.size > 0) return ["restore-links"];
    const corrections = descendants(configuration).flatMap((element) => {
      const right = this.#devices.get(originalName(idOf(element)));
      const isWrong =
        element.name === "primitive" &&
        right !== undefined &&
        pairsOf(element, "instance_attributes")["device"] !== right;
      return isWrong ? `set-parameter ${idOf(element)} device ${right}` : [];
    });
    if (corrections.length > 0) return corrections;
    // The cluster cannot see that a device leads to another disk than the mounted one
    return this.#mounted
      .filter(({ resource, lun }) => lun !== this.#devices.get(originalName(resource)))
      .map(({ resource, node }) => `crash ${resource} ${node}`);
  }

  get #mounted(): readonly Mounted[] {
    const nodes = [...this.#world.nodes.values()].filter((node) => !this.#isWrittenOff(node));
    return nodes.flatMap((node) =>
      [...node.active].flatMap((resource) => {
        const lun = this.#mountOf(node, resource)?.lun;
        return lun === undefined ? [] : { node: node.name, resource, lun };
      }),
    );
  }

  /** A mount that was made by hand has the right disk. */
  #mountOf(node: Machine, resource: string): Mount | undefined {
    const device = this.#devices.get(originalName(resource));
    if (device === undefined || !node.active.has(resource)) return undefined;
    return this.#mounts.get(keyOf(node, resource)) ?? this.#read({ device });
  }

  #read(parameters: Pairs): Mount {
    const lun = this.#lunOf(parameters["device"]!);
    const uuid = this.#uuids.get(lun) ?? lun.replace(COPY, "");
    const copies = parameters["uuid_is_shared"] === "true" ? " copies=yes" : "";
    const wwid = lun.startsWith("vd") ? "" : ` wwid=${lun}`;
    return { lun, report: `uuid=${uuid}${wwid}${copies}` };
  }

  #refuse(node: Machine, resource: string, { report: disk }: Mount): AgentWork {
    this.#world.note(`  ${resource} on ${node.name} asks for ${disk}`);
    const end = (): RunOutcome => ({ status: "done", rc: OTHER_DISK, exitReason: "", disk });
    return { durationMs: READ_MS, end, onKill: () => {} };
  }

  #lunOf(device: string): string {
    return this.#links.get(device) ?? device.replace(/-alias$/, "");
  }

  #isWrittenOff({ name, bootId }: Machine): boolean {
    const { power } = this.#world;
    return power.liedAbout(bootId) || power.isBlocked(name);
  }
}

function keyOf({ bootId }: Machine, resource: string): string {
  return `${bootId} ${resource}`;
}
