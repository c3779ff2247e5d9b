/** Prints and injects faults that begin at planned times, and may overlap. */
import { setTimeout as sleep } from "node:timers/promises";

type Schedule<Fault> = readonly Readonly<{ atMs: number; forMs: number; fault: Fault }>[];

export function renderSchedule<Fault>(
  schedule: Schedule<Fault>,
  describe: (fault: Fault) => string,
): string {
  const lines = schedule.map(
    ({ atMs, forMs, fault }) =>
      `${seconds(atMs).padStart(7)} ${describe(fault)}, for ${seconds(forMs)} s\n`,
  );
  return lines.join("");
}

/** Resolves when all faults have ended. `begin` returns the function that ends its fault. */
export async function injectSchedule<Fault>(
  schedule: Schedule<Fault>,
  begin: (fault: Fault, duration: string) => Promise<() => Promise<void> | void>,
): Promise<void> {
  const faults = schedule.map(async ({ atMs, forMs, fault }) => {
    await sleep(atMs);
    const end = await begin(fault, `${seconds(forMs)} s`);
    await sleep(forMs);
    await end();
  });
  await Promise.all(faults);
}

export function seconds(ms: number): string {
  return (ms / 1000).toFixed(1);
}
