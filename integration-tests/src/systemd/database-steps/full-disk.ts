/** The step in which the disk of PostgreSQL's primary fills up. */
import { execFile } from "node:child_process";
import { statfsSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect } from "vitest";
import { LOCAL_PSQL } from "../../databases/sql-servers.ts";
import { awaitEvent } from "./faults.ts";
import { awaitCommits, expectNoLoss } from "./rows.ts";
import type { Scene } from "./scene.ts";
import { DISK_MB, findPrimary, report, waitFor } from "./site.ts";

const run = promisify(execFile);
/** Less than a WAL segment. */
const ROOM_MB = 8;
/** The server first uses up its recycled segments. */
const USE_UP_WAL = `for segment in $(seq 100); do
    timeout 10 ${LOCAL_PSQL} -c "select pg_logical_emit_message(true, '', '')" \
      -c "select pg_switch_wal()" -c "select pg_logical_emit_message(true, '', '')" || exit 0
  done; exit 1`;

export async function fillPrimaryDisk(scene: Scene): Promise<void> {
  const { cluster, primary, replica } = scene;
  // Shrinking the disk costs no memory, unlike filling it
  const disk = join(cluster.dir, primary.name);
  const { blocks, bfree, bsize } = statfsSync(disk);
  report(`  the disk of ${primary.name} fills up`);
  await resize(disk, Math.ceil(((blocks - bfree) * bsize) / 2 ** 20) + ROOM_MB);
  await awaitEvent(scene, { type: "resource.failed", node: primary.name }, () =>
    primary.must(USE_UP_WAL),
  );
  await waitFor(scene, "a primary with room", async () => {
    const found = await findPrimary(scene);
    return found !== null && found !== primary;
  });
  await expectNoLoss(scene);
  await awaitCommits(scene);
  const successor = await expectNoLoss(scene);
  expect(successor.name).not.toBe(primary.name);
  await waitFor(scene, "a critical verdict on the disk", async () => {
    const { conditions } = await cluster.client(replica.name).status();
    return conditions.some(
      ({ kind, severity }) => kind.startsWith("database-space") && severity === "critical",
    );
  });
  report(`  ${successor.name} commits, and ${primary.name} gets room`);
  await resize(disk, DISK_MB);
}

async function resize(disk: string, sizeMb: number): Promise<void> {
  await run("mount", ["-o", `remount,size=${sizeMb}m`, disk]);
}
