/**
 * Demands that a resource stays on the disk that has its data, and that it is not refused there.
 * A resource has used a disk once a recurring monitor has followed its start, because its users
 * start at the same time.
 */
import type { XmlElement } from "@quorate/cib";
import { descendants, idOf, pairsOf } from "./elements.ts";

/** A disk at one moment. */
export interface DiskState {
  readonly name: string;
  readonly uuid: string;
  readonly wwid: string | null;
  readonly version: number;
}

interface Use {
  readonly disk: DiskState;
  readonly device: string;
  /** False once another disk may have been mounted. */
  isLast: boolean;
  isEdited: boolean;
  wasDisabled: boolean;
}

export class DiskContinuity {
  readonly #uses = new Map<string, Use>();
  /** The resources for which an administrator has accepted a disk. */
  readonly #accepted = new Set<string>();
  #configuration: XmlElement | null = null;

  onConfiguration(configuration: XmlElement): void {
    this.#configuration = configuration;
    if (this.#uses.size === 0) return;
    const elements = descendants(configuration);
    for (const [id, use] of this.#uses) {
      const primitive = elements.find((one) => one.name === "primitive" && idOf(one) === id);
      const parameters = primitive && pairsOf(primitive, "instance_attributes");
      if (parameters === undefined || parameters["uuid_is_shared"] === "true") {
        this.#uses.delete(id);
        continue;
      }
      const owners = elements.filter(
        (one) => one === primitive || one.children.includes(primitive!),
      );
      use.isEdited ||= parameters["device"] !== use.device;
      use.wasDisabled ||= owners.some(
        (one) => pairsOf(one, "meta_attributes")["target-role"] === "Stopped",
      );
    }
  }

  onAccepted(resource: string): void {
    this.#accepted.add(resource);
    this.#uses.delete(resource);
  }

  onMountedByHand(resource: string): void {
    const use = this.#uses.get(resource);
    if (use !== undefined) use.isLast = false;
  }

  onUsed(resource: string, device: string, disk: DiskState): void {
    if (this.#accepted.has(resource)) return;
    this.#uses.set(resource, { disk, device, isLast: true, isEdited: false, wasDisabled: false });
    this.onConfiguration(this.#configuration!);
  }

  /** Call for a start that has succeeded. Returns the objection, or null. */
  onStarted(resource: string, disk: DiskState, exists: (uuid: string) => boolean): string | null {
    const use = this.#uses.get(resource);
    if (use === undefined) return null;
    const last = use.disk;
    use.isLast &&= disk.name === last.name && disk.uuid === last.uuid;
    const what = `${resource} has started on ${disk.name}, although it has used ${last.name}`;
    if (disk.uuid === last.uuid)
      return disk.version < last.version ? `an older copy is used: ${what}` : null;
    const isReplaced = (disk.wwid !== null && disk.wwid === last.wwid) || !exists(last.uuid);
    if (!use.isEdited && !(use.wasDisabled && isReplaced)) return `another disk is used: ${what}`;
    this.#uses.delete(resource);
    return null;
  }

  /** Call when an agent refuses a disk. Returns the objection, or null. */
  onRefused(resource: string, { name, uuid, version }: DiskState): string | null {
    const use = this.#uses.get(resource);
    if (use?.isLast !== true || use.disk.name !== name || use.disk.uuid !== uuid) return null;
    if (version < use.disk.version) return null;
    return `the right disk is refused: ${resource} has last used ${name}`;
  }
}
