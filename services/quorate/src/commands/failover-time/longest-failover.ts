/** Computes the worst-case failover time of the PVFS2 servers from the cluster configuration. */
import type { Cib } from "@quorate/cib";
import type { Cli } from "@quorate/cli";
import { type FailoverTime, clusterParts } from "@quorate/pvfs2";
import { budgetOf } from "@quorate/policy-engine";
import { noticeSettings } from "./budget.ts";

/** Returns null if none of these PVFS2 resources can fail over. */
export async function longestFailover(
  cli: Cli,
  cib: Cib,
  daemons: readonly string[],
): Promise<FailoverTime | null> {
  const servers = new Set(
    clusterParts(cib).daemons.flatMap(({ id, top }) => (daemons.includes(id) ? top : [])),
  );
  const { groups } = budgetOf(cib, await noticeSettings(cli), cli.environment.wallMs());
  const times = groups.flatMap(({ id, maxMs }) =>
    servers.has(id) && maxMs !== null ? [{ resource: id, maxMs }] : [],
  );
  return times.toSorted((a, b) => b.maxMs - a.maxMs)[0] ?? null;
}
