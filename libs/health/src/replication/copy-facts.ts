/**
 * A node's report on its copy of a database, beside the position. Nodes of release 0.8.0 report
 * none of it. No fact has the value of a setting that could be a secret.
 */

export interface CopyFacts {
  /** Set if the copy is not to be checked, as in maintenance. */
  readonly isExempt?: true;
  readonly storage?: StorageFacts;
  /** Set for a running PostgreSQL. Null if it has answered, but not with these facts. */
  readonly server?: ServerFacts | null;
}

export interface StorageFacts {
  /** The free share of the fullest disk that has data or WAL. Null without a data directory. */
  readonly freePercent: number | null;
  /** A directory whose disk is low on space, or null. */
  readonly lowPath: string | null;
  /** The previous data that the agent has set aside, oldest first. */
  readonly kept: readonly KeptData[];
}

export interface KeptData {
  readonly path: string;
  /** Null if measuring took too long. */
  readonly bytes: number | null;
}

export interface ServerFacts {
  readonly version: string;
  /** The version that a restart would run. Null if it is unknown. */
  readonly installedVersion: string | null;
  /** Why the server would not start with its present files. */
  readonly startFaults: readonly string[];
  /** The names of the settings that wait for a restart. */
  readonly pendingRestart: readonly string[];
  /** A digest of each setting in force that a file has changed from its default, by name. */
  readonly settings: Readonly<Record<string, string>>;
  /** The same for the lines of `ALTER SYSTEM`, without the agent's own. */
  readonly overrides: Readonly<Record<string, string>>;
  /** The standbys that could confirm a commit. Empty if commits do not wait. */
  readonly synchronousNames: readonly string[];
  readonly listenAddresses: readonly string[];
  readonly hasSsl: boolean;
  readonly certificate: CertificateFacts | null;
  readonly accessFile: string;
  /** As the file has them now, which every promotion reloads. Null if it cannot be loaded. */
  readonly accessRules: readonly AccessRule[] | null;
  /** The superusers and replication roles that have a password. */
  readonly rolesWithPassword: readonly string[];
  /** The agent's own login. `address` is null for a socket. */
  readonly agent: { readonly user: string; readonly address: string | null };
  /** How it logs in to a primary. Null without `primary_conninfo`. */
  readonly login: StandbyLogin | null;
  /** The standbys that are connected to it. */
  readonly standbys: readonly ConnectedStandby[];
}

export interface CertificateFacts {
  readonly path: string;
  /** The last day of its validity. */
  readonly until: string;
  readonly state: "valid" | "expiring" | "expired";
}

/** A line of pg_hba.conf. */
export interface AccessRule {
  readonly line: number;
  readonly type: string;
  readonly databases: readonly string[];
  readonly users: readonly string[];
  /** An IP address, a host name or a keyword. Null for `local`. */
  readonly address: string | null;
  readonly netmask: string | null;
  readonly method: string;
  /** A digest, because an option may be a password. */
  readonly options: string;
}

export interface StandbyLogin {
  readonly user: string;
  /** The addresses, host names or socket directories of the primary. */
  readonly hosts: readonly string[];
  readonly sslMode: string;
  /** True if it has a password or a password file. */
  readonly hasPassword: boolean;
  /** The addresses of its machine, as ADDRESS/PREFIX. */
  readonly networks: readonly string[];
}

export interface ConnectedStandby {
  readonly name: string;
  readonly user: string;
  /** Null for a socket. */
  readonly address: string | null;
}
