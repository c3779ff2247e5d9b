/** Faults of a whole machine, and of its fence device. */
import { expect } from "vitest";
import type { Injector } from "./injector.ts";

const TIMED_OUT = 124;

/** The machine's own power supply fails: its fence device reports "on", and cannot boot it. */
export const losePower: Injector = ({ victim, bmc }, work) => {
  let isOutletOn = true;
  const switchTo = (isOn: boolean) => (): Promise<void> => {
    isOutletOn = isOn;
    return Promise.resolve();
  };
  const outlet = { isOn: () => isOutletOn, powerOn: switchTo(true), powerCut: switchTo(false) };
  return bmc.overrideDuring(outlet, async () => {
    await victim.powerCut();
    await work();
    expect(victim.isOn(), `${victim.name} is on`).toBe(false);
  });
};

export const freeze: Injector = ({ victim }, work) =>
  victim.pauseDuring(async () => {
    // The shell is outside the frozen cgroup, and systemd inside
    const question = victim.run("timeout 1 systemctl is-system-running");
    await work();
    expect((await question).code, "the exit code of a question to systemd").toBe(TIMED_OUT);
  });

export const killFenceDevice: Injector = ({ bmc, peers }, work) =>
  bmc.dieDuring(async () => {
    const question = peers[0]!.run(`timeout 1 curl --silent http://${bmc.address}/list/`);
    await work();
    expect((await question).code, "the exit code of a question to the device").toBe(TIMED_OUT);
  });

export const losePowerWithFenceDevice: Injector = (target, work) =>
  killFenceDevice(target, () => losePower(target, work));
