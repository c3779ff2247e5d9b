/**
 * What a guest has beside its definition, under real libvirt and swtpm: the state of its TPM, the
 * overlay of a backup, and a managed save. The cases build on each other.
 */
import { afterAll, beforeAll, describe, expect, onTestFailed, test } from "vitest";
import { until } from "../../testbed/until.ts";
import { STEP_MS } from "../docs-page-runner.ts";
import { CREATE_FENCE_DEVICE, initAndJoin } from "../machines/init-and-join.ts";
import type { SystemdMachine } from "../machines/machine.ts";
import { type ObservedCluster, observe } from "../machines/observed-cluster.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { GUESTS, type Guest } from "./guest-disk.ts";
import { domainXml, hostsOf, signalQemu, startHypervisors } from "./hypervisors.ts";
import { WAIT, printed } from "./scene.ts";

const SHARED = "/srv/shared";
const STATES = "/var/lib/libvirt/swtpm";
const TPM = "<tpm model='tpm-tis'><backend type='emulator' version='2.0'/></tpm>";
const IDLE = "quorate crm crm_resource --wait --timeout 180s";
const OVERLAY = `${SHARED}/alder.overlay`;
const SNAPSHOT = `rm -f ${OVERLAY} && virsh snapshot-create-as alder --disk-only --no-metadata \
  --diskspec vda,file=${OVERLAY}`;
/** The machines share a kernel, so they can all mount one ext4. Their systemd sees no devices. */
const MOUNT_SHARED = String.raw`set -e
mkdir -p ${SHARED} /etc/guests
printf '%s\n' '[Service]' 'ExecStart=mount /dev/sdb ${SHARED}' >>/etc/systemd/system/luns.service
mount /dev/sdb ${SHARED}
chmod 777 ${SHARED}`;

let cluster: ObservedCluster;
let node1: SystemdMachine, node2: SystemdMachine, node3: SystemdMachine;
const keys = new Map<Guest, string>();

