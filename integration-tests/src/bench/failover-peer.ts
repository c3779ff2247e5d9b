/** The peer's side of the failover benchmark. */
import type { Sample } from "./failover-table.ts";
import { type Measured, numberOf, withPeerCluster } from "./peer-cluster.ts";

const NODES = 5;
const WATCHED_SECONDS = "20";

export interface PeerOptions {
  /** Folder with peer.py and measure.py. */
  readonly dir: string;
  readonly runs: number;
  readonly colds: number;
  /** Whether it is watched while nothing happens. Default: yes. */
  readonly watched?: boolean;
}

export function measurePeer({ dir, runs, colds, watched = true }: PeerOptions): readonly Sample[] {
  return withPeerCluster({ dir, nodes: NODES }, (measure) => [
    ...(runs > 0 ? measure("crash", "-k", String(runs), "--victim", "nondc").map(toFailover) : []),
    ...(colds > 0 ? measure("cold", "-k", String(colds)).map(toColdStart) : []),
    ...(watched ? measure("idle", "--secs", WATCHED_SECONDS).flatMap(toLooks) : []),
  ]);
}

function toFailover(record: Measured): Sample {
  const ms = (name: string): number => numberOf(record, name);
  return {
    kind: "failover",
    noticedMs: ms("pcmk_lost"),
    orderedMs: ms("fence_begin"),
    offMs: ms("fence_end"),
    confirmedMs: ms("fence_te"),
    addressMs: ms("addr_ok"),
    filesystemMs: ms("fs_ok"),
    lastMs: ms("last_rsc"),
  };
}

function toLooks(record: Measured): Sample[] {
  return [
    { kind: "rest", daemonsPercent: numberOf(record, "cpu_daemons_pct") },
    { kind: "memory", megabytes: numberOf(record, "pss_mib") },
  ];
}

function toColdStart(record: Measured): Sample {
  return { kind: "cold", runningMs: numberOf(record, "all_running") };
}
