/** Reads the definition of a replicated PostgreSQL from the CIB. */
import {
  type Cib,
  type XmlElement,
  attribute,
  children,
  clusterOption,
  configurationOf,
  descendants,
  effectiveMeta,
  findById,
  findResource,
  isTrue,
  rankedSets,
  readNvpairs,
  templateOf,
} from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { replicatedPrimitives } from "@quorate/health";
import {
  DEFAULT_PORT,
  type DebianServer,
  OWNER,
  SOCKET_DIRECTORY,
  type Server,
  namesOf,
} from "./layout.ts";
import { type SyncRecord, parseRecord } from "./record.ts";

export interface Database {
  /** The primitive. */
  readonly name: ResourceId;
  readonly clone: ResourceId;
  readonly server: Server;
  readonly isDisabled: boolean;
  readonly isInMaintenance: boolean;
  /** True if rules give the nodes different parameters, so that `server` may be wrong. */
  readonly hasRules: boolean;
  readonly record: SyncRecord;
  /** Null unless `quorate database create` has set it up. */
  readonly managed: {
    readonly server: DebianServer;
    readonly nodes: readonly NodeName[];
    readonly address: string;
  } | null;
}

/** Returns the databases of our agent, in CIB order. The provider `rejoin` links to it. */
export function findDatabases(cib: Cib): readonly Database[] {
  return [...replicatedPrimitives(cib)]
    .filter(([, { agent, provider }]) => agent === "pgsqlms" && provider !== "heartbeat")
    .map(([name, { resource: clone }]) => {
      const sets = parameterSets(cib, name);
      const server = serverOf(valuesOf(sets));
      return {
        name,
        clone,
        server,
        isDisabled: effectiveMeta(cib, name, "target-role")?.toLowerCase() === "stopped",
        isInMaintenance: isTrue(effectiveMeta(cib, name, "maintenance")),
        hasRules: sets.some((set) => children(set, "rule").length > 0),
        record: readRecord(cib, name),
        managed: managedPart(cib, name, server),
      };
    });
}

export function readRecord(cib: Cib, name: ResourceId): SyncRecord {
  return parseRecord(clusterOption(cib, `${name}_SYNC_STATE`) ?? "");
}

/** The sets of the primitive and of its template, by precedence. */
function parameterSets({ root }: Cib, id: ResourceId): readonly XmlElement[] {
  const primitive = findResource(root, id);
  const owners = primitive === null ? [] : [primitive, templateOf(root, primitive)];
  return owners.flatMap((one) => rankedSets(one?.children ?? [], "instance_attributes"));
}

function valuesOf(sets: readonly XmlElement[]): ReadonlyMap<string, string> {
  return new Map(sets.toReversed().flatMap((set) => [...readNvpairs(set)]));
}

/** The defaults are the agent's. */
function serverOf(parameters: ReadonlyMap<string, string>): Server {
  const pgdata = parameters.get("pgdata") || "/var/lib/pgsql/data";
  const startOptions = parameters.get("start_opts") ?? "";
  const dataDirectory = parameters.get("datadir") || pgdata;
  const named = /config_file=['"]?(\/[^\s'"]+)\/[^/\s'"]+/.exec(startOptions)?.[1];
  const configDirectory = named ?? pgdata;
  return {
    bindir: parameters.get("bindir") || "/usr/bin",
    pgdata,
    dataDirectory: dataDirectory.replace(/\/+$/, ""),
    configDirectory: configDirectory === dataDirectory ? null : configDirectory,
    startOptions,
    owner: parameters.get("system_user") || OWNER,
    socketDirectory: parameters.get("pghost") || SOCKET_DIRECTORY,
    port: Number(parameters.get("pgport") || DEFAULT_PORT),
  };
}

function managedPart(cib: Cib, name: ResourceId, server: Server): Database["managed"] {
  const names = namesOf(name);
  const { configDirectory } = server;
  const placement = findById(configurationOf(cib.root), names.placement);
  const address = valuesOf(parameterSets(cib, names.address)).get("ip");
  if (placement === null || address === undefined || configDirectory === null) return null;
  const nodes = [...descendants(placement)]
    .filter((one) => one.name === "expression" && attribute(one, "operation") === "ne")
    .flatMap((one) => attribute(one, "value") ?? []);
  return { server: { ...server, configDirectory }, nodes, address };
}
