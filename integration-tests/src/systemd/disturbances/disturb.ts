/**
 * Injects network and CPU disturbances. A disturbance lasts while the callback `work` runs, and
 * ends even if `work` fails. For other disturbances, see the methods of the machines (pauses and
 * disk stalls) and of the power switch (failures).
 */
import { availableParallelism } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import type { SystemdMachine } from "../machines/machine.ts";
import { setForwarding, setPacketLoss, setUnreachablePeer } from "../machines/network.ts";

type Work = () => Promise<void>;

const HOGS_PER_CPU = 4;

/** Drops all traffic from and to these nodes, including their traffic with the power switch. */
export async function blockPortsDuring(nodes: readonly string[], work: Work): Promise<void> {
  try {
    await Promise.all(nodes.map((node) => setForwarding(node, false)));
    await work();
  } finally {
    await Promise.all(nodes.map((node) => setForwarding(node, true)));
  }
}

/**
 * Blocks the network switch ports of several nodes at once. `durationsMs` gives the duration for
 * each node.
 */
export async function blockPortsFor(durationsMs: Readonly<Record<string, number>>): Promise<void> {
  await Promise.all(
    Object.entries(durationsMs).map(([node, ms]) => blockPortsDuring([node], () => sleep(ms))),
  );
}

/**
 * Cuts the link between two machines. Both still reach the power switch and the client. The link
 * stays cut if one of them reboots, because the other one's port drops both directions.
 */
export async function cutLinkDuring(
  [one, other]: readonly [SystemdMachine, SystemdMachine],
  work: Work,
): Promise<void> {
  try {
    await Promise.all([
      setUnreachablePeer(one.name, other.address),
      setUnreachablePeer(other.name, one.address),
    ]);
    await work();
  } finally {
    await Promise.all([one, other].map(({ name }) => setUnreachablePeer(name, null)));
  }
}

/** Drops this percentage of the packets that are sent to each node. */
export async function losePacketsDuring(
  nodes: readonly string[],
  percent: number,
  work: Work,
): Promise<void> {
  try {
    await Promise.all(nodes.map((node) => setPacketLoss(node, percent)));
    await work();
  } finally {
    await Promise.all(nodes.map((node) => setPacketLoss(node, 0)));
  }
}

/** Runs busy loops as services of the machine, several for each processor. */
export async function hogCpuDuring(machine: SystemdMachine, work: Work): Promise<void> {
  const count = HOGS_PER_CPU * availableParallelism();
  try {
    await machine.must(`for i in $(seq ${count}); do
      systemd-run --quiet --collect --unit cpu-hog-$i sh -c 'while :; do :; done' || exit
    done`);
    await work();
  } finally {
    await machine.run("systemctl stop 'cpu-hog-*'"); // fails if the machine was switched off
  }
}

/** Stalls the data disks of all these machines. */
export function stallDisksDuring(machines: readonly SystemdMachine[], work: Work): Promise<void> {
  const [first, ...rest] = machines;
  return first === undefined ? work() : first.stallDiskDuring(() => stallDisksDuring(rest, work));
}
