const LISTED_MAX = 100;

/** True if the live status and the console summarise a cluster with this many resource instances. */
export function isLargeCluster(instances: number): boolean {
  return instances > LISTED_MAX;
}
