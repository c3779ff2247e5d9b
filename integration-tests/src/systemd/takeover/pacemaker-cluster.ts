/**
 * Three Debian machines on which the real Pacemaker runs an address, a file system, nginx and a
 * promotable Redis, all on node2. Quorate is installed, and node1 reaches the others with SSH.
 */
import { TEST_ADDRESS } from "../machines/network.ts";
import { ADDRESS } from "../machines/node-config-files.ts";
import {
  configurePacemaker,
  formPacemaker,
  makePacemakerMachines,
  pacemakerSettled,
} from "../machines/pacemaker.ts";
import type { SystemdMachines } from "../machines/systemd-machines.ts";

export const NODES: readonly string[] = ["node1", "node2", "node3"];
export const REDIS_PASSWORD = "redis-password";
/** A parameter of the fence device that must never be printed. */
export const FENCE_PASSWORD = "tangerine-4711";

/** The long token timeout keeps a busy host from getting a healthy node fenced. */
const TOKEN_MS = 10_000;
const REDIS_CONF = `include /etc/redis/redis.conf
bind 0.0.0.0
requirepass ${REDIS_PASSWORD}
masterauth ${REDIS_PASSWORD}
repl-diskless-sync-delay 0
`;
/**
 * `marker` may run only where the transient attribute `uplink` is set, and its agent knows from a
 * file in HA_RSCTMP that it runs. `beacon` has an agent from pacemaker-resource-agents.
 */
const RESOURCES = `p property set dc-deadtime=3s stonith-action=off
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
attrd_updater --node node3 --name uplink --update fibre`;

export async function startPacemakerCluster(): Promise<SystemdMachines> {
  const rack = await makePacemakerMachines({ machines: NODES.length });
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
mkdir -p /root/.ssh
printf %s '${publicKey}' > /root/.ssh/authorized_keys
printf %s '${REDIS_CONF}' > /etc/redis/cluster.conf
mkdir /etc/systemd/system/pcsd-ruby.service.d
printf '[Service]\\nTimeoutStopSec=2\\n' > /etc/systemd/system/pcsd-ruby.service.d/quick.conf
systemctl enable --now --quiet ssh nats-server`;
  await Promise.all(machines.map((machine) => machine.must(files)));
  await formPacemaker(machines, { totem: { token: TOKEN_MS }, startsAtBoot: true });
  // pcsd is slow to start, so only one node runs it
  await rack.machine("node3").must(`echo PCSD_WORKER_COUNT=1 >> /etc/default/pcsd
systemctl enable --now --quiet pcsd`);
  await first.must("ssh-keyscan node2 node3 > /root/.ssh/known_hosts");
  await configurePacemaker(machines, RESOURCES);
  await pacemakerSettled(rack);
  await first.must(`cibadmin --delete --xml-text '<rsc_location id="first"/>'`);
  await pacemakerSettled(rack);
}
