/** The step that restores PostgreSQL to a point in time, while the client keeps writing. */
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import { AS_POSTGRES } from "../../databases/created-database.ts";
import { LOCAL_PSQL } from "../../databases/sql-servers.ts";
import { PG_CONFIG, PG_DATA, PG_PROGRAMS, watchKeptData } from "./manual-acts.ts";
import { awaitCommits, awaitSameRows, expectNoLoss, rowsOf } from "./rows.ts";
import { type Scene, runCommand } from "./scene.ts";
import { QUERY_MS, awaitReplication, awaitStop, report } from "./site.ts";

const BACKUP = "/var/lib/postgresql/backup";
const ARCHIVE = "/var/lib/postgresql/archive";
const ROWS = 8;
/** Separates the target from the commits around it, because it has only milliseconds. */
const MARGIN_MS = 5;

const TAKE_BACKUP = `${AS_POSTGRES} env PGPASSFILE=${PG_CONFIG}/replication.pgpass \
  ${PG_PROGRAMS}/pg_basebackup -c fast --no-slot -D ${BACKUP} \
  -h 10.77.0.100 -U quorate_replication`;
const FORGET_ARCHIVE = `${LOCAL_PSQL} -c "alter system reset restore_command" \
  -c "select pg_reload_conf()"`;

export async function restoreToTime(scene: Scene): Promise<void> {
  const { primary, replica: source, otherReplica, server, writer, givenUp } = scene;
  const newer = [primary, otherReplica];
  await source.must(TAKE_BACKUP);
  await awaitCommits(scene, ROWS);
  const targetMs = Date.now();
  await sleep(MARGIN_MS);
  const mistake = `written-after-${targetMs}`;
  await primary.must(
    `${LOCAL_PSQL} -c "create table mistake as select '${mistake}' from generate_series(1, 3)"`,
    QUERY_MS,
  );
  await awaitCommits(scene, ROWS);
  for (const replica of [source, otherReplica]) await awaitSameRows(scene, { primary, replica });
  const keptLists = await Promise.all(newer.map((machine) => watchKeptData(scene, machine)));

  await source.must(`quorate resource disable ${server.clone}`);
  for (const machine of [source, ...newer]) await awaitStop(scene, machine);
  await source.must(`set -e; ${unpackBackup(targetMs)}`);
  const stoppedMs = Date.now();
  await runCommand(otherReplica, `restore app --from ${source.name}`);

  const later = writer.written().filter(({ atMs }) => atMs > targetMs && atMs < stoppedMs);
  const restored = await rowsOf(scene, source);
  // The first of them may have been committed before the target, and acknowledged after it
  expect(later.slice(1).filter(({ row }) => restored.has(row))).toEqual([]);
  const dropped = later.filter(({ row }) => !restored.has(row));
  for (const { row } of dropped) givenUp.add(row);
  report(`  the restore has dropped ${dropped.length} rows after its target`);
  expect(dropped.length).toBeGreaterThan(ROWS / 2);
  expect((await expectNoLoss(scene)).name).toBe(source.name);

  for (const [index, machine] of newer.entries()) {
    const kept = await keptLists[index]!();
    expect(kept).toHaveLength(1);
    await machine.must(`grep -rqF ${mistake} ${kept[0]}/base ${kept[0]}/pg_wal`);
  }
  await awaitReplication(scene);
  for (const machine of [source, ...newer]) await machine.must(FORGET_ARCHIVE, QUERY_MS);
  await source.must(`rm -r ${ARCHIVE}`);
}

/** Leaves the data as a backup tool does. The WAL of the replaced copy serves as the archive. */
function unpackBackup(targetMs: number): string {
  const time = new Date(targetMs).toISOString().replace("T", " ").replace("Z", "+00");
  return `data=${PG_DATA}
    mv $data ${ARCHIVE}
    mv ${BACKUP} $data
    echo "restore_command = 'cp ${ARCHIVE}/pg_wal/%f %p'" >>$data/postgresql.auto.conf
    echo "recovery_target_time = '${time}'" >>$data/postgresql.auto.conf
    ${AS_POSTGRES} touch $data/recovery.signal`;
}
