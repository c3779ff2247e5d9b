/** Renders the software versions in the cluster and the progress of a rolling upgrade. */
import type { ClusterStatus } from "@quorate/wire";
import { bullet } from "@quorate/terminal";

type Versions = Pick<ClusterStatus, "nodes" | "featureLevel" | "featureLevelKnown">;

/**
 * Returns the version line, if any node reports a version, and the upgrade line, if an upgrade is
 * unfinished.
 */
export function renderVersions(status: Versions): string[] {
  return [...versionLine(status), ...upgradeLine(status)];
}

function versionLine({ nodes }: Pick<ClusterStatus, "nodes">): string[] {
  const running = new Map<string | null, string[]>();
  for (const { name, online, version = null } of nodes) {
    if (!online && version === null) continue;
    running.set(version, [...(running.get(version) ?? []), name]);
  }
  const known = [...running.keys()].filter((version) => version !== null);
  if (known.length === 0) return [];
  if (running.size === 1) return bullet(1, `Version: ${known[0]}`);
  const parts = [...running].map(
    ([version, names]) => `${version ?? "unknown"} on ${names.join(", ")}`,
  );
  return bullet(1, `Versions: ${parts.join("; ")}`);
}

function upgradeLine({ featureLevel, featureLevelKnown = 0 }: Versions): string[] {
  if (featureLevelKnown <= featureLevel) return [];
  const levels = `feature level ${featureLevel} of ${featureLevelKnown}`;
  return bullet(1, `Upgrade: not finished, ${levels} (see quorate upgrade)`);
}
