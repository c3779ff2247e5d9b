/** The step in which a former primary loses its power while `pg_rewind` writes its files. */
import { existsSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { AS_POSTGRES } from "../../databases/created-database.ts";
import { LOCAL_PSQL } from "../../databases/sql-servers.ts";
import {
  awaitFencing,
  blockReplication,
  cutPower,
  restorePower,
  unblockReplication,
} from "./faults.ts";
import { PG_DATA, watchKeptData } from "./manual-acts.ts";
import { awaitCommits, expectNoLoss } from "./rows.ts";
import { type Scene, switchOver } from "./scene.ts";
import { QUERY_MS, awaitReplication, report, waitFor } from "./site.ts";

/** `pg_rewind` copies a file that is no relation in full. At the source, this one is a hole. */
const BALLAST_BYTES = 2 ** 30;
const POLL_MS = 10;
const DIVERGE = `${LOCAL_PSQL} -c "set synchronous_commit = local" \
  -c "insert into numbers select -generate_series(1, 500)"`;

export async function interruptRewind(scene: Scene): Promise<void> {
  // A primary that a restore or an administrator has made is never rewound
  await switchOver(scene);
  await awaitCommits(scene);
  const { replica: victim } = scene;
  const data = (await victim.must(`echo ${PG_DATA}`)).trim();
  const [ballast, marker] = [`${data}/ballast`, `${data}.rewinding`];
  const newlyKept = await watchKeptData(scene, victim);
  await blockReplication(scene, victim);
  await victim.must(DIVERGE, QUERY_MS);
  await awaitFencing(scene, victim);
  await unblockReplication(victim);
  const successor = await expectNoLoss(scene);
  await awaitCommits(scene);

  await successor.must(`${AS_POSTGRES} truncate --size ${BALLAST_BYTES} ${ballast}`);
  await restorePower(victim);
  const copiedBytes = (): number =>
    statSync(join(victim.root, ballast), { throwIfNoEntry: false })?.size ?? 0;
  await waitFor(scene, `${victim.name} to be rewound`, () => copiedBytes() > 0, POLL_MS);
  await awaitFencing(scene, victim, () =>
    victim.pauseDuring(async () => {
      report(`  pg_rewind has written ${copiedBytes()} bytes of the ballast`);
      expect(existsSync(join(victim.root, marker)), marker).toBe(true);
      expect(copiedBytes()).toBeLessThan(BALLAST_BYTES);
      await cutPower(victim);
    }),
  );
  await successor.must(`rm ${ballast}`);

  await restorePower(victim);
  expect((await awaitReplication(scene)).name).toBe(successor.name);
  expect(await newlyKept(), "the half-rewound data is set aside").toHaveLength(1);
  expect(existsSync(join(victim.root, marker)), marker).toBe(false);
}
