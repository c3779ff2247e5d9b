/** The ports of a step: its own machine, the job's server there, and the cluster. */
import type { NodeName } from "@quorate/core";
import type { Database } from "./find-database.ts";
import type { DebianCluster } from "./job.ts";
import type { SyncRecord } from "./record.ts";
import type { Control } from "./rejoin/ports.ts";
import type { Change } from "./resources.ts";
import { type Calls, callsOf } from "./task.ts";

/** Each change is atomic and durable, except `removeTree`. A text has one character per byte. */
export interface Files {
  /** Returns null if the directory is missing. */
  list(directory: string): readonly string[] | null;
  read(path: string): string | null;
  write(path: string, text: string): void;
  /** Also makes the missing parents. An existing directory is left as it is. */
  makeDirectory(path: string, mode: number): void;
  /** Fails if the target is a directory with entries. */
  rename(from: string, to: string): void;
  removeFile(path: string): void;
  removeTree(path: string): void;
  /** Identifies the file system that has this path. */
  diskOf(path: string): string;
}

/** The position is that of the WAL which a primary has written, or a standby has applied. */
export interface ServerState {
  readonly isInRecovery: boolean;
  readonly isStreaming: boolean;
  readonly position: bigint;
}

export interface Tools {
  /** Returns null unless the directory has a readable control file. */
  readControl(directory: string): Control | null;
  /** Runs pg_createcluster, which also writes the configuration directory. */
  createCluster(options: { readonly directory: string; readonly locale: string }): void;
  /** Copies a server into an empty directory, and returns the number of bytes. */
  baseBackup(options: { readonly login: string; readonly directory: string }): number;
  /** Has the agent's helper replace the data, and returns its last words. */
  recopy(): string;
  /** Returns a setting as the files give it. */
  configured(name: string): string;
  isRunning(): boolean;
  /** Starts the server outside the cluster, and returns when it answers or recovers. */
  start(settings: Readonly<Record<string, string>>): void;
  /** Shuts the server down in order, if it runs. */
  stop(): void;
  reload(): void;
  checkpoint(): void;
  /** Returns null while the server accepts no connections. Fails if it has exited. */
  readState(): ServerState | null;
  /** Returns the end of the WAL of another server. */
  positionAt(login: string): bigint;
  /** Returns when the standbys have confirmed a commit. */
  commitAt(login: string): void;
  /** Creates the replication role, or gives it the password and the rights that it needs. */
  grantReplication(): void;
  dropReplication(): void;
  /** Creates a role and its database, unless they exist. */
  createApplication(name: string, verifier: string): void;
  forgetRecoveryTargets(): void;
  /** Writes the replication password for libpq. The cluster generates it if it has none. */
  storePassword(path: string): void;
  findCluster(name: string): DebianCluster | null;
  /** Starts or stops a server as Debian does. */
  controlCluster(name: string, action: "start" | "stop"): void;
}

export interface CopyStatus {
  readonly node: NodeName;
  /** `changing` covers a failed copy, and one with an operation in progress. */
  readonly role: "primary" | "standby" | "changing" | "stopped";
  readonly isPromotable: boolean;
  /** The reason of a failed start, or null. */
  readonly startFailure: string | null;
}

export interface CopyFault {
  readonly node: NodeName | null;
  readonly text: string;
  readonly isSetup: boolean;
}

export interface SharedText {
  readonly path: string;
  /** Default: the file as this node has it. */
  readonly text?: string;
}

export interface Cluster {
  /** Includes every change that the cluster has acknowledged. */
  readDefinition(): { readonly database: Database | null; readonly record: SyncRecord };
  /** Returns an entry for each node that is online. */
  readCopies(): readonly CopyStatus[];
  /** Checks the running copies anew. `isSetup` marks a fault of the settings or access rules. */
  findFaults(): readonly CopyFault[];
  /** `check` fails as the change would, and has the agents validate it. */
  change(changes: readonly Change[], mode: "check" | "store"): void;
  cleanUp(node: NodeName): void;
  readShared(path: string): string;
  /** Returns when each of these nodes that runs has the files, whatever it had before. */
  share(files: readonly SharedText[], nodes: readonly NodeName[]): void;
  /** Has this node write the shared files of a directory. */
  fetchShared(directory: string): void;
  forgetShared(directory: string): void;
}

export interface Time {
  nowMs(): number;
  sleep(ms: number): void;
  /** Shows what the step is waiting for. */
  progress(text: string): void;
}

export interface Host extends Files, Tools, Cluster, Time {}

export const host: Calls<Host> = callsOf<Host>();
