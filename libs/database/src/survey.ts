/** The questions that the command asks the nodes before it plans, and their answers. */
import type { DebianCluster } from "./job.ts";
import type { Server } from "./layout.ts";

export interface Network {
  readonly address: string;
  readonly prefix: number;
}

/** The parts of one major version on which the format or the use of the data depends. */
export interface Installation {
  readonly version: string;
  /** The file names of the extension libraries. */
  readonly libraries: readonly string[];
  /** The versions of the libraries that sort text, such as `glibc 2.36, ICU 72`. */
  readonly collation: string;
}

export interface MachineSurvey {
  readonly architecture: string;
  /** Empty without Debian's packages of PostgreSQL. */
  readonly installations: readonly Installation[];
  readonly clusters: readonly DebianCluster[];
  readonly locales: readonly string[];
  readonly listeningPorts: readonly number[];
  readonly networks: readonly Network[];
  /** The probed addresses that a machine uses. */
  readonly answering: readonly string[];
}

export interface Setting {
  readonly value: string;
  /** The file that gives the value. Empty for a default. */
  readonly file: string;
}

/** A running server. */
export interface SourceSurvey {
  readonly system: string;
  readonly isInRecovery: boolean;
  readonly bytes: number;
  /** The agent starts every server as a standby, which empties these tables. */
  readonly hasUnloggedRows: boolean;
  /** The `SURVEYED_SETTINGS`. A value that may hold a password is left empty. */
  readonly settings: Readonly<Partial<Record<string, Setting>>>;
  readonly locales: readonly string[];
  /** The files that its settings name, such as certificates. */
  readonly namedFiles: readonly string[];
  /** The files of its configuration that the server's account does not own, and links. */
  readonly foreignFiles: readonly string[];
}

/** The directories of one server on one node. */
export interface PlaceSurvey {
  /** The entries of the data directory, or null if it is missing. */
  readonly data: readonly string[] | null;
  /** Null unless the data has a readable control file. */
  readonly system: string | null;
  readonly config: readonly string[] | null;
  readonly includesConfD: boolean;
  /** True if `DATA.new` exists. */
  readonly hasUnfinishedCopy: boolean;
  /** Why the data cannot be made or replaced by a rename, or null. */
  readonly layoutFault: string | null;
  readonly freeBytes: number;
  readonly disk: string;
  readonly recordedDisk: string | null;
  readonly missingFiles: readonly string[];
}

/** The text of each file has one character per byte. */
export interface Candidate {
  readonly path: string;
  readonly text: string;
}

export interface Reloaded {
  readonly isRunning: boolean;
  readonly pendingRestart: readonly string[];
  /** The given settings that another file sets later. */
  readonly overridden: readonly { readonly name: string; readonly file: string }[];
}

export interface Questions {
  machine(question: { readonly probed: readonly string[] }): MachineSurvey;
  source(question: { readonly server: Server }): SourceSurvey;
  place(question: { readonly server: Server; readonly files: readonly string[] }): PlaceSurvey;
  /** Starts an empty server with these files. Returns its complaint, or null. */
  trial(question: { readonly server: Server; readonly files: readonly Candidate[] }): string | null;
  reload(question: {
    readonly server: Server;
    readonly file: string;
    readonly names: readonly string[];
  }): Reloaded;
  /** Records the present disk as that of the data. */
  acceptDisk(question: { readonly server: Server }): null;
}

/** These are set by the files of `quorate database`, or decide whether a server can be adopted. */
export const SURVEYED_SETTINGS: readonly string[] = [
  "data_checksums",
  "hba_file",
  "hot_standby",
  "listen_addresses",
  "logging_collector",
  "max_wal_senders",
  "primary_conninfo",
  "primary_slot_name",
  "synchronous_standby_names",
  "unix_socket_directories",
  "wal_keep_size",
  "wal_level",
  "wal_log_hints",
];
