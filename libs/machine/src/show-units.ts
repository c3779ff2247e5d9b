/** Reads the properties of systemd units. */
import {
  AGENT_PATH,
  SHOW_OUTPUT_MAX,
  type UnitStatus,
  parseUnitStatuses,
  showArguments,
} from "@quorate/ocf";
import type { Run } from "./read-only-command-runner.ts";

const TIMEOUT_MS = 5_000;
const UNITS_PER_CALL = 200;

/** Returns the status of each unit by the given name, or null if systemd does not answer. */
export async function showUnits(
  names: readonly string[],
  run: Run,
): Promise<ReadonlyMap<string, UnitStatus> | null> {
  const statuses = new Map<string, UnitStatus>();
  const units = [...new Set(names)];
  for (let at = 0; at < units.length; at += UNITS_PER_CALL) {
    const batch = units.slice(at, at + UNITS_PER_CALL);
    const { code, stdout } = await run({
      command: "systemctl",
      args: showArguments(batch),
      env: { PATH: AGENT_PATH, LC_ALL: "C" },
      timeoutMs: TIMEOUT_MS,
      outputLimit: SHOW_OUTPUT_MAX,
      cwd: "/",
    }).result;
    const found = code === 0 ? parseUnitStatuses(batch, stdout) : null;
    if (found === null) return null;
    for (const [name, status] of found) statuses.set(name, status);
  }
  return statuses;
}
