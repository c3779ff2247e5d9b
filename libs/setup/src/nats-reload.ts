/** Decides what to do when nats-server has not picked up its new configuration. */

export type ReloadRemedy = "wait" | "reload" | "restart" | "report";

/**
 * A reload is requested after this many probes have found nats-server still using its old
 * configuration. Probes are at least a second apart. Probes are counted instead of elapsed time, so
 * that a pause of the machine triggers no reload or restart.
 */
const RELOAD_AFTER_PROBES = 5;
/**
 * nats-server is restarted after this many probes have found it still using its old configuration.
 * The restart then comes well within the 40 s for which the other nodes still accept the previous
 * cluster key.
 */
const RESTART_AFTER_PROBES = 12;
const REPORT_AFTER_PROBES = 20;
const DOWN_AFTER_PROBES = 15;

/**
 * Decides what to do about a nats-server that still uses an outdated configuration. `staleProbes`
 * counts the probes that found the outdated configuration since the last successful probe. The
 * server is restarted at most once, because a second restart would read the same files.
 */
export function reloadRemedy(staleProbes: number): ReloadRemedy {
  if (staleProbes >= REPORT_AFTER_PROBES) return "report";
  if (staleProbes === RESTART_AFTER_PROBES) return "restart";
  return staleProbes === RELOAD_AFTER_PROBES ? "reload" : "wait";
}

/** True if nats-server has missed more probes in a row than it would during a normal restart. */
export function isNatsDown(unansweredProbes: number): boolean {
  return unansweredProbes >= DOWN_AFTER_PROBES;
}
