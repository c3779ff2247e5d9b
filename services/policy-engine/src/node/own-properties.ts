/** The values that this node gives to the properties that a cluster must not lack. */
import type { OwnProperties } from "@quorate/cib";
import { type Platform, recommendedPauseTolerance } from "@quorate/health";

export function ownProperties(cluster: string, platform: Platform): OwnProperties {
  return { "cluster-name": cluster, "pause-tolerance": recommendedPauseTolerance(platform) };
}
