/** A site that followed the NFS recipe of release 0.6.0 is warned, and can correct it safely. */
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { formCluster } from "../machines/form-cluster.ts";
import { HAS_UML, type UmlMachines } from "../machines/uml-machines.ts";
import { LIMIT_MS, follow, makeSite, move, stepsOf, untilOkAndReady, untilPrints } from "./site.ts";
import { startWriters } from "./writers.ts";

const OLD_PREPARATION = `set -e
apt install -y nfs-kernel-server
systemctl disable --now nfs-server
mkdir -p /srv/nfs
echo "10.77.0.100 nfs" >> /etc/hosts`;
const OLD_SETUP = `set -e
mkfs.ext4 -q -F /dev/sdb && mount /dev/sdb /srv/nfs
mkdir /srv/nfs/files && chown nobody: /srv/nfs/files
umount /srv/nfs
quorate configure load update nfs.crm
quorate wait resource nfs --timeout 5min`;
/** The number of commands before the section refers to "Prepare the nodes". */
const STOP_COMMANDS = 3;

let site: UmlMachines;

// Skipped without root or User-mode Linux
describe.runIf(HAS_UML)("an older NFS setup", { timeout: LIMIT_MS }, () => {
  beforeAll(async () => {
    site = await makeSite({ isShared: true });
    await site.powerOn();
    await Promise.all(site.nodes.map((node) => node.must(OLD_PREPARATION)));
    // After a reboot the daemons start on the shared disk, which is what gets a node fenced
    await Promise.all(site.nodes.map((node) => node.reboot()));
  }, LIMIT_MS);
  afterAll(() => site?.close());

  test("is reported", async () => {
    const node = site.machine("node1");
    await formCluster(site, { nodeOptions: "--single-process" });
    await node.copyIn(join(import.meta.dirname, "nfs-0.6.0.crm"), "/root/nfs.crm");
    await node.must(OLD_SETUP);
    await follow(site, stepsOf("Mount it"));
    await site.machine("client").must("echo kept >/mnt/v4/before");
    await untilPrints(node, "quorate health", /WARNING nfs-setup[^]*correct-an-older-setup/);
  });

  test("is corrected under mounted clients, without fencing, and the warning ends", async () => {
    const steps = stepsOf("Correct an older setup");
    await follow(site, steps.toSpliced(STOP_COMMANDS, 0, ...stepsOf("Prepare the nodes")));
    await untilOkAndReady(site.machine("node1"));
    expect(await site.machine("client").must("cat /mnt/v[34]/before")).toBe("kept\nkept\n");
    expect(site.fencings()).toEqual([]);
  });

  test("then a move keeps writes and locks, and fences nobody", async () => {
    const writers = await startWriters(site);
    await writers.verify();
    await move(site);
    await writers.verify();
    expect(site.fencings()).toEqual([]);
  });
});
