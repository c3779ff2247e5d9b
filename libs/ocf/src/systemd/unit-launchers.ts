/**
 * Recognises units that only launch a daemon, and stay active when it dies. That is worth a warning
 * and no more: a healthy one-shot unit, such as a firewall's, has no process either.
 */
import { type UnitStatus, isFromInitScript, isWrapper } from "./unit-status.ts";

/** These, which include the distributions' libraries, pass `status` on to systemd. */
const ASKS_SYSTEMD = /init-functions|init-d-script|init\.d\/functions|rc\.status|\bsystemctl\b/;
const SKIPS_SYSTEMD = /SYSTEMCTL_SKIP_REDIRECT=|SYSTEMD_NO_WRAP=/;
/** Source: systemd-sysv-generator, which takes `PIDFile=` from this comment outside the header. */
const NAMES_PID_FILE = /^[ \t]*#[ \t]*pidfile:[ \t]*\//im;
const HEADER = /### BEGIN INIT INFO.*?### END INIT INFO/s;

/** `script` is the text of the init script that the cluster runs instead of the unit, or null. */
export function launcherWarning(unit: UnitStatus, script: string | null): string | null {
  if (script !== null && (!ASKS_SYSTEMD.test(script) || SKIPS_SYSTEMD.test(script))) return null;
  // The unit of a new script is generated at its first start
  if (script !== null && unit.loadState === "not-found")
    return NAMES_PID_FILE.test(script.replace(HEADER, "")) ? null : scriptWarning(unit);
  if (!unit.remainsAfterExit || isWrapper(unit)) return null;
  if (isFromInitScript(unit) && unit.pidFile === "") return scriptWarning(unit);
  return (
    `${unit.id} has RemainAfterExit=yes: if it launches a daemon, it stays "Started" when that ` +
    "dies. Remove that setting, and run the daemon in the foreground (Type=exec, as for " +
    "`docker compose up` without -d), or use Type=forking with PIDFile="
  );
}

function scriptWarning({ id }: UnitStatus): string {
  return (
    `${id} is generated from an init script that names no PID file: it stays "Started" when its ` +
    "daemon dies. On every node, add `# pidfile: PATH` as the script's second line and run " +
    "`systemctl daemon-reload`, or write a unit"
  );
}
