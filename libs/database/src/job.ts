/** The values that the steps of a run need. The command plans them, and the log carries them. */
import type { NodeName, ResourceId } from "@quorate/core";
import type { DebianServer, Server } from "./layout.ts";

/** One of the servers that Debian's tools manage on a node. */
export interface DebianCluster {
  /** Such as `15/main`. */
  readonly name: string;
  readonly port: number;
  readonly owner: string;
  readonly dataDirectory: string;
  readonly isRunning: boolean;
  /** The word in `start.conf`: auto, manual or disabled. */
  readonly startMode: string;
  /** True if it has no database, relation or, as far as that is known, role of its own. */
  readonly isEmpty: boolean;
}

interface Common {
  /** Random. It marks the directories that this run has made. */
  readonly id: string;
  /** The primitive. */
  readonly name: ResourceId;
  readonly clone: ResourceId;
  /** The nodes that have a copy when the run is complete. */
  readonly nodes: readonly NodeName[];
}

/** A job that gives nodes their first copy. */
export interface CopyingJob extends Common {
  readonly server: DebianServer;
  /** The floating address of the primary. */
  readonly address: string;
  /** The name and the address of the server that is copied. */
  readonly source: NodeName;
  readonly sourceAddress: string;
  /** The empty default servers that are in the way. */
  readonly displaced: Readonly<Record<NodeName, DebianCluster>>;
}

export interface Adoption {
  readonly system: string;
  readonly startMode: string;
  /** True if the other nodes cannot reach the server before a restart. */
  readonly needsRestart: boolean;
}

export interface CreateJob extends CopyingJob {
  readonly verb: "create";
  readonly prefix: number;
  readonly readAddress: string | null;
  readonly isSynchronous: boolean;
  readonly rewinds: boolean;
  /** The lines of `quorate.conf`, except for the synchronous standbys. */
  readonly settings: Readonly<Record<string, string>>;
  readonly origin:
    | ({ readonly kind: "adopted" } & Adoption)
    | { readonly kind: "new"; readonly locale: string; readonly verifier: string };
}

export interface AddNodeJob extends CopyingJob {
  readonly verb: "add-node";
  readonly node: NodeName;
  /** False if the node replaces a machine of the same name. */
  readonly isNew: boolean;
}

export interface RemoveNodeJob extends Common {
  readonly verb: "remove-node";
  readonly server: DebianServer;
  readonly node: NodeName;
}

export interface CopiesJob extends Common {
  readonly verb: "restart" | "recopy";
  readonly server: Server;
}

export interface RestoreJob extends Common {
  readonly verb: "restore";
  readonly server: Server;
  readonly source: NodeName;
  /** That of the record before the run. */
  readonly generation: number;
  /** The nodes that get a copy of the restored data in this run. */
  readonly replaced: readonly NodeName[];
  /** True if the database replicates as `quorate database create` has set it up. */
  readonly isManaged: boolean;
}

export type Job = CreateJob | AddNodeJob | RemoveNodeJob | CopiesJob | RestoreJob;
