/** The tools of a step: thin calls of PostgreSQL's and Debian's programs. */
import { QuorateError } from "@quorate/core";
import {
  COPY_MS,
  type Job,
  LOCAL,
  type Performers,
  RECOVERY_TARGETS,
  REPLICATION_ROLE,
  type Tools,
  positionOf,
} from "@quorate/database";
import { findShippedFiles, scramVerifier } from "@quorate/runtime";
import { controlCluster, listClusters } from "../debian-clusters.ts";
import { CHECKPOINT_MS, localServer, sqlText } from "../local-server.ts";
import { type Accounts, writeFile } from "../owned-files.ts";

export interface ToolParts {
  readonly accounts: Accounts;
  readonly job: Job;
  readonly node: string;
  readonly progress: (text: string) => void;
  readonly replicationPassword: () => Promise<string>;
}

const CREATION_MS = 600_000;
/** These statements must not wait for a standby, and their text must stay out of the log. */
const QUIETLY = `set synchronous_commit = local; set log_statement = 'none';
  set log_min_error_statement = panic; set log_min_duration_statement = -1;`;
const REWIND_FUNCTIONS = [
  "pg_ls_dir(text, boolean, boolean)",
  "pg_stat_file(text, boolean)",
  "pg_read_binary_file(text)",
  "pg_read_binary_file(text, bigint, bigint, boolean)",
];
const hasRole = (name: string): string =>
  `exists (select from pg_roles where rolname = ${sqlText(name)})`;
const STATE = `select pg_is_in_recovery(),
  exists (select from pg_stat_wal_receiver where status = 'streaming'),
  case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_flush_lsn() end`;

