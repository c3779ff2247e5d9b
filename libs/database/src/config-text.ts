/** Writes and edits the text of PostgreSQL's settings and access rules. */
import type { NodeName } from "@quorate/core";
import { type DebianServer, LOCAL, OWNER, REPLICATION_ROLE, configFile } from "./layout.ts";

export const STANDBY_NAMES = "synchronous_standby_names";

const BLOCK_BEGIN = "# BEGIN Quorate: replication and failover need these rules, in this place";
const BLOCK_END = "# END Quorate";
const SETTING = /^\s*([A-Za-z_][\w.$]*)\s*=?\s*(?:'((?:[^'\\]|\\.|'')*)'|([^\s#']+))/;

/** Sets each value, in the place of its last line if it has one. Null removes a setting. */
export function withSettings(
  text: string,
  settings: Readonly<Record<string, string | null>>,
): string {
  let lines = text === "" ? [] : text.replace(/\n$/, "").split("\n");
  for (const [name, value] of Object.entries(settings)) {
    const isOld = (line: string): boolean => settingName(line) === name.toLowerCase();
    const last = lines.findLastIndex(isOld);
    const added = value === null ? [] : [`${name} = ${quoted(value)}`];
    lines = lines.flatMap((line, at) =>
      at === last ? added : [line].filter((one) => !isOld(one)),
    );
    if (last < 0) lines.push(...added);
  }
  return lines.map((line) => `${line}\n`).join("");
}

/** Returns the last value that the text gives a setting, as it is written there, or null. */
export function settingIn(text: string, name: string): string | null {
  const line = text.split("\n").findLast((one) => settingName(one) === name);
  const [, , quotedValue, plainValue] = SETTING.exec(line ?? "") ?? [];
  return quotedValue ?? plainValue ?? null;
}

function settingName(line: string): string | undefined {
  return SETTING.exec(line)?.[1]?.toLowerCase();
}

function quoted(value: string): string {
  return `'${value.replaceAll("\\", "\\\\").replaceAll("'", "''")}'`;
}

/**
 * A commit waits for as many standbys as may fail together with the primary while the cluster
 * keeps its quorum. So one of the remaining nodes has it.
 */
export function acksFor(nodes: readonly NodeName[]): number {
  return Math.max(1, Math.floor((nodes.length - 1) / 2));
}

export function standbyNames(nodes: readonly NodeName[]): string {
  return `ANY ${acksFor(nodes)} (${nodes.map((node) => `"${node}"`).join(", ")})`;
}

/** True if a value of `listen_addresses` covers all addresses of this one's family. */
export function listensEverywhere(value: string, address: string): boolean {
  const all = ["*", address.includes(":") ? "::" : "0.0.0.0"];
  return value.split(",").some((one) => all.includes(one.trim()));
}

/** Returns the connection string with which a node replicates from `host`. */
export function replicationLogin(server: DebianServer, host: string, node: NodeName): string {
  const passwordFile = configFile(server, LOCAL.password);
  return (
    `host=${host} port=${server.port} user=${REPLICATION_ROLE} ` +
    `passfile=${passwordFile} application_name=${node}`
  );
}

/** The rejected address keeps a server that has the primary's address from following itself. */
export function clusterRules(address: string, prefix: number): string {
  const network = `${address}/${prefix}`;
  return [
    BLOCK_BEGIN,
    `local postgres ${OWNER} peer`,
    `host replication ${REPLICATION_ROLE} ${address}/${address.includes(":") ? 128 : 32} reject`,
    `host replication,postgres ${REPLICATION_ROLE} ${network} scram-sha-256`,
    `${BLOCK_END}\n`,
  ].join("\n");
}

/** The rules of a new database, which the administrator may replace. */
export function defaultRules(address: string, prefix: number): string {
  return [
    "local all all peer",
    "host all all 127.0.0.1/32 scram-sha-256",
    "host all all ::1/128 scram-sha-256",
    `host all all ${address}/${prefix} scram-sha-256\n`,
  ].join("\n");
}

/** Splits pg_hba.conf into the rules of `clusterRules`, which may be empty, and all others. */
export function splitRules(text: string): { readonly fixed: string; readonly own: string } {
  const from = text.indexOf(BLOCK_BEGIN);
  const end = new RegExp(`${BLOCK_END}\\r?(?:\\n|$)`).exec(text.slice(Math.max(from, 0)));
  if (from < 0 || end === null) return { fixed: "", own: text };
  const to = from + end.index + end[0].length;
  return { fixed: text.slice(from, to), own: text.slice(0, from) + text.slice(to) };
}
