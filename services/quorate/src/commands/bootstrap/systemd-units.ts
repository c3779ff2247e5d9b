/** Starts, restarts and inspects the node's systemd units. */
import { CommandFailure, EXIT } from "@quorate/cli";
import type { RunResult } from "@quorate/runtime";
import { runSystemProgram } from "../run-system-program.ts";

export interface NodeLayout {
  /** A witness only votes. */
  readonly witness: boolean;
  /** If true, `quorate-node` runs all services. */
  readonly singleProcess?: boolean;
}

const SINGLE_PROCESS = "quorate-node";
const POLICY_ENGINE = "quorate-policy-engine";
const WORKERS = ["quorate-executor", "quorate-fencing-gateway", "quorate-notifier"];
/** The services in the order in which they are restarted, as documented in docs/operations.md. */
export const SERVICES: readonly string[] = [
  "policy-engine",
  "membership",
  "executor",
  "fencing-gateway",
  "notifier",
  "watchdog",
  "node",
  "console",
];
const SYSTEMCTL_MS = 90_000;

export function unitsOf({ witness, singleProcess = false }: NodeLayout): readonly string[] {
  const separate = ["quorate-membership", POLICY_ENGINE, ...(witness ? [] : WORKERS)];
  const services = singleProcess ? [SINGLE_PROCESS] : separate;
  return [
    "quorate.target",
    "quorate-nats-server",
    ...services,
    ...(witness ? [] : ["quorate-leave"]),
  ];
}

/** A node keeps the layout that it has: the two conflict, and both would start at the next boot. */
export async function startUnits(
  { witness, singleProcess = false }: NodeLayout,
  call: typeof systemctl = systemctl,
  isEnabled: (unit: string) => Promise<boolean> = isUnitEnabled,
): Promise<void> {
  if (singleProcess && (await isEnabled(POLICY_ENGINE))) {
    const advice = "Omit --single-process, or change the layout as docs/install.md describes";
    throw new CommandFailure(EXIT.exists, `this node already runs separate services. ${advice}`);
  }
  const units = unitsOf({
    witness,
    singleProcess: singleProcess || (await isEnabled(SINGLE_PROCESS)),
  });
  const ended = await call("enable", "--now", "--quiet", ...units);
  if (ended.code === 0) return;
  const advice = "Check `journalctl -u 'quorate-*' -n 50`, then run this command again";
  throw new CommandFailure(
    EXIT.error,
    `the services did not start: ${startFailure(ended)}\n${advice}`,
  );
}

async function isUnitEnabled(unit: string): Promise<boolean> {
  const { code } = await systemctl("is-enabled", "--quiet", unit);
  return code === 0;
}

export async function isActive(unit: string): Promise<boolean> {
  const { code } = await systemctl("is-active", "--quiet", unit);
  return code === 0;
}

/**
 * Returns the names of the QUORATE_* variables that the systemd units set. These variables override
 * quorate.yaml.
 */
export async function unitVariables(): Promise<readonly string[]> {
  const units = SERVICES.map((name) => `quorate-${name}.service`);
  const { stdout } = await systemctl("show", "--property=Environment", ...units);
  return [...stdout.matchAll(/\b(QUORATE_\w+)=/g)].map(([, name = ""]) => name);
}

export async function restartServices(printProgress: (text: string) => void): Promise<void> {
  for (const name of SERVICES) {
    const unit = `quorate-${name}.service`;
    if (!(await isActive(unit))) continue;
    printProgress(`Restarting quorate-${name}`);
    await controlUnit("restart", unit);
  }
}

/** @throws CommandFailure if the unit does not stop, or does not start again. */
export async function controlUnit(verb: "stop" | "restart", unit: string): Promise<void> {
  const ended = await systemctl(verb, unit);
  if (ended.code === 0) return;
  const failure = `${unit} did not ${verb === "stop" ? "stop" : "start"}: ${startFailure(ended)}`;
  const advice = `Check \`journalctl -u ${unit} -n 50\`, then run this command again`;
  throw new CommandFailure(EXIT.error, `${failure}\n${advice}`);
}

/**
 * Describes why systemctl failed. A timeout needs its own message, because systemctl prints nothing
 * while it waits, and the systemd jobs keep running after the timeout.
 */
function startFailure({ timedOut, spawnError, stderr, code, signal }: RunResult): string {
  if (spawnError !== null) return `systemctl cannot be run: ${spawnError}`;
  if (timedOut) {
    const waited = `systemd was still starting them after ${SYSTEMCTL_MS / 1_000} s`;
    return `${waited}, and keeps trying. See \`systemctl list-jobs\``;
  }
  return stderr.trim() || `systemctl ended with ${signal ?? `exit code ${code}`}`;
}

export function systemctl(...args: readonly string[]): Promise<RunResult> {
  return runSystemProgram("systemctl", args, SYSTEMCTL_MS);
}
