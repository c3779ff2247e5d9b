/** The drop-ins of units that the cluster runs. Source: systemd.unit(5), systemd.service(5). */
import { unitTypeOf } from "./unit-name.ts";
import type { UnitStatus } from "./unit-status.ts";

/**
 * systemd applies drop-ins in the order of their names, whatever their directory. This name sorts
 * after `override.conf`, which `systemctl edit` writes, and after the customary `zz-*.conf`.
 */
export const DROP_IN_FILE = "zzzz-quorate.conf";
/** The name that releases up to 0.4.0 use. */
export const OLD_DROP_IN_FILE = "50-quorate.conf";

const ORDER = `[Unit]
# At shutdown, leave the cluster first, so that it can move resources away in order
Before=quorate-leave.service
`;
const NO_RESTART = `
[Service]
# The cluster, not systemd, detects and recovers from a crash
Restart=no
RestartForceExitStatus=
`;

/** The drop-in of a unit that is no resource, but is started by a socket, timer or path that is. */
export const TRIGGERED_DROP_IN: string = `# Written by Quorate, which runs a trigger of this unit
${ORDER}`;

/** Returns the drop-in of a resource's unit. */
export function resourceDropIn(unit: string): string {
  const comment =
    "# Written by Quorate while it runs this unit, and removed before it stops the unit";
  return `${comment}\n${ORDER}${unitTypeOf(unit) === "service" ? NO_RESTART : ""}`;
}

/** Explains why systemd restarts a unit in spite of our drop-in. Returns null if it does not. */
export function restartProblem({ id, restart, upheldBy, dropInPaths }: UnitStatus): string | null {
  const effect = `systemd restarts ${id} itself, so the cluster sees no crash`;
  if (upheldBy.length > 0) {
    return `${effect} and cannot stop it. Remove it from Upholds= of ${upheldBy.join(", ")}`;
  }
  if (restart === "" || restart === "no") return null;
  const later = dropInPaths.filter((path) => isOverriding(path));
  const where = later.length === 0 ? `the files in \`systemctl cat ${id}\`` : later.join(", ");
  return `${effect}. Remove Restart=${restart} from ${where}, then run \`systemctl daemon-reload\``;
}

function isOverriding(path: string): boolean {
  const name = path.slice(path.lastIndexOf("/") + 1);
  return name > DROP_IN_FILE;
}
