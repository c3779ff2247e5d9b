/**
 * Rule 3: a file system has one holder, whatever resources name it. Pure.
 * Source: docs/internals/disks.md.
 */
import type { XmlElement } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { type DiskUse, readDiskUse, uuidOf } from "@quorate/ocf";
import { limitOf, requiresFencing } from "./limits.ts";
import type { PossibleCopy, Refusal } from "./refusal.ts";

/** A resource that has a file system mounted, or is about to mount it. */
export interface Mount extends Pick<PossibleCopy, "resource" | "node"> {
  /** The agent's report. */
  readonly disk: string;
}

export type PossibleMount = Mount & Pick<PossibleCopy, "basis">;

export interface DiskFacts {
  /** The `configuration` section of the CIB. */
  readonly configuration: XmlElement;
  readonly isLost: (node: NodeName) => boolean;
  /**
   * True if the primitive has had its `device` since before the cluster counted disks, and is not
   * known to have had another UUID than that of the mount.
   */
  readonly predatesRule: (primitive: ResourceId, mount: Mount) => boolean;
}

/** `tolerated`: only the age of the two resources suggests that their disks are copies. */
export type Relation = "compatible" | "tolerated" | "conflicting";

export class DiskRule {
  readonly #facts: DiskFacts;

  constructor(facts: DiskFacts) {
    this.#facts = facts;
  }

  /** Returns null if a start may mount its disk beside the others. */
  check(start: Mount, others: readonly PossibleMount[]): Refusal | null {
    const { configuration, isLost } = this.#facts;
    const holders = others
      .filter((one) => this.relationOf(start, one) === "conflicting")
      .filter((one) => !isLost(one.node) || requiresFencing(configuration, primitiveOf(one)))
      .map(({ resource, node, basis }) => ({ resource, node, role: "started", basis }) as const);
    if (holders.length === 0) return null;
    const { resource, node, disk } = start;
    return { rule: "disk", task: "start", resource, node, holders, detail: uuidOf(disk) };
  }

  relationOf(a: Mount, b: Mount): Relation {
    if (uuidOf(a.disk) !== uuidOf(b.disk)) return "compatible";
    const { configuration, predatesRule } = this.#facts;
    const isSibling = primitiveOf(a) === primitiveOf(b);
    // Rule 1 counts the copies of one resource
    if (isSibling && a.resource === b.resource && a.node === b.node) return "compatible";
    if (isSibling && !limitOf(configuration, primitiveOf(a), "started").isCloned)
      return "compatible";
    const uses = [readDiskUse(a.disk), readDiskUse(b.disk)] as const;
    if (canShare(uses, a.node === b.node)) return "compatible";
    if (isSameLun(uses)) return "conflicting";
    if (uses.some(({ hasCopies, isPerNode }) => hasCopies || (isSibling && isPerNode)))
      return "compatible";
    const areEarlier = [a, b].every((one) => predatesRule(primitiveOf(one), one));
    return areEarlier ? "tolerated" : "conflicting";
  }
}

function canShare([a, b]: readonly [DiskUse, DiskUse], isSameNode: boolean): boolean {
  if (a.isClustered && b.isClustered) return true;
  const areSubvolumes = a.subvolume !== undefined && b.subvolume !== undefined;
  return areSubvolumes && isSameNode && a.subvolume !== b.subvolume;
}

function isSameLun([a, b]: readonly [DiskUse, DiskUse]): boolean {
  return a.wwid !== undefined && a.wwid === b.wwid;
}

function primitiveOf({ resource }: Mount): ResourceId {
  return resource.replace(/:\d+$/, "");
}
