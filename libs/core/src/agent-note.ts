/** A fault that a resource agent has noticed, and that a restart would not repair. */
import type { ResourceId } from "./ids.ts";

export type AgentNote = StorageNote | GuestNote;

interface StorageNote {
  readonly kind: "stalled" | "space" | "inodes" | "lmdb" | "misplaced";
  readonly resource: ResourceId;
  /** The mount point or the storage directory that has the fault. */
  readonly path: string;
}

interface GuestNote {
  readonly kind: "guest-paused" | "guest-asleep" | "guest-libvirt" | "guest-definition";
  readonly resource: ResourceId;
  /** libvirt's reason for the pause, or an error message. */
  readonly cause: string;
}
