/** The units of this machine, as systemd runs them. */
import { CommandFailure, EXIT } from "@quorate/console";

const UNITS = [
  "quorate.target",
  "quorate-nats-server",
  "quorate-membership",
  "quorate-policy-engine",
];
const WORKERS = [
  "quorate-executor",
  "quorate-fencing-gateway",
  "quorate-notifier",
  "quorate-leave",
];
/** Policy-engine first: deploy/README.md has the same order. */
const SERVICES = [
  "policy-engine",
  "membership",
  "executor",
  "fencing-gateway",
  "notifier",
  "watchdog",
  "node",
];
const SYSTEMCTL_MS = 90_000;

/** What a node runs. */
export function unitsOf({ witness }: { readonly witness: boolean }): readonly string[] {
  return witness ? UNITS : [...UNITS, ...WORKERS];
}

export async function startUnits(node: { readonly witness: boolean }): Promise<void> {
  const { code, stderr } = await systemctl("enable", "--now", "--quiet", ...unitsOf(node));
  if (code === 0) return;
  const advice = "`journalctl -u 'quorate-*' -n 50` says more. Then run this command again";
  throw new CommandFailure(EXIT.error, `the services did not start: ${stderr.trim()}\n${advice}`);
}

export async function isActive(unit: string): Promise<boolean> {
  const { code } = await systemctl("is-active", "--quiet", unit);
  return code === 0;
}

/**
 * Names of the QUORATE_* variables that units give to the services. They go before quorate.yaml.
 */
export async function unitVariables(): Promise<readonly string[]> {
  const units = SERVICES.map((name) => `quorate-${name}.service`);
  const { stdout } = await systemctl("show", "--property=Environment", ...units);
  return [...stdout.matchAll(/\b(QUORATE_\w+)=/g)].map(([, name = ""]) => name);
}

export async function restartServices(say: (text: string) => void): Promise<void> {
  for (const name of SERVICES) {
    const unit = `quorate-${name}.service`;
    if (!(await isActive(unit))) continue;
    say(`Restarting quorate-${name}`);
    const { code, stderr } = await systemctl("restart", unit);
    if (code === 0) continue;
    const advice = `\`journalctl -u ${unit} -n 50\` says more. Then run this command again`;
    throw new CommandFailure(EXIT.error, `${unit} did not start: ${stderr.trim()}\n${advice}`);
  }
}

interface Ended {
  /** Null: it did not start, or not end in time. */
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export function systemctl(...args: readonly string[]): Promise<Ended> {
  return run("systemctl", args);
}

export async function run(command: string, args: readonly string[]): Promise<Ended> {
  const { runProcess } = await import("@quorate/runtime");
  const env = { PATH: "/usr/sbin:/usr/bin:/sbin:/bin", LC_ALL: "C" };
  return runProcess({ command, args, env, timeoutMs: SYSTEMCTL_MS }).result;
}
