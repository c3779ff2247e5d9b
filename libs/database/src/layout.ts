/** The names of the files, roles and resources that belong to a database. */
import type { ResourceId } from "@quorate/core";

/** A PostgreSQL server, as the parameters of its resource describe it on every node. */
export interface Server {
  readonly bindir: string;
  /** The directory that pg_ctl gets. */
  readonly pgdata: string;
  readonly dataDirectory: string;
  /** The directory of postgresql.conf, or null if that is the data directory. */
  readonly configDirectory: string | null;
  /** Options for postgres, in the shell's syntax. */
  readonly startOptions: string;
  readonly owner: string;
  readonly socketDirectory: string;
  readonly port: number;
}

/** A server in Debian's layout, as `quorate database create` sets it up. */
export interface DebianServer extends Server {
  readonly configDirectory: string;
}

export const OWNER = "postgres";
export const SOCKET_DIRECTORY = "/var/run/postgresql";
export const DEFAULT_PORT = 5432;
export const REPLICATION_ROLE = "quorate_replication";
const CONFIG_ROOT = "/etc/postgresql";

/** Paths in the configuration directory that every node has alike. */
export const SHARED = {
  main: "postgresql.conf",
  access: "pg_hba.conf",
  replication: "conf.d/quorate.conf",
  settings: "conf.d/settings.conf",
} as const;

/** Paths in the configuration directory that belong to one node. */
export const LOCAL = {
  startMode: "start.conf",
  node: "conf.d/quorate-node.conf",
  password: "replication.pgpass",
  /** Names the file system of the data. It also shows that Quorate has set the directory up. */
  disk: "quorate-disk",
} as const;

/** `cluster` is Debian's name of a server, such as `15/main`. */
export function debianServer(cluster: string, port: number, dataDirectory?: string): DebianServer {
  const configDirectory = `${CONFIG_ROOT}/${cluster}`;
  const pgdata = dataDirectory ?? `/var/lib/postgresql/${cluster}`;
  return {
    bindir: `/usr/lib/postgresql/${versionOf(cluster)}/bin`,
    pgdata,
    dataDirectory: pgdata,
    configDirectory,
    startOptions: `-c config_file=${configDirectory}/${SHARED.main}`,
    owner: OWNER,
    socketDirectory: SOCKET_DIRECTORY,
    port,
  };
}

export function clusterOf({ configDirectory }: DebianServer): string {
  return configDirectory.slice(CONFIG_ROOT.length + 1);
}

export function versionOf(cluster: string): string {
  return cluster.split("/")[0]!;
}

export function configFile({ configDirectory }: DebianServer, name: string): string {
  return `${configDirectory}/${name}`;
}

/** Only a node with this file gets the shared ones: another may have a server of its own there. */
export function markerOfCopy({ configDirectory }: Pick<Server, "configDirectory">): string {
  return `${configDirectory}/${LOCAL.disk}`;
}

/** True for a path in the configuration directory that the other nodes need too. */
export function isSharedName(name: string): boolean {
  const isNeeded = /^(?:conf\.d\/)?[^/.][^/]*\.(?:conf|crt|key|pem)$|^environment$/.test(name);
  return isNeeded && !Object.values<string>(LOCAL).includes(name);
}

export interface Names {
  readonly clone: ResourceId;
  readonly address: ResourceId;
  readonly readAddress: ResourceId;
  /** The constraint that lists the nodes with a copy. */
  readonly placement: string;
  /** The node attribute that the read address follows. */
  readonly readable: string;
  readonly secret: string;
}

export function namesOf(name: ResourceId): Names {
  return {
    clone: `${name}-ha`,
    address: `${name}-address`,
    readAddress: `${name}-read-address`,
    placement: `${name}-nodes`,
    readable: `${name}-readable`,
    secret: `${name}-replication`,
  };
}