describe.runIf(HAS_MACHINES)("the state of guests", { timeout: STEP_MS }, () => {
  beforeAll(async () => {
    cluster = observe(await startHypervisors());
    [node1, node2, node3] = [...cluster.machines.values()];
    await initAndJoin([node1, node2, node3]);
    await node1.must(`${CREATE_FENCE_DEVICE} && mkfs.ext4 -qF /dev/sdb`);
    await onEach(MOUNT_SHARED);
    await node1.must("quorate configure rsc_defaults resource-stickiness=100");
    await cluster.settled();
  }, STEP_MS);
  afterAll(() => cluster?.close());

  describe("a TPM on the host's own disk", () => {
    step("is adopted, and readiness says that it cannot fail over", async () => {
      for (const guest of GUESTS) await adopt(guest, TPM);
      expect(await printed(node3, "quorate readiness")).toMatch(
        /^NOT READY.*alder cannot fail over to node2 and node3: the state of its TPM .* is missing/,
      );
    });

    step("survives a crash, a stop and a shutdown without persistent_state", async () => {
      await restarted("alder", () => signalQemu(node1, "alder", "KILL"));
      await restarted("cedar", () => node1.must("virsh shutdown cedar"));
      await node3.must(`quorate resource disable birch && quorate resource cleanup && ${IDLE}`);
      for (const guest of GUESTS) await expectOwnKey(guest, node1);
      const modes = await node1.must(`stat -c %a ${STATES}/*.tar ${STATES}/*/*/*.permall | uniq`);
      expect(modes.trim()).toBe("600");
    });

    step("survives a start that the hook refuses", async () => {
      expect(await printed(node1, "virsh create /etc/guests/birch.xml")).toMatch(/is the resource/);
      await expectOwnKey("birch", node1);
    });

    step("is found before the first start of a new resource", async () => {
      await remove("birch");
      await create("birch", "target-role=Stopped");
      await node3.must(`quorate resource ban birch node1; ${IDLE}; quorate resource enable birch`);
      await untilPrinted("quorate status", /birch.*state of its TPM .* is missing/);
      await node3.must(IDLE);
      expect(await hostsOf(cluster, "birch")).toEqual([]);
      await node3.must("quorate resource clear birch");
      await untilOn("birch", node1);
      await expectOwnKey("birch", node1);
      for (const guest of ["birch", "cedar"] as const) await remove(guest);
    });

    step("survives a failed migration, and follows one that succeeds", async () => {
      await failMigration("alder", node2);
      await expectOwnKey("alder", node1);
      await node3.must("quorate resource move alder node2 && quorate resource clear alder");
      await untilOn("alder", node2);
      await expectOwnKey("alder", node2);
    });

    step("is not outdated by a start that fails on a copy", async () => {
      await node3.must(`quorate resource disable alder && ${IDLE}`);
      const state = await node2.must(`tar -cC ${STATES} ${uuidOf("alder")} | base64`);
      const serial = "<serial type='tcp'><source mode='connect' host='127.0.0.1' service='1'/>";
      await node1.must(`base64 -d <<'END' | tar -xC ${STATES}\n${state}\nEND`);
      await node1.must(`sed -i.good "s|</devices>|${serial}</serial>&|" /etc/guests/alder.xml`);
      await node3.must(`quorate configure location first alder 50: node1 &&
        quorate configure location second alder 40: node2`);
      // The command may report the failure on node1
      await node3.run("quorate resource enable alder");
      await untilOn("alder", node2);
      expect(await printed(node3, "quorate status")).toMatch(/Connection refused/);
      await node1.must("mv /etc/guests/alder.xml.good /etc/guests/alder.xml");
      await node3.must(`quorate configure delete first second &&
        quorate resource cleanup alder && ${IDLE}`);
      await expectOwnKey("alder", node2);
    });

    step("holds the failover, also to a host with an older state", async () => {
      await lose(node2);
      await untilOn("alder", node2);
      await expectOwnKey("alder", node2);
      const status = await printed(node3, "quorate status");
      expect(status).toMatch(/TPM \S+ is older than that on node2/);
      expect(status).toMatch(/TPM \S+ is missing, and was on node2/);
    });

    step("is given up only by accept-disk", async () => {
      await node3.must(`quorate pcs node standby node2 && ${IDLE}`);
      await node3.must(`quorate resource cleanup alder && ${IDLE}`);
      expect(await hostsOf(cluster, "alder")).toEqual([]);
      await node3.must("quorate resource move alder node3 --no-wait --force");
      expect(await node3.must("quorate resource accept-disk alder")).toMatch(/BitLocker.*LOST/);
      await untilOn("alder", node3);
      expect(await keyOf("alder", node3)).not.toBe(keys.get("alder"));
      await node3.must("quorate node online node2");
      await remove("alder");
    });
  });

  describe("a TPM on shared storage", () => {
    step("survives a refused start and a failed migration on another host", async () => {
      await onEach(`mkdir -p ${SHARED}/swtpm; rm -rf ${STATES}; ln -s ${SHARED}/swtpm ${STATES}`);
      await adopt("birch", TPM);
      expect(await printed(node3, "quorate readiness")).not.toMatch(/TPM/);
      expect(await printed(node2, "virsh create /etc/guests/birch.xml")).toMatch(/is the resource/);
      await expectOwnKey("birch", node1);
      await failMigration("birch", node3);
      await expectOwnKey("birch", node1);
    });

    step("fails over", async () => {
      await node3.must("quorate configure location next birch 50: node2");
      await lose(node1);
      await untilOn("birch", node2);
      await expectOwnKey("birch", node2);
      await remove("birch");
    });
  });

  describe("the overlay of a backup", () => {
    step("is a condition until it is merged", async () => {
      await adopt("alder", "");
      await node1.must(SNAPSHOT);
      await untilPrinted("quorate health", /alder has written to \S+overlay, which its XML file/);
      expect(await printed(node3, "quorate readiness")).toMatch(/^NOT READY.*alder has written/);
      await node1.must("virsh blockcommit alder vda --active --pivot --wait");
      await untilPrinted("quorate health", /^(?!.*has written)/);
      await restarted("alder", () => signalQemu(node1, "alder", "KILL"));
    });

    step("holds the start after a run by hand on another host", async () => {
      await node3.must(`quorate resource set-meta alder maintenance true && ${IDLE}`);
      await node1.must("virsh destroy alder");
      await node2.must(`virsh create /etc/guests/alder.xml && ${SNAPSHOT} && virsh destroy alder &&
        rm /run/quorate-guests/*.last`);
      await node3.must("quorate resource set-meta alder maintenance false");
      await expectHeld();
      await node3.must("quorate resource accept-disk alder");
      await untilOn("alder", node1);
    });

    step("holds the start after a crash that no monitor has preceded", async () => {
      await node3.must(`quorate pcs resource update alder op monitor timeout=30s interval=1h &&
        quorate resource set-meta alder watch false && ${IDLE}`);
      await node1.must(`${SNAPSHOT} && kill -KILL $(</run/libvirt/qemu/alder.pid)`);
      await until("libvirt to forget alder", () => node1.must("! virsh domid alder"), WAIT);
      await node3.must("quorate crm crm_resource --refresh -r alder");
      await expectHeld();
      expect(await node3.must("quorate resource accept-disk alder")).toMatch(/overlay has is LOST/);
      await node3.must("quorate wait resource alder && quorate resource set-meta alder watch true");
      expect(await printed(node3, "quorate health")).not.toMatch(/has written/);
    });

    // The monitor is still hourly, so only the watch reports the snapshot
    step("holds the failover, until the definition names it", async () => {
      await untilOn("alder", node1);
      await node1.must(SNAPSHOT);
      await untilPrinted("quorate health", /alder has written to/);
      const live = await node1.must("virsh dumpxml --inactive alder");
      await lose(node1);
      await expectHeld();
      await onEach(`cat >/etc/guests/alder.xml <<'END'\n${live}\nEND`);
      await node3.must("quorate resource cleanup alder && quorate wait resource alder");
      const [host] = await hostsOf(cluster, "alder");
      expect(await host.must("virsh domblklist alder")).toContain(OVERLAY);
      await untilPrinted("quorate health", /^(?!.*has written)/);
      await remove("alder");
    });
  });

  step("a managed save does not outlive a boot, here or elsewhere", async () => {
    const isSaved = async (): Promise<boolean> =>
      /Managed save: +yes/.test(await node1.must("virsh dominfo cedar"));
    await adopt("cedar", "");
    await node1.must("virsh define /etc/guests/cedar.xml");
    await restarted("cedar", () => node1.must("virsh managedsave cedar"));
    expect(await isSaved()).toBe(false);
    await node3.must("quorate resource set-meta cedar maintenance true");
    await node1.must("virsh managedsave cedar");
    await node3.must(`quorate resource cleanup cedar && ${IDLE}`);
    expect(await isSaved()).toBe(true);
    await node3.must("quorate resource move cedar node2 --no-wait --force");
    await node3.must("quorate resource set-meta cedar maintenance false");
    await untilOn("cedar", node2);
    await until("the patrol to remove the save", async () => !(await isSaved()), WAIT);
  });

  test("no running node was fenced, and no key has left the hosts' disks", async () => {
    expect(cluster.fencings()).toEqual([]);
    const told = await node3.must("quorate events; quorate cib query; journalctl -u 'quorate*'");
    for (const key of keys.values()) expect(told).not.toContain(key);
  });
});

