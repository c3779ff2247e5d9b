/**
 * Tests NFS failover with Debian's agents `nfsserver`, `exportfs` and `nfsnotify`. The host's
 * kernel may have no NFS server, so the test runs a user-space server and fakes
 * /proc/fs/nfsd/threads, which the agent reads. rpcbind, statd, sm-notify and the export table are
 * real.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { HAS_MACHINES } from "../systemd/machines/systemd-machines.ts";
import { measured } from "../testbed/test-cluster.ts";
import { LIMIT_MS, ROWS, WAIT } from "./failover.ts";
import { followSection } from "./guide.ts";
import { type Site, startSite } from "./database-cluster.ts";
import type { Writer } from "./client-machine.ts";

const SERVER = "/usr/local/sbin/user-space-nfs";
const SERVER_SCRIPT = `#!/bin/sh
threads=/proc/fs/nfsd/threads pid=/run/ganesha.pid
runs() { kill -0 "$(cat $pid 2>/dev/null)" 2>/dev/null; }
case $1 in
  start)
    [ -e $threads ] || mount -t tmpfs nfsd /proc/fs/nfsd
    ganesha.nfsd -f /etc/ganesha/cluster.conf -p $pid && echo 8 > $threads ;;
  stop)
    runs && kill $(cat $pid)
    while runs; do sleep 0.2; done
    echo 0 > $threads ;;
  status) runs || exit 3 ;;
esac
`;
const SERVER_SETTINGS = `NFSV4 { Grace_Period = 5; Lease_Lifetime = 5; }
NFS_CORE_PARAM { Protocols = 3, 4; mount_path_pseudo = true; }
EXPORT {
  Export_Id = 1; Path = /srv/nfs/files; Pseudo = /srv/nfs/files;
  Access_Type = RW; Anonymous_Uid = 65534; Anonymous_Gid = 65534;
  SecType = sys; FSAL { Name = VFS; }
}
`;
const FILES = "nfs://10.77.0.100/srv/nfs/files";

let site: Site;
let writer: Writer;

async function serving(observer: string): Promise<string | null> {
  const status = await site.cluster.status(observer).catch(() => null);
  const group = status?.resources.find(({ id }) => id === "nfs")?.children ?? [];
  const nodes = new Set(
    group.map(({ role, failed, nodes: [node] }) => (role === "Started" && !failed ? node : null)),
  );
  return nodes.size === 1 ? ([...nodes][0] ?? null) : null;
}

describe.runIf(HAS_MACHINES)("Files over NFS", { timeout: LIMIT_MS }, () => {
  beforeAll(async () => {
    site = await startSite();
  }, LIMIT_MS);
  afterAll(() => site?.close());

  test("is set up as docs/recipes/databases.md says", async () => {
    const { machines } = site.cluster;
    for (const machine of machines.values()) {
      writeFileSync(join(machine.root, SERVER), SERVER_SCRIPT, { mode: 0o755 });
      writeFileSync(join(machine.root, "etc/ganesha/cluster.conf"), SERVER_SETTINGS);
      const example = "/usr/lib/quorate/deploy/examples/nfs.crm";
      await machine.must(`systemctl enable --now rpcbind.socket
        sed -i 's|nfs_no_notify=true|& nfs_init_script=${SERVER}|' ${example}`);
    }
    await followSection("Files over NFS", machines);
    await expect.poll(() => serving("node1"), WAIT).not.toBeNull();
  });

  test("when the server loses power, another node serves every file", async () => {
    const { cluster, workstation } = site;
    writer = workstation.startWriter(
      `echo $row > /tmp/file && nfs-cp /tmp/file ${FILES}/$row | grep -q copied`,
    );
    const since = (ms: number): number => writer.written().filter(({ atMs }) => atMs > ms).length;
    await expect.poll(() => since(0), WAIT).toBeGreaterThan(ROWS);
    const lost = (await serving("node1"))!;
    const lostMs = Date.now();
    await cluster.machine(lost).powerCut();
    await expect.poll(() => since(lostMs), WAIT).toBeGreaterThan(ROWS);
    const next = writer.written().find(({ atMs }) => atMs > lostMs)!;
    measured("from the power cut to the next file of the client", next.atMs - lostMs);
    // List the acknowledged writes before listing the files, because the client keeps writing
    const written = writer.written();
    const names = new Set(
      workstation
        .must(`nfs-ls ${FILES}`)
        .split("\n")
        .map((line) => line.split(/\s+/).at(-1)),
    );
    expect(written.filter(({ row }) => !names.has(row))).toEqual([]);
  });
});
