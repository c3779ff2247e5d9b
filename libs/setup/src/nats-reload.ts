/** Decides what to do when nats-server has not picked up its new configuration. */

export type ReloadRemedy = "wait" | "reload" | "restart" | "report";

/** Probes are a second or more apart. Counting them keeps a paused machine from escalating. */
const RELOAD_AFTER_PROBES = 5;
/** Well within the 40 s for which the other nodes accept the previous cluster key. */
const RESTART_AFTER_PROBES = 12;
const REPORT_AFTER_PROBES = 20;
const DOWN_AFTER_PROBES = 15;

/**
 * `staleProbes` counts the probes that found an outdated configuration since the last successful
 * probe. The server is restarted at most once, because a second restart would read the same files.
 */
export function reloadRemedy(staleProbes: number): ReloadRemedy {
  if (staleProbes >= REPORT_AFTER_PROBES) return "report";
  if (staleProbes === RESTART_AFTER_PROBES) return "restart";
  return staleProbes === RELOAD_AFTER_PROBES ? "reload" : "wait";
}

/** True if more consecutive probes went unanswered than a restart would explain. */
export function isNatsDown(unansweredProbes: number): boolean {
  return unansweredProbes >= DOWN_AFTER_PROBES;
}