function step(name: string, work: () => Promise<void>): void {
  test(name, async () => {
    onTestFailed(async () => {
      const state = "quorate status; quorate health; quorate events | tail -n 30";
      process.stdout.write((await node3.run(state)).stdout);
    });
    await work();
  });
}

async function onEach(script: string): Promise<void> {
  for (const host of [node1, node2, node3]) await host.must(script);
}

/** Boots the guest on node1, and hands it to the cluster as the recipe says. */
async function adopt(guest: Guest, devices: string): Promise<void> {
  const image = `${SHARED}/${guest}.img`;
  const xml = domainXml(guest)
    .replace("'block'", "'file'")
    .replace(/<source dev.*<\/source>/s, `<source file='${image}'/>`)
    .replace("</devices>", `${devices}$&`);
  await onEach(`echo "${xml}" >/etc/guests/${guest}.xml`);
  // The source of a migration gives the image back to root
  await node1.must(`install -m 666 guest.bin ${image} && virsh define /etc/guests/${guest}.xml &&
    virsh start ${guest} && virsh undefine --keep-nvram --keep-tpm ${guest}`);
  if (devices === TPM) keys.set(guest, await keyOf(guest, node1));
  await create(guest, "");
  if (devices !== TPM) await node3.must(`quorate configure location home ${guest} 10: node1`);
  await untilOn(guest, node1);
}

