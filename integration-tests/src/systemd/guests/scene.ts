/** What one step acts on, and the actions and waits that the steps share. */
import { expect } from "vitest";
import { until } from "../../testbed/until.ts";
import type { SystemdMachine } from "../machines/machine.ts";
import type { ObservedCluster } from "../machines/observed-cluster.ts";
import { GUESTS, type Guest, type GuestDisk } from "./guest-disk.ts";
import { hostsOf } from "./hypervisors.ts";

export const WAIT = { timeoutMs: 180_000, pollMs: 500, retryOnError: true } as const;

export interface Scene {
  readonly cluster: ObservedCluster;
  readonly disk: GuestDisk;
  readonly guest: Guest;
  /** The guest's host when the step begins. */
  readonly source: SystemdMachine;
  readonly target: SystemdMachine;
  /** The remaining host, on which commands are typed. */
  readonly third: SystemdMachine;
  /** The step adds the guests that it kills. Exactly these must reboot. */
  readonly killed: Set<Guest>;
}

export async function untilOn({ cluster, guest }: Scene, host: SystemdMachine): Promise<void> {
  const isThere = async (): Promise<boolean> =>
    (await hostsOf(cluster, guest)).map(({ name }) => name).join() === host.name;
  await until(`${guest} to run only on ${host.name}`, isThere, WAIT);
}

/** Waits for two more writes: one may have been under way. */
export async function untilWorking(disk: GuestDisk, guest: Guest): Promise<void> {
  const { length } = disk.pulses(guest);
  await until(`${guest} to write`, () => disk.pulses(guest).length > length + 1, WAIT);
}

/** Waits until the cluster reports the condition, and its verdict is no longer OK. */
export async function untilReported({ third }: Scene, text: RegExp): Promise<void> {
  const isReported = async (): Promise<boolean> => {
    expect(await printed(third, "quorate health")).toMatch(text);
    return (await third.run("quorate check")).code !== 0;
  };
  await until(`a condition with ${text}`, isReported, { ...WAIT, pollMs: 2_000 });
}

/** Returns the output as one line, followed by `exit CODE`. */
export async function printed(host: SystemdMachine, command: string): Promise<string> {
  const { code, stdout, stderr } = await host.run(command);
  return `${stdout}${stderr} exit ${code}`.replaceAll(/\s+/g, " ");
}

export async function move(scene: Scene): Promise<void> {
  await scene.third.must(`quorate resource move ${scene.guest} ${scene.target.name}`);
  await untilOn(scene, scene.target);
}

/** Runs `work` during a migration that cannot end before it. Default cause: a move to the target. */
export async function duringMigration(
  { disk, guest, source, target, third }: Scene,
  work: () => Promise<unknown>,
  cause = `quorate resource move ${guest} ${target.name} --no-wait`,
): Promise<void> {
  disk.setBusy(guest, true);
  await source.must(`virsh migrate-setspeed ${guest} 1`);
  await third.must(cause);
  const isMigrating = async (): Promise<boolean> =>
    (await source.must(`virsh domjobinfo ${guest}`)).includes("Data remaining");
  await until(`${guest} to migrate`, isMigrating, WAIT);
  await work();
  disk.setBusy(guest, false);
}

/** Cuts the power, and waits until the fencing has switched the host on again. */
export async function cutPower(scene: Scene, host: SystemdMachine): Promise<void> {
  for (const guest of GUESTS) {
    const [home] = guest === scene.guest ? [scene.source] : await hostsOf(scene.cluster, guest);
    if (home === host) scene.killed.add(guest);
  }
  await host.powerCut();
  await until(`the fencing of ${host.name}`, () => host.isOn(), WAIT);
}

export async function signalLibvirt(host: SystemdMachine, signal: string): Promise<void> {
  await host.must(`systemctl kill --kill-whom=main --signal ${signal} libvirtd`);
}
