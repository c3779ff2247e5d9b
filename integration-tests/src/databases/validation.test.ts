/** Debian's agents validate, as previews and readiness make them, without changing a file. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { startSystemdCluster } from "../systemd/machines/cluster.ts";
import type { ObservedCluster } from "../systemd/machines/observed-cluster.ts";
import { HAS_MACHINES } from "../systemd/machines/systemd-machines.ts";

const RESOURCES = {
  pgsql:
    "pgctl=$(echo /usr/lib/postgresql/*/bin/pg_ctl) pgdata=$(echo /var/lib/postgresql/*/main) " +
    "config=$(echo /etc/postgresql/*/main/postgresql.conf) socketdir=/run/postgresql " +
    "rep_mode=sync node_list=node1 master_ip=10.77.0.80 promotable notify=true",
  mysql: "config=/etc/mysql/my.cnf",
  nginx: "configfile=/etc/nginx/nginx.conf status10url=http://localhost/",
  apache: "configfile=/etc/apache2/apache2.conf",
  redis: "promotable notify=true",
  nfsserver: "nfs_shared_infodir=/srv/nfsinfo",
  exportfs: "directory=/srv clientspec=10.77.0.0/24 fsid=1",
  Filesystem: "device=/dev/sdb directory=/srv/disk fstype=ext4",
};

/** Lists each file with the time of its last change, except those of Quorate and systemd. */
const FILES = `find / /run /run/lock /dev/shm -xdev -regextype egrep \\
  -regex '/(proc|sys|(run|var/lib|var/cache)/(private|quorate.*|systemd)|(run|var)/log/journal)' \\
  -prune -o -type d -printf '%p %m %U\\n' -o -printf '%p %C@\\n'`;

let cluster: ObservedCluster;
const must = (command: string): Promise<string> => cluster.machine("node1").must(command);

async function changesBy(work: () => Promise<void>): Promise<readonly string[]> {
  const before = new Set((await must(FILES)).split("\n"));
  await work();
  return [...before.symmetricDifference(new Set((await must(FILES)).split("\n")))];
}

describe.runIf(HAS_MACHINES)("validate-all changes no file", () => {
  beforeAll(async () => {
    const commands = ["quorate property set stonith-enabled=false"];
    cluster = await startSystemdCluster({ machines: 1, servers: true, commands });
  });
  afterAll(() => cluster?.close());

  const creations = Object.entries(RESOURCES).map(
    ([type, words]) => `quorate resource create ${type} ocf:heartbeat:${type} ${words} --disabled`,
  );

  test("in a preview", async () => {
    const changes = await changesBy(async () => {
      for (const command of creations)
        expect(await must(`${command} --dry-run 2>&1`)).not.toMatch(/not checked|says on this/);
    });
    expect(changes).toEqual([]);
  });

  test("in the checks of readiness and preflight", async () => {
    await must(creations.join(" && "));
    await must("quorate crm crm_resource --wait");
    // The probes have made the agents' changes for real
    await must(`sed -i '/pgsql RA/d' /etc/postgresql/*/main/postgresql.conf
      rm -rf /var/lib/pgsql /run/nginx.pid /run/apache2 /srv/nfsinfo`);
    const changes = await changesBy(async () => {
      expect(await must("quorate readiness; quorate preflight || true")).toContain(
        "8 of 8 possible starts",
      );
    });
    expect(changes).toEqual([]);
  });
});