/** libvirt takes ext4 for local storage. */
async function create(guest: Guest, meta: string): Promise<void> {
  await node3.must(`quorate resource create ${guest} ocf:quorate:VirtualDomain \
    config=/etc/guests/${guest}.xml migration_transport=ssh migrate_options=--unsafe \
    meta allow-migrate=true ${meta} && ${IDLE}`);
}

async function remove(guest: Guest): Promise<void> {
  await node3.must(`quorate resource disable ${guest} && ${IDLE} &&
    quorate resource delete ${guest} --force && ${IDLE}`);
  const isForgotten = async (): Promise<boolean> =>
    !(await cluster.client("node3").getDocument("storage-spaces"))!.text.includes(`guest/${guest}`);
  await until(`the record of ${guest} to be set aside`, isForgotten, WAIT);
}

function uuidOf(guest: Guest): string {
  return /<uuid>(.*)</.exec(domainXml(guest))![1];
}

/** Returns the modulus of the endorsement key, which every new TPM draws. */
async function keyOf(guest: Guest, host: SystemdMachine): Promise<string> {
  const state = await host.must(`od -An -v -tx1 ${STATES}/${uuidOf(guest)}/tpm2/tpm2-00.permall`);
  return /0282010100(\w{512})/.exec(state.replaceAll(/\s/g, ""))![1];
}

async function expectOwnKey(guest: Guest, host: SystemdMachine): Promise<void> {
  const wait = { ...WAIT, timeoutMs: 5_000 };
  const key = await until(`the TPM of ${guest} on ${host.name}`, () => keyOf(guest, host), wait);
  expect(key, guest).toBe(keys.get(guest));
}

async function untilOn(guest: Guest, host: SystemdMachine): Promise<void> {
  const isThere = async (): Promise<boolean> => (await hostsOf(cluster, guest)).includes(host);
  await until(`${guest} to run on ${host.name}`, isThere, WAIT);
  await node3.must(IDLE);
  expect((await hostsOf(cluster, guest)).map(({ name }) => name)).toEqual([host.name]);
}

async function untilPrinted(command: string, text: RegExp): Promise<void> {
  const isPrinted = async (): Promise<boolean> => text.test(await printed(node3, command));
  await until(`${text} from ${command}`, isPrinted, { ...WAIT, pollMs: 2_000 });
}

async function restarted(guest: Guest, end: () => Promise<unknown>): Promise<void> {
  const pid = (): Promise<string> => node1.must(`cat /run/libvirt/qemu/${guest}.pid`);
  const before = await pid();
  await end();
  await until(`the restart of ${guest}`, async () => (await pid()) !== before, WAIT);
  await untilOn(guest, node1);
}

/** The target launches the guest, but its memory cannot get there. */
async function failMigration(guest: Guest, target: SystemdMachine): Promise<void> {
  await target.must(`nft 'add table inet cut
    add chain inet cut in { type filter hook input priority 0; }
    add rule inet cut in tcp dport 49152-49215 reject with tcp reset'`);
  expect((await node3.run(`quorate resource move ${guest} ${target.name}`)).code).not.toBe(0);
  await target.must("nft delete table inet cut");
  expect(await printed(node3, "quorate events")).toMatch(`migrate_to of ${guest} on node1 failed`);
  await node3.must(`${IDLE}; quorate resource clear ${guest}; quorate resource cleanup ${guest}`);
  await untilOn(guest, node1);
}

/** Cuts the power, and waits until the fenced host is back. */
async function lose(host: SystemdMachine): Promise<void> {
  await host.powerCut();
  await until(`the fencing of ${host.name}`, () => host.isOn(), WAIT);
  await host.powerOn();
  await until(`${host.name} to join`, () => host.must(`quorate wait node ${host.name}`), WAIT);
}

async function expectHeld(): Promise<void> {
  const { code, stdout } = await until(
    "the start to be held on every host",
    async () => {
      const status = await node3.run("quorate status");
      return status.stdout.match(/definition lacks/g)!.length >= 3 && status;
    },
    { ...WAIT, pollMs: 2_000 },
  );
  await node3.must(IDLE);
  expect(await hostsOf(cluster, "alder"), `${code} ${stdout}`).toEqual([]);
  expect(await printed(node3, "quorate health")).toMatch(/resource accept-disk alder/);
}
