/**
 * Three Debian machines on which the real Pacemaker runs an address, a file system, nginx and a
 * promotable Redis, all on node2. Quorate is installed, and node1 reaches the others with SSH.
 */
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { until } from "../../testbed/until.ts";
import { images } from "../machines/images.ts";
import { TEST_ADDRESS } from "../machines/network.ts";
import { ADDRESS } from "../machines/node-config-files.ts";
import { LAYER } from "../machines/overlay.ts";
import { type SystemdMachines, makeSystemdMachines } from "../machines/systemd-machines.ts";

export const NODES: readonly string[] = ["node1", "node2", "node3"];
export const REDIS_PASSWORD = "redis-password";
/** A parameter of the fence device that must never be printed. */
export const FENCE_PASSWORD = "tangerine-4711";
const WAIT = { timeoutMs: 5 * 60_000, pollMs: 1_000 };

/** The long token timeout keeps a busy host from getting a healthy node fenced. */
const TOKEN_MS = 10_000;
export const corosyncConf = (tokenMs: number): string => `totem {
  version: 2
  cluster_name: shop
  transport: knet
  crypto_cipher: aes256
  crypto_hash: sha256
  token: ${tokenMs}
}
nodelist {
${NODES.map(
  (name, at) => `  node {
    ring0_addr: 10.77.0.${at + 1}
    name: ${name}
    nodeid: ${at + 1}
  }`,
).join("\n")}
}
quorum {
  provider: corosync_votequorum
}
system {
  allow_knet_handle_fallback: yes
}
`;
const REDIS_CONF = `include /etc/redis/redis.conf
bind 0.0.0.0
requirepass ${REDIS_PASSWORD}
masterauth ${REDIS_PASSWORD}
repl-diskless-sync-delay 0
`;
/**
 * `marker` may run only where the transient attribute `uplink` is set, and its agent knows from a
 * file in HA_RSCTMP that it runs. `beacon` has an agent from pacemaker-resource-agents.
 * Pacemaker would take the load of the host for its own, and slow down.
 */
const RESOURCES = `set -e
pcs cluster cib new.xml
p() { pcs -f new.xml "$@"; }
p property set dc-deadtime=3s load-threshold=10000% stonith-action=off
p resource defaults update resource-stickiness=100
p stonith create power fence_test_power ip=${TEST_ADDRESS} password=${FENCE_PASSWORD} --force
p resource create address ocf:heartbeat:IPaddr2 ip=${ADDRESS} cidr_netmask=24
p resource create disk ocf:heartbeat:Filesystem device=/dev/sdb directory=/var/www/html fstype=ext4
p resource create server ocf:heartbeat:nginx --no-default-ops op monitor interval=10s
p resource group add web address disk server
p resource create redis ocf:heartbeat:redis config=/etc/redis/cluster.conf promotable
p resource meta redis-clone notify=true
p constraint colocation add web with Promoted redis-clone
p constraint location add first web node2 score=5000
p resource create marker ocf:heartbeat:Dummy
p constraint location marker rule score=-INFINITY 'not_defined uplink'
p resource create beacon ocf:pacemaker:Dummy
attrd_updater --node node3 --name uplink --update fibre
pcs cluster cib-push new.xml --config`;

export async function startPacemakerCluster(): Promise<SystemdMachines> {
  const extraLayer = join(images()?.pacemaker ?? "", LAYER);
  const rack = await makeSystemdMachines({ machines: NODES.length, extraLayer });
  try {
    await setUp(rack);
    return rack;
  } catch (error) {
    await rack.close();
    throw error;
  }
}

async function setUp(rack: SystemdMachines): Promise<void> {
  const machines = [...rack.machines.values()];
  const first = rack.machine("node1");
  await Promise.all(machines.map((machine) => machine.powerOn()));
  const publicKey = await first.must(
    "ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519 && cat /root/.ssh/id_ed25519.pub",
  );
  const files = `set -e
mkdir -p /root/.ssh /etc/corosync
printf %s '${publicKey}' > /root/.ssh/authorized_keys
printf %s '${corosyncConf(TOKEN_MS)}' > /etc/corosync/corosync.conf
(umask 077; printf %s '${randomBytes(128).toString("hex")}' > /etc/corosync/authkey)
printf %s '${REDIS_CONF}' > /etc/redis/cluster.conf
mkdir /etc/systemd/system/pcsd-ruby.service.d
printf '[Service]\\nTimeoutStopSec=2\\n' > /etc/systemd/system/pcsd-ruby.service.d/quick.conf
systemctl enable --now --quiet ssh corosync pacemaker nats-server`;
  await Promise.all(machines.map((machine) => machine.must(files)));
  // pcsd is slow to start, so only one node runs it
  await rack.machine("node3").must(`echo PCSD_WORKER_COUNT=1 >> /etc/default/pcsd
systemctl enable --now --quiet pcsd`);
  await first.must("ssh-keyscan node2 node3 > /root/.ssh/known_hosts");
  const isUp = async (): Promise<boolean> =>
    (await first.run("crm_mon -1")).stdout.includes(`Online: [ ${NODES.join(" ")} ]`);
  await until("Pacemaker to have all nodes", isUp, WAIT);
  await first.must(RESOURCES, 10 * 60_000);
  await pacemakerSettled(rack);
  await first.must(`cibadmin --delete --xml-text '<rsc_location id="first"/>'`);
  await pacemakerSettled(rack);
}

/** Waits until Pacemaker plans no further operation of any resource. */
export async function pacemakerSettled(rack: SystemdMachines): Promise<void> {
  const plan = "crm_simulate --quiet --live-check --save-graph graph.xml && cat graph.xml";
  const isSettled = async (): Promise<boolean> =>
    !(await rack.machine("node1").must(plan)).includes("<rsc_op");
  await until("Pacemaker to finish its transition", isSettled, WAIT);
}
