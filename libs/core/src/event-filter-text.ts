/** Describes the events that a recipient gets, for the commands and the console. */

interface EventFilter {
  readonly match: readonly string[];
  readonly severityMin: string;
  readonly nodes: readonly string[];
  readonly resources: readonly string[];
}

export const ALL_EVENTS = "all events";

/** Describes a filter, such as `fencing.*, node.lost (warning or higher) about node1`. */
export function eventFilterText({ match, severityMin, nodes, resources }: EventFilter): string {
  const isEvery = match.length === 0 || match.includes("*");
  const about = [...nodes, ...resources];
  const parts = [
    isEvery ? ALL_EVENTS : match.join(", "),
    ...(severityMin === "info" ? [] : [`(${severityMin} or higher)`]),
    ...(about.length === 0 ? [] : [`about ${about.join(", ")}`]),
  ];
  return parts.join(" ");
}
