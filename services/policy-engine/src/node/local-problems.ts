/**
 * Finds this node's own problems, which are then replicated to all nodes. Any kind of problem that
 * is added to this file appears in every node's status, in events and in `crm_mon -s`.
 */
import {
  type DiskStall,
  type Engine,
  diskStallFinding,
  staleStoreText,
} from "@quorate/policy-engine";
import {
  type Finding,
  NATS_SERVER_REMEDY,
  type NodeName,
  isOutdatedNatsServer,
  outdatedNatsServerText,
} from "@quorate/core";
import type { PacemakerFault } from "@quorate/health";
import type { ServiceConfigProblems } from "@quorate/runtime";
import type { DiskWatch } from "../store/disk-watch.ts";
import type { BusState } from "../status/status-warnings.ts";

export interface OwnSource {
  readonly node: NodeName;
  readonly engine: Pick<Engine, "inOtherCluster" | "peersWithStaleStore" | "report" | "twoNodes">;
  readonly bus: () => BusState;
  /** Problems with the configuration of the local nats-server. */
  readonly busProblems: () => readonly string[];
  /** True if the local nats-server should run JetStream, but does not. */
  readonly isJetStreamOff: boolean;
  readonly disk: Pick<DiskWatch, "finding">;
  /** Returns the nodes that are blocked by a stalled write to their data disk. */
  readonly stalls: () => readonly DiskStall[];
  readonly configTrouble: () => readonly ServiceConfigProblems[];
  /** Returns the fault if a Pacemaker runs or is enabled on this node. */
  readonly pacemaker: () => PacemakerFault | null;
  /** Returns the executor's findings about units that systemd restarts by itself. */
  readonly unitProblems?: () => readonly string[];
  /** The watchdog service's last report on the SBD devices that it cannot use. */
  readonly sbdProblem?: string | null;
}

const SBD_ADVICE =
  "With too few SBD devices, the node is reset if it loses quorum. Run `quorate sbd list` there";
const JETSTREAM_OFF =
  "its nats-server stores no events: JetStream is off, because the disk with " +
  "/var/lib/quorate-nats is or was full or read-only. Make it writable, with 64 MiB free. " +
  "If this problem remains, run `systemctl restart quorate-nats-server` there";

export function ownFindings({
  node,
  engine,
  bus,
  busProblems,
  isJetStreamOff,
  disk,
  stalls,
  configTrouble,
  pacemaker,
  unitProblems,
  sbdProblem = null,
}: OwnSource): readonly Finding[] {
  const of = (kind: string, severity: Finding["severity"], text: string): Finding => {
    return { kind, severity, node, resource: null, text: `${node}: ${text}` };
  };
  const full = disk.finding();
  const { connected, usesOwn, ownServer, version } = bus();
  const [busProblem] = busProblems();
  const [unitProblem] = unitProblems?.() ?? [];
  const { inOtherCluster, twoNodes } = engine;
  return [
    ...(full === null ? [] : [of("disk", full.severity, full.text)]),
    ...stalls().map(diskStallFinding),
    ...(sbdProblem === null
      ? []
      : [of("sbd", "warning", `SBD device ${sbdProblem}. ${SBD_ADVICE}`)]),
    ...(connected && !usesOwn
      ? [
          of(
            "bus",
            "warning",
            `its nats-server (${ownServer}) does not answer. ` +
              "Run `systemctl restart quorate-nats-server` there",
          ),
        ]
      : []),
    ...(busProblem === undefined ? [] : [of("bus-config", "warning", busProblem)]),
    ...(version !== null && isOutdatedNatsServer(version)
      ? [of("bus-version", "warning", `${outdatedNatsServerText(version)}: ${NATS_SERVER_REMEDY}`)]
      : []),
    ...(unitProblem === undefined ? [] : [of("unit-restart", "warning", unitProblem)]),
    ...(isJetStreamOff ? [of("jetstream", "warning", JETSTREAM_OFF)] : []),
    ...(inOtherCluster.length === 0
      ? []
      : [
          of(
            "two-clusters",
            "critical",
            `reaches ${inOtherCluster.join(", ")}, now part of a separate cluster. ` +
              "Run `systemctl stop 'quorate-*'` on all nodes of one of the two clusters",
          ),
        ]),
    ...(twoNodes?.phase === "conflict" ? [of("two-clusters", "critical", twoNodes.message)] : []),
    ...(configTrouble().length === 0
      ? []
      : [
          of(
            "config",
            "warning",
            "its configuration cannot be used, so it runs with the last good one. " +
              "Run `quorate config verify` there",
          ),
        ]),
    ...engine.peersWithStaleStore.map((old): Finding => {
      const about = { kind: "old-store", severity: "warning", resource: null } as const;
      return { ...about, node: old, text: staleStoreText(old) };
    }),
    ...keyFindings(node, engine.report),
    ...pacemakerFindings(node, pacemaker()),
  ];
}

function pacemakerFindings(node: NodeName, fault: PacemakerFault | null): readonly Finding[] {
  if (fault === null) return [];
  const severity = fault.level === "error" ? "critical" : "warning";
  const text = `${node}: ${fault.text}. Run \`${fault.remedy}\` there`;
  return [{ kind: "pacemaker", severity, node, resource: null, text }];
}

/**
 * Nodes switch to a new cluster key one after another, so a node is reported only if it still lacks
 * the key after this long.
 */
const NEW_KEY_MS = 60_000;

/**
 * Reports cluster key mismatches. If most peers have a different key than this node, this node is
 * reported as having the wrong key. Otherwise the peers with a different key are reported.
 */
function keyFindings(self: NodeName, report: OwnSource["engine"]["report"]): readonly Finding[] {
  if (report?.key === undefined) return [];
  const { foreign, lacking, formerMs } = report.key;
  const about = { severity: "warning", resource: null } as const;
  const remedy = "copy cluster.key to it from a healthy node";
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
        `${node} does not have the new cluster key, so the previous one stays valid. ` +
        "Run `quorate keys rotate` to finish the rotation";
      return { ...about, kind: "key-former", node, text };
    }),
  ];
}
