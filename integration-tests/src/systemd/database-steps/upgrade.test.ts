/** Upgrades a database cluster of the last release node by node, while a client commits. */
import { describe, expect, onTestFinished, test } from "vitest";
import { makeWorkstation } from "../../databases/client-machine.ts";
import { FENCING } from "../../databases/database-cluster.ts";
import { recipeAt } from "../../databases/guide.ts";
import { MARIADB, POSTGRESQL } from "../../databases/sql-servers.ts";
import { INSTALL, LIMIT_MS, canInstall, installRelease } from "../bus/old-cluster.ts";
import { LAST_RELEASE } from "../bus/old-package.ts";
import { initAndJoin } from "../machines/init-and-join.ts";
import { observe } from "../machines/observed-cluster.ts";
import { makeSystemdMachines } from "../machines/systemd-machines.ts";
import { awaitFencing, restorePower } from "./faults.ts";
import { expectRecovery } from "./recovery.ts";
import { awaitCommits, expectNoLoss } from "./rows.ts";
import { printLogs } from "./run-steps.ts";
import { report, setUpDatabase } from "./site.ts";

// Skipped without root or the release's commit
describe.runIf(canInstall(LAST_RELEASE))(
  "a cluster of the last release",
  { timeout: LIMIT_MS },
  () => {
    test.each([POSTGRESQL, MARIADB])("with $name is upgraded, and fails over", async (server) => {
      const site = await startOldSite();
      try {
        const recipe = recipeAt(LAST_RELEASE, server.name);
        const database = await setUpDatabase(site, server, { recipe });
        const primary = await expectRecovery(database);
        const after = site.cluster.events.mark();
        for (const machine of site.cluster.machines.values()) {
          report(`upgrade of ${machine.name}`);
          await machine.must(`${INSTALL} ./quorate_*.deb && quorate upgrade restart`, LIMIT_MS);
          expect((await expectRecovery(database)).name).toBe(primary.name);
        }
        await primary.must("quorate upgrade finish");
        const types = site.cluster.events.find({ after }).map(({ type }) => type);
        expect(types.filter((type) => /^resource\.(?:failed|stopped)/.test(type))).toEqual([]);
        await awaitFencing(database, primary);
        await expectNoLoss(database);
        await awaitCommits(database);
        await restorePower(primary);
        await expectRecovery(database);
        report(`all copies have all ${database.writer.written().length} rows`);
      } catch (error) {
        await printLogs(site);
        throw error;
      }
    });
  },
);

async function startOldSite() {
  const hardware = {
    machines: 3,
    quorate: "Debian package",
    servers: true,
    diskMb: 4_096,
  } as const;
  const cluster = observe(await makeSystemdMachines(hardware));
  const workstation = makeWorkstation(cluster.dir);
  const close = async () => {
    await workstation.remove();
    await cluster.close();
  };
  onTestFinished(close);
  const machines = [...cluster.machines.values()];
  await Promise.all(
    machines.map(async (machine) => {
      await machine.powerOn();
      await installRelease(machine, LAST_RELEASE);
    }),
  );
  await initAndJoin(machines, {});
  await machines[0].must(`echo '${FENCING}' | quorate configure load update -`);
  await cluster.settled();
  return { cluster, workstation, close };
}
