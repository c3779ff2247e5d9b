/** The ports of a rejoin that rewind. */
import { isIP } from "node:net";
import { basename } from "node:path";
import { QuorateError } from "@quorate/core";
import {
  type Performers,
  type RejoinPorts,
  type Route,
  type SourceState,
  parseRewind,
  positionOf,
} from "@quorate/database";
import { failureOf } from "./agent-shell.ts";
import type { CopyPorts } from "./copy-ports.ts";
import type { FactPorts } from "./fact-ports.ts";
import { LONG, type Machine, keptPath, renameBeside } from "./machine.ts";

type RewindPorts = Omit<RejoinPorts, keyof FactPorts | keyof CopyPorts>;

const RESOLVE = { timeoutMs: 1000 };
const QUERY = { timeoutMs: 20_000 };
const CHECKPOINT = { timeoutMs: 600_000 };
/** The messages of pg_rewind that `parseRewind` needs come before its lines of progress. */
const HEAD_LENGTH_MAX = 65_536;

/** It also fails if the role lacks one of the four grants that pg_rewind needs. */
const STATE = `select pg_postmaster_start_time(), current_setting('is_superuser'),
    pg_has_role('pg_read_all_stats', 'usage'),
    greatest(timeline_id, case when current_setting('server_version_num')::int >= 160000
      then min_recovery_end_timeline end),
    (select sum((pg_stat_file('pg_wal/' || name, true)).size)
      from pg_ls_dir('pg_wal', true, false) name),
    length(pg_read_binary_file('PG_VERSION')),
    length(pg_read_binary_file('PG_VERSION', 0, 1, true)),
    (select string_agg(application_name || '=' || flush_lsn, ' ') from pg_stat_replication
      where state = 'streaming' and application_name ~ '^[\\w.-]+$')
  from pg_control_checkpoint(), pg_control_recovery()`;

/** Arguments: the data, the new directory, the summary. The segments are on stdin. */
const SAVE = `umask 077; mkdir "$1/wal" "$1/files"; cd "$0/pg_wal"
  xargs -r cp -t "$1/wal"
  find . -maxdepth 1 -name '*.history' -exec cp -t "$1/wal" {} +
  find "$0" -mindepth 1 -maxdepth 1 ! -name base ! -name global ! -name PG_VERSION \\
    ! \\( -name 'pg_*' ! -type f \\) ! -name 'postmaster.*' ! -name 'quorate.*' \\
    ! -name '*.signal' ! -name current_logfiles -exec cp -a -t "$1/files" {} +
  echo "$2" >"$1/summary"
  find "$1" ! -type l -exec sync {} +`;

/** Arguments: the data, the marker. The segments to put back are on stdin. */
const COMPLETE = `umask 027; cd "$0"; rm -f quorate.* recovery.signal; touch standby.signal
  cd pg_wal
  for file in archive_status/*.ready; do [ ! -e "$file" ] || mv "$file" "\${file%ready}done"; done
  while read -r name; do
    [ -e "$name" ] || { cp "$1/wal/$name" .; touch "archive_status/$name.done"; }
  done`;

export function rewindPorts(machine: Machine): Performers<RewindPorts> {
  const { data, root, owner, shell, withProgress } = machine;
  const marker = `${data}.rewinding`;
  const ask = async (route: Route, sql: string, options = QUERY): Promise<string> => {
    const psql = ["psql", "-XqAtw", "-v", "ON_ERROR_STOP=1", "-c", "set search_path = pg_catalog"];
    const words = ["on_primary", settingsOf(route), ...psql, "-c", sql, "-d"];
    return (await shell.must(words, options)).trim();
  };
  return {
    async readWal(fork) {
      const value = await shell.read(["print_wal", String(fork)], LONG);
      const [end, redo, commits] = [value("position"), positionOf(value("redo")), value("commits")];
      if (!/^\d+$/.test(end) || redo === null || !/^\d+$/.test(commits)) {
        const reason = "its WAL since the last common checkpoint cannot be read";
        throw new QuorateError("QUORATE_NOT_FOUND", reason);
      }
      return { end: BigInt(end), redo, commitsAfterFork: Number(commits) };
    },
    async digestLocalWal({ segment, bytes }) {
      const words = ['head -c "$0" "$1" | sha256sum', String(bytes), `${data}/pg_wal/${segment}`];
      return (await owner.must(["sh", "-c", ...words])).split(" ")[0]!;
    },
    async digestSourceWal(route, { segment, bytes }) {
      const piece = `pg_read_binary_file('pg_wal/${segment}', 0, ${bytes}, true)`;
      return (await ask(route, `select encode(sha256(${piece}), 'hex')`)) || null;
    },
    async resolve(node) {
      const [address = ""] = (await root.run(["getent", "ahosts", node], RESOLVE)).stdout.split(
        " ",
      );
      return isIP(address) === 0 ? null : address;
    },
    askSource: async (route) => stateFrom(await ask(route, STATE)),
    checkpointSource: (route) => ask(route, "checkpoint", CHECKPOINT),
    async save(segments, summary) {
      const saved = keptPath(data, "rewound");
      await shell.must(["create_beside", basename(saved)]);
      await owner.must(["sh", "-ec", SAVE, data, saved, summary], withLines(segments));
      return saved;
    },
    recoverFromCrash: () => shell.must(["recover_alone"], LONG),
    mark: (saved) => renameBeside(shell, saved, marker),
    runRewind: (route) =>
      withProgress("rewind", async (show) => {
        let head = "";
        const onStderr = (chunk: string): void => {
          if (head.length < HEAD_LENGTH_MAX) head += chunk;
          show(chunk);
        };
        // completeRewind syncs the file system once, which is faster than a sync of each file
        const options = ["--no-ensure-shutdown", "--no-sync", "-P", "-D", data, "--source-server"];
        const words = ["on_primary", settingsOf(route), "pg_rewind", ...options];
        const run = await shell.run(words, { ...LONG, onStderr });
        const result = parseRewind(run.code, head);
        if (result === null) throw failureOf("pg_rewind", run);
        return result;
      }),
    restoreLocalFiles: () => shell.must(["restore_local_files"], LONG),
    async completeRewind(segments) {
      await owner.must(["sh", "-ec", COMPLETE, data, marker], withLines(segments));
      await shell.must(["store_identity", data, "rewound"]);
      await shell.must(["hold"]);
      await owner.must(["sync", "-f", data, `${data}/pg_wal`], LONG);
    },
    unmark: () => renameBeside(shell, marker, keptPath(data, "rewound")),
  };
}

/** With `hostaddr`, the host of `primary_conninfo` still selects the password and certificate. */
function settingsOf(route: Route): string {
  return `dbname=postgres${route === null ? "" : ` hostaddr=${route}`}`;
}

function withLines(lines: readonly string[]): { timeoutMs: number; stdin: string } {
  return { ...LONG, stdin: lines.map((line) => `${line}\n`).join("") };
}

function stateFrom(answer: string): SourceState {
  const [startedAt = "", superuser, stats, timeline, bytes, , , senders = ""] = answer.split("|");
  const pairs = [...senders.matchAll(/(\S+)=(\S+)/g)];
  return {
    startedAt,
    isSuperuser: superuser !== "off",
    seesStandbys: stats === "t",
    controlTimeline: Number(timeline),
    streaming: pairs.map(([, name, lsn]) => ({ name: name!, flushed: positionOf(lsn!) ?? 0n })),
    walBytes: Number(bytes),
  };
}