export function serverTools(parts: ToolParts): Performers<Tools> {
  const { accounts, job, progress } = parts;
  const { root, owner } = accounts;
  const { bindir, configDirectory, port } = job.server;
  const server = localServer(owner, job.server);
  const showPercent = (chunk: string): void => {
    const percent = [...chunk.matchAll(/(\d+) ?%/g)].at(-1)?.[1];
    if (percent !== undefined) progress(`${percent} %`);
  };
  return {
    readControl: server.readControl,
    configured: server.configured,
    isRunning: server.isRunning,
    start: server.start,
    stop: server.stop,
    reload: server.reload,
    findCluster: async (name) => (await listClusters(accounts, name))[0] ?? null,
    controlCluster: (name, action) => controlCluster(accounts, name, action),

    async createCluster({ directory, locale }) {
      const [version = "", name = ""] = configDirectory!.split("/").slice(-2);
      const layout = ["waldir=", "stats_temp_directory=", "add_include_dir=conf.d"];
      const options = ["--quiet", "--start-conf=disabled", `--port=${port}`, `--locale=${locale}`];
      options.push(`--datadir=${directory}`, ...layout.map((one) => `--pgoption=${one}`));
      const words = ["pg_createcluster", ...options, version, name, "--", "--data-checksums"];
      await owner.must(words, { timeoutMs: CREATION_MS });
      await owner.must(["sync", "-f", configDirectory!, directory], { timeoutMs: CREATION_MS });
    },

    async baseBackup({ login, directory }) {
      let kilobytes = 0;
      const onStderr = (chunk: string): void => {
        kilobytes = Number([...chunk.matchAll(/(\d+)\/\d+ kB/g)].at(-1)?.[1] ?? kilobytes);
        showPercent(chunk);
      };
      const link = `${login} connect_timeout=10 keepalives_idle=10 keepalives_interval=5`;
      const words = [`${bindir}/pg_basebackup`, "-wP", "-c", "fast", "-d", link, "-D", directory];
      await owner.must(words, { onStderr, timeoutMs: COPY_MS });
      return kilobytes * 1_024;
    },

    async recopy() {
      const { pgdata, dataDirectory, startOptions, socketDirectory } = job.server;
      const env = {
        OCF_RESOURCE_INSTANCE: job.name,
        OCF_RESKEY_CRM_meta_on_node: parts.node,
        OCF_RESKEY_bindir: bindir,
        OCF_RESKEY_pgdata: pgdata,
        OCF_RESKEY_datadir: dataDirectory,
        OCF_RESKEY_start_opts: startOptions,
        OCF_RESKEY_system_user: owner.name,
        OCF_RESKEY_pghost: socketDirectory,
        OCF_RESKEY_pgport: String(port),
      };
      const words = [`${findShippedFiles([])}/helpers/postgresql-rejoin`, "--force"];
      const output = await root.must(words, { env, onStderr: showPercent, timeoutMs: COPY_MS });
      const kept = /\/\S+\.lost-[\w-]+/.exec(output.trimEnd().split("\n").at(-1)!)?.[0];
      return `copied the primary${kept === undefined ? "" : `, and kept the old data in ${kept}`}`;
    },

    checkpoint: () => server.query("checkpoint", { timeoutMs: CHECKPOINT_MS }),

    async readState() {
      if (!(await server.isAccepting())) {
        if (await server.isRunning()) return null;
        throw await server.exitError();
      }
      const [recovery, streaming, lsn = ""] = (await server.query(STATE)).split("|");
      const position = positionOf(lsn) ?? 0n;
      return { isInRecovery: recovery === "t", isStreaming: streaming === "t", position };
    },

    async positionAt(login) {
      const sql = "select pg_current_wal_flush_lsn()";
      const position = positionOf(await server.query(sql, { login: `${login} dbname=postgres` }));
      if (position === null) throw new QuorateError("QUORATE_UNSAFE", "the source has no position");
      return position;
    },

    async commitAt(login) {
      // A commit waits for the standbys only if it has written WAL
      const sql =
        "set synchronous_commit = on; select pg_logical_emit_message(true, 'quorate', '')";
      await server.query(sql, { login: `${login} dbname=postgres` });
    },

    async grantReplication() {
      const entry = await owner.must(["head", "-n", "1", `${configDirectory}/${LOCAL.password}`]);
      const password = entry.replace(/^(?:[^:]*:){4}|\n$/g, "").replaceAll(/\\(.)/g, "$1");
      const role = REPLICATION_ROLE;
      await server.query(`${QUIETLY}
        select 'create role ${role}' where not ${hasRole(role)} \\gexec
        alter role ${role} login replication password ${sqlText(scramVerifier(password))};
        grant connect on database postgres to ${role};
        grant execute on function ${REWIND_FUNCTIONS.join(", ")} to ${role};
        grant pg_read_all_stats to ${role};
        select 'grant pg_checkpoint to ${role}' where ${hasRole("pg_checkpoint")} \\gexec`);
    },

    async dropReplication() {
      const role = REPLICATION_ROLE;
      await server.query(`${QUIETLY}
        select 'drop owned by ${role}', 'drop role ${role}' where ${hasRole(role)} \\gexec`);
    },

    async createApplication(name, verifier) {
      const [own, secret] = [sqlText(name), sqlText(verifier)];
      await server.query(`${QUIETLY}
        select format('create role %I login password %L', ${own}, ${secret})
          where not ${hasRole(name)} \\gexec
        select format('create database %1$I owner %1$I', ${own})
          where not exists (select from pg_database where datname = ${own}) \\gexec`);
    },

    async forgetRecoveryTargets() {
      const more = ["action", "inclusive", "timeline"].map((one) => `recovery_target_${one}`);
      // A promotion that takes its history from restore_command cannot be marked as lossless
      const names = [...RECOVERY_TARGETS, ...more, "restore_command"];
      await server.query(names.map((name) => `alter system reset ${name};`).join("\n"));
    },

    async storePassword(path) {
      const password = (await parts.replicationPassword()).replaceAll(/[\\:]/g, "\\$&");
      const text = Buffer.from(`*:*:*:${REPLICATION_ROLE}:${password}\n`).toString("latin1");
      await writeFile(owner, { path, text, umask: "077" });
    },
  };
}
