/** What to do about a nats-server that does not serve the configuration that was written for it. */

export type ReloadRemedy = "wait" | "reload" | "restart" | "report";

/** Probes are a second or more apart. Counting them keeps a paused machine from escalating. */
const RELOAD_AFTER_PROBES = 5;
/** Well within the 40 s for which the other nodes accept a former cluster key. */
const RESTART_AFTER_PROBES = 12;
const REPORT_AFTER_PROBES = 20;
const DOWN_AFTER_PROBES = 15;

/**
 * `staleProbes`: how many probes found an old configuration since the last one that passed. The
 * server is restarted once at most, because a second restart would read the same files.
 */
export function reloadRemedy(staleProbes: number): ReloadRemedy {
  if (staleProbes >= REPORT_AFTER_PROBES) return "report";
  if (staleProbes === RESTART_AFTER_PROBES) return "restart";
  return staleProbes === RELOAD_AFTER_PROBES ? "reload" : "wait";
}

/** Whether so many unanswered probes in a row are more than a restart explains. */
export function isNatsDown(unansweredProbes: number): boolean {
  return unansweredProbes >= DOWN_AFTER_PROBES;
}
