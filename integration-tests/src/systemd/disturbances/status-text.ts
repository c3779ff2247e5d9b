import type { SystemdMachine } from "../machines/machine.ts";

/** `quorate status` must answer within this time, even if parts of the cluster hang. */
const ANSWER_MS = 10_000;

/** The output of `quorate status` on the machine, or the reason why there is none. */
export async function statusText(machine: SystemdMachine): Promise<string> {
  const { code, stdout, stderr } = await machine.run("quorate status", ANSWER_MS);
  return stdout === "" ? `no status (exit code ${code}): ${stderr}` : stdout;
}
