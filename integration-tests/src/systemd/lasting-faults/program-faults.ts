/** Faults of one of the programs that systemd runs on a node. */
import { Prng } from "@quorate/core";
import { FAULT_PARAMETERS } from "@quorate/sim";
import { expect } from "vitest";
import { until } from "../../testbed/until.ts";
import type { SystemdMachine } from "../machines/machine.ts";
import { EFFECT_WAIT, type Injector, repeatDuring } from "./injector.ts";

const REPAIR_WAIT = { timeoutMs: 2 * 60_000, pollMs: 500, retryOnError: true };
const CRASHES_MIN = 3;

/** The program is killed, and a drop-in keeps it from starting, also after a reboot. */
export function killForGood(program: string): Injector {
  const unit = unitOf(program);
  const dir = `/etc/systemd/system/${unit}.d`;
  return async ({ victim }, work) => {
    try {
      await victim.must(`set -e; mkdir -p ${dir}
        printf '[Service]\\nExecStart=\\nExecStart=/bin/false\\nRestart=no\\n' >${dir}/fault.conf
        systemctl daemon-reload; ${signal(unit, "KILL")}`);
      const hasFailed = async (): Promise<boolean> =>
        (await victim.run(`systemctl is-failed ${unit}`)).code === 0;
      await until(`${unit} to fail`, hasFailed, EFFECT_WAIT);
      await work();
    } finally {
      const start = `systemctl daemon-reload && systemctl start --no-block ${unit}`;
      await repair(victim, `rm -f ${dir}/fault.conf && ${start}`);
    }
  };
}

export function hang(program: string): Injector {
  const unit = unitOf(program);
  return async ({ victim }, work) => {
    try {
      await victim.must(signal(unit, "STOP"));
      const isStopped = async (): Promise<boolean> =>
        (await victim.must(`ps -o state= -p ${mainPid(unit)}`)).trim() === "T";
      await until(`${unit} to stop`, isStopped, EFFECT_WAIT);
      await work();
    } finally {
      await victim.run(signal(unit, "CONT")); // fails if a fencing has ended the hang
    }
  };
}

/** The program is killed again and again, and systemd restarts it as its unit says. */
export function crashLoop(program: string): Injector {
  const { least, most } = FAULT_PARAMETERS.crashLoopMs;
  return async ({ victim }, work) => {
    const lifetimes = new Prng(1);
    let crashes = 0;
    await repeatDuring(async (pause) => {
      const { code } = await victim.run(signal(unitOf(program), "KILL"));
      if (code === 0) crashes += 1;
      await pause(least + lifetimes.below(most - least));
    }, work);
    expect(crashes, `crashes of ${program}`).toBeGreaterThanOrEqual(CRASHES_MIN);
  };
}

function unitOf(program: string): string {
  return `quorate-${program}.service`;
}

function mainPid(unit: string): string {
  return `$(systemctl show --value --property MainPID ${unit})`;
}

/** Signals only the main process: the executor's cgroup also contains the resources. */
function signal(unit: string, name: string): string {
  return `systemctl kill --kill-who=main --signal=${name} ${unit}`;
}

/** Runs the command as soon as the machine is up. It may be in the middle of a fencing. */
async function repair(machine: SystemdMachine, command: string): Promise<void> {
  const attempt = (): Promise<string> => machine.powerOn().then(() => machine.must(command));
  await until(`the repair of ${machine.name}`, attempt, REPAIR_WAIT);
}
