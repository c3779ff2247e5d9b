/**
 * The administrative actions of the endurance test that simulates a year of operation. Each action
 * resolves when it is complete.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { Prng } from "@quorate/core";
import { until } from "../../testbed/until.ts";
import type { ObservedCluster } from "../machines/observed-cluster.ts";
import { joinCommand } from "../machines/init-and-join.ts";
import type { SystemdMachine } from "../machines/machine.ts";
import { TEST_ADDRESS } from "../machines/network.ts";
import { type Action, shuffled } from "./plan.ts";

export interface ActionContext {
  readonly cluster: ObservedCluster;
  readonly machine: SystemdMachine;
  /** A second machine, for commands that must not run on `machine`. */
  readonly other: SystemdMachine;
  readonly prng: Prng;
  /**
   * A backup of the machine's data directory, taken since the disk was last replaced, or null if
   * there is no such backup.
   */
  readonly backup: string | null;
}

const SERVICES = "policy-engine membership executor fencing-gateway notifier";
export const RESTART = `for name in ${SERVICES}; do systemctl restart quorate-$name || exit; done`;
const WAIT = { timeoutMs: 5 * 60_000, pollMs: 500 };

export const ACTIONS: Readonly<Record<Action, (context: ActionContext) => Promise<void>>> = {
  reboot: ({ machine }) => machine.reboot(),

  async "power cut"({ machine }) {
    await machine.powerCut();
    await waitForPower(machine);
  },

  async "units in any order"({ machine, prng }) {
    const list = await machine.must("systemctl list-unit-files --state=enabled 'quorate*' -q");
    const units = list.split("\n").flatMap((line) => line.split(" ")[0] || []);
    if (prng.below(3) === 0) await machine.must("systemctl stop 'quorate*'");
    else for (const unit of shuffled(units, prng)) await machine.must(`systemctl stop ${unit}`);
    for (const unit of shuffled(units, prng)) {
      await machine.must(`systemctl start --no-block ${unit}`);
    }
  },

  async upgrade({ machine }) {
    const version = "/usr/lib/quorate-versions/new";
    await machine.must(`npm install -g --prefix ${version} /root/quorate-*.tgz`);
    await machine.must(`${version}/bin/quorate install`);
    await machine.must(RESTART);
  },

  async standby({ cluster, machine }) {
    await machine.must(`quorate node standby ${machine.name}`);
    const isEmpty = async (): Promise<boolean> => {
      const { nodes } = await cluster.status(machine.name);
      return nodes.find(({ name }) => name === machine.name)?.resourceCount === 0;
    };
    await until(`${machine.name} to run no resources`, isEmpty, WAIT);
    await machine.must(`quorate node online ${machine.name}`);
  },

  async "new disk"({ machine, other }) {
    await machine.shutDown();
    await machine.replaceDisk();
    await machine.powerOn();
    await machine.must(`${joinCommand(await other.must("quorate token --once"))} --replace`);
  },

  async "old backup"({ machine, backup }) {
    if (backup === null) return;
    await machine.shutDown();
    await machine.restoreDataDir(backup);
    await machine.powerOn();
  },

  /** Follows "A new address for a node" in docs/operations.md. */
  async "new address"({ cluster, machine, other }) {
    const [before, after] = [machine.address, freeAddress([...cluster.machines.values()])];
    await machine.must("sysctl -w net.ipv4.conf.eth0.promote_secondaries=1");
    await machine.must(`ip address add ${after}/24 dev eth0`);
    await other.must(`quorate network set ${machine.name} ${after}`);
    const edit = `sed -i 's/\\<${before.replaceAll(".", "\\.")}\\>/${after}/g'`;
    for (const one of cluster.machines.values()) await one.must(`${edit} /etc/hosts`);
    await machine.must(`${edit} /etc/network/interfaces`);
    machine.hasMoved(after);
    await machine.reboot();
  },

  async "full disk"({ machine, prng }) {
    // Fill both the system disk and the data disk. fallocate avoids writing most of the data
    await machine.must(`for dir in /var/tmp /var/lib/quorate; do
      fallocate --length $(($(df --output=avail -B1 $dir | tail -1) - 1048576)) $dir/full
      dd if=/dev/zero bs=4k >> $dir/full
    done 2>/dev/null; true`);
    await sleep(1_000 * prng.below(60));
    await machine.must("rm /var/tmp/full /var/lib/quorate/full");
  },
};

/** Resolves when the cluster has fenced the machine and the machine has booted again. */
export async function waitForPower(machine: SystemdMachine): Promise<void> {
  await until(`the cluster to power ${machine.name} on again`, () => machine.isOn(), WAIT);
  await machine.powerOn();
}

/** Returns an unused address in the machines' network. */
function freeAddress(machines: readonly SystemdMachine[]): string {
  const used = new Set(machines.map(({ address }) => address));
  const network = TEST_ADDRESS.replace(/\d+$/, "");
  for (let number = 1; ; number += 1) {
    const address = `${network}${number}`;
    if (!used.has(address)) return address;
  }
}
