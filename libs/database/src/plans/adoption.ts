/** Decides whether a running server can be adopted, and which settings it needs for that. */
import { isSameAddress } from "@quorate/health";
import { listensEverywhere } from "../config-text.ts";
import type { DebianCluster } from "../job.ts";
import {
  type DebianServer,
  LOCAL,
  SHARED,
  SOCKET_DIRECTORY,
  clusterOf,
  configFile,
  isSharedName,
  versionOf,
} from "../layout.ts";
import type { SourceSurvey } from "../survey.ts";
import { type SurveyedNode, listed } from "./node-refusals.ts";

export interface Adopted {
  readonly cluster: DebianCluster;
  readonly survey: SourceSurvey;
  /** Why PostgreSQL would not start with the present files, if that is known. */
  readonly complaint: string | null;
}

/** Keeps the WAL for a standby that was away. */
const WAL_KEEP_MB = 1_024;
/** The database's own files must be the last word on these. */
const OWN_SETTINGS = ["hot_standby", "primary_conninfo", "primary_slot_name", "wal_log_hints"];

/** Returns the lines of `quorate.conf`. `source` is null for a new server. */
export function replicationSettings(
  server: DebianServer,
  { source, rewinds }: { readonly source: SourceSurvey | null; readonly rewinds: boolean },
): Readonly<Record<string, string>> {
  const valueOf = (name: string): string | undefined => source?.settings[name]?.value;
  return {
    listen_addresses: "*",
    hot_standby: "on",
    ...(Number(valueOf("wal_keep_size") ?? 0) < WAL_KEEP_MB && { wal_keep_size: "1GB" }),
    ...(rewinds && valueOf("data_checksums") === "off" && { wal_log_hints: "on" }),
    // Debian's own start makes this directory
    ...(versionOf(clusterOf(server)) === "14" && { stats_temp_directory: "pg_stat_tmp" }),
    // The agent does not keep the server's output. Debian's logrotate knows this file
    ...(valueOf("logging_collector") !== "on" && {
      logging_collector: "on",
      log_directory: "/var/log/postgresql",
      log_filename: `postgresql-${clusterOf(server).replace("/", "-")}.log`,
      log_file_mode: "0640",
    }),
  };
}

export function listensOn({ settings }: SourceSurvey, address: string): boolean {
  const value = settings["listen_addresses"]?.value ?? "";
  const isListed = value.split(",").some((one) => isSameAddress(one.trim(), address));
  return isListed || listensEverywhere(value, address);
}

/** Returns the files of the settings that a run neither shares nor writes. */
export function filesToProvide(server: DebianServer, { namedFiles }: SourceSurvey): string[] {
  const within = `${server.configDirectory}/`;
  return namedFiles.filter(
    (path) =>
      !path.startsWith(`${server.dataDirectory}/`) &&
      path !== configFile(server, LOCAL.node) &&
      !(path.startsWith(within) && isSharedName(path.slice(within.length))),
  );
}

export function adoptionRefusals(
  { node, place }: SurveyedNode,
  server: DebianServer,
  { cluster, survey: source, complaint, nodeCount }: Adopted & { readonly nodeCount: number },
): string[] {
  const subject = `${clusterOf(server)} on ${node}`;
  const valueOf = (name: string): string => source.settings[name]?.value ?? "";
  if (source.isInRecovery) return [`${subject} is a standby. Name its primary with --from`];
  const reasons: string[] = [];
  const need = (isMet: boolean, text: string): void => {
    if (!isMet) reasons.push(text);
  };
  need(complaint === null, `${subject} would not restart with its present files: ${complaint}`);
  need(
    cluster.startMode !== "disabled",
    `${subject} could not be restarted. Change "disabled" to "manual" in its start.conf`,
  );
  need(
    !source.hasUnloggedRows,
    `${subject} has rows in unlogged tables, which every start in the cluster deletes. ` +
      "Run ALTER TABLE ... SET LOGGED, or empty them",
  );
  need(place.layoutFault === null, `on ${node}, ${place.layoutFault}`);
  need(
    place.includesConfD,
    `${configFile(server, SHARED.main)} on ${node} must end with include_dir = 'conf.d'`,
  );
  need(
    source.foreignFiles.length === 0,
    `on ${node}, these must be regular files of ${server.owner}: ${listed(source.foreignFiles)}`,
  );
  const access = configFile(server, SHARED.access);
  need(valueOf("hba_file") === access, `${subject} needs hba_file = '${access}'`);
  need(
    valueOf("unix_socket_directories").includes(SOCKET_DIRECTORY.replace("/var", "")),
    `${subject} needs ${SOCKET_DIRECTORY} among its unix_socket_directories`,
  );
  need(valueOf("wal_level") !== "minimal", `${subject} needs wal_level = replica, and a restart`);
  need(
    Number(valueOf("max_wal_senders")) > nodeCount,
    `${subject} needs max_wal_senders = ${nodeCount + 1} or more, and a restart`,
  );
  need(
    valueOf("synchronous_standby_names") === "",
    `${subject} already has synchronous standbys. Remove its synchronous_standby_names first`,
  );
  const { file: namesFile = "" } = source.settings["synchronous_standby_names"] ?? {};
  need(
    namesFile === "",
    `on ${node}, remove synchronous_standby_names from ${namesFile}, and reload`,
  );
  const isOverridden = (name: string): boolean =>
    source.settings[name]?.file.endsWith("/postgresql.auto.conf") === true;
  const restricted = valueOf("listen_addresses") === "*" ? [] : ["listen_addresses"];
  for (const name of [...OWN_SETTINGS, ...restricted].filter(isOverridden))
    reasons.push(`${subject} overrides ${name}. Run ALTER SYSTEM RESET ${name} there, and reload`);
  return reasons;
}
