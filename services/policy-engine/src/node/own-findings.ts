/**
 * What is wrong with this node, for all nodes to know. Whoever finds another kind of problem adds
 * it here: the status of every node, events and `crm_mon -s` then tell of it.
 */
import {
  type DiskStall,
  type Engine,
  diskStallFinding,
  staleStoreText,
} from "@quorate/policy-engine";
import type { Finding, NodeName } from "@quorate/core";
import type { ServiceConfigProblems } from "@quorate/runtime";
import type { DiskWatch } from "../store/disk-watch.ts";
import type { BusState } from "../status/status-warnings.ts";

export interface OwnSource {
  readonly node: NodeName;
  readonly engine: Pick<Engine, "inOtherCluster" | "peersWithStaleStore" | "report">;
  readonly bus: () => BusState;
  /** Why its nats-server does not run with the configuration that it should have. */
  readonly busProblems: () => readonly string[];
  readonly disk: Pick<DiskWatch, "finding">;
  /** The nodes that wait for their data disks. */
  readonly stalls: () => readonly DiskStall[];
  readonly configTrouble: () => readonly ServiceConfigProblems[];
}

export function ownFindings({
  node,
  engine,
  bus,
  busProblems,
  disk,
  stalls,
  configTrouble,
}: OwnSource): readonly Finding[] {
  const of = (kind: string, severity: Finding["severity"], text: string): Finding => {
    return { kind, severity, node, resource: null, text: `${node}: ${text}` };
  };
  const full = disk.finding();
  const { connected, usesOwn, ownServer } = bus();
  const [busProblem] = busProblems();
  const { inOtherCluster } = engine;
  return [
    ...(full === null ? [] : [of("disk", full.severity, full.text)]),
    ...stalls().map(diskStallFinding),
    ...(connected && !usesOwn
      ? [of("bus", "warning", `its nats-server (${ownServer}) does not answer`)]
      : []),
    ...(busProblem === undefined ? [] : [of("bus-config", "warning", busProblem)]),
    ...(inOtherCluster.length === 0
      ? []
      : [
          of(
            "two-clusters",
            "critical",
            `hears ${inOtherCluster.join(", ")} work for another cluster`,
          ),
        ]),
    ...(configTrouble().length === 0
      ? []
      : [of("config", "warning", "its configuration cannot be used; the last good one goes on")]),
    ...engine.peersWithStaleStore.map((old): Finding => {
      const about = { kind: "old-store", severity: "warning", resource: null } as const;
      return { ...about, node: old, text: staleStoreText(old) };
    }),
    ...keyFindings(node, engine.report),
  ];
}

/** Nodes change to a new key one after the other: only a node that takes longer is reported. */
const NEW_KEY_MS = 60_000;

/** Whoever differs from most is the one with another key. */
function keyFindings(self: NodeName, report: OwnSource["engine"]["report"]): readonly Finding[] {
  if (report?.key === undefined) return [];
  const { foreign, lacking, formerMs } = report.key;
  const about = { severity: "warning", resource: null } as const;
  const remedy = "copy the file cluster.key from a node that the others hear";
  if (foreign.length > report.peers.length / 2) {
    const text = `${self} uses another cluster key than ${foreign.join(", ")}: ${remedy}`;
    return [{ ...about, kind: "key", node: self, text }];
  }
  const isSlow = formerMs !== null && formerMs >= NEW_KEY_MS;
  return [
    ...foreign.map((node) => {
      return { ...about, kind: "key", node, text: `${node} uses another cluster key: ${remedy}` };
    }),
    ...(isSlow ? lacking : []).map((node) => {
      const text =
        `${node} does not have the new cluster key, so the former one stays valid. ` +
        "All nodes get it by: quorate keys rotate";
      return { ...about, kind: "key-former", node, text };
    }),
  ];
}
