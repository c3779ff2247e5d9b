/** Finds the settings and access rules in which a PostgreSQL server differs from the others. */
import type { Server } from "./admission.ts";
import type { AccessRule } from "./copy-facts.ts";

export interface Differences {
  /** The settings that `ALTER SYSTEM` has set on this server, but not so on all others. */
  readonly overrides: readonly string[];
  /** The other settings in which it differs from the majority, and "pg_hba.conf". */
  readonly names: readonly string[];
}

/** These may name the node, its paths or its peers. The agent ignores a recovery target. */
const PER_NODE = new RegExp(
  "^(?:primary_(?:conninfo|slot_name)|synchronous_standby_names|cluster_name|listen_addresses|" +
    "port|unix_socket_directories|\\w+_(?:file|directory)|log_filename|recovery_target\\w*)$",
);

export function differencesOf(own: Server, servers: readonly Server[]): Differences {
  const isUneven = (name: string): boolean =>
    servers.some((one) => one.overrides[name] !== own.overrides[name]);
  const overrides = Object.keys(own.overrides).filter(
    (name) => name !== "primary_conninfo" && name !== "primary_slot_name" && isUneven(name),
  );
  // A restart of one server after the other makes a setting differ for a while
  const isExplained = (name: string): boolean =>
    isUneven(name) || servers.some(({ pendingRestart }) => pendingRestart.includes(name));
  const settings = [...new Set(servers.flatMap((one) => Object.keys(one.settings)))].filter(
    (name) =>
      !PER_NODE.test(name) &&
      !isExplained(name) &&
      isInMinority(own, servers, (one) => one.settings[name] ?? ""),
  );
  const waits = (one: Server): string => String(one.synchronousNames.length > 0);
  const withRules = servers.filter(({ accessRules }) => accessRules !== null);
  const hasOtherRules = withRules.includes(own) && isInMinority(own, withRules, comparableRules);
  const hasOtherMode =
    !isExplained("synchronous_standby_names") && isInMinority(own, servers, waits);
  return {
    overrides: overrides.toSorted(),
    names: [
      ...(hasOtherRules ? ["pg_hba.conf"] : []),
      ...(hasOtherMode ? ["synchronous_standby_names"] : []),
      ...settings.toSorted(),
    ],
  };
}

/** In a tie, the first node's value counts, so that a switchover does not change the result. */
function isInMinority(
  own: Server,
  servers: readonly Server[],
  valueOf: (server: Server) => string,
): boolean {
  const groups = [...Map.groupBy(servers, valueOf).values()];
  return !groups.toSorted((a, b) => b.length - a.length)[0]!.includes(own);
}

/**
 * The lines for replication often name the other nodes, or reject the node itself. admission.ts
 * judges their addresses, so only their methods are compared.
 */
function comparableRules({ accessRules }: Server): string {
  const isOfReplication = ({ databases }: AccessRule): boolean =>
    databases.every((name) => name === "replication");
  const rules = accessRules ?? [];
  const ofClients = rules.filter((rule) => !isOfReplication(rule));
  const methods = rules
    .filter((rule) => isOfReplication(rule) && rule.method !== "reject")
    .map(({ type, users, method, options }) => [type, users, method, options].join(" "));
  return JSON.stringify([
    ofClients.map((rule) => ({ ...rule, line: 0 })),
    [...new Set(methods)].toSorted(),
  ]);
}
