/**
 * The parts of the status about suspected nodes, announced pauses, and nodes that came back after
 * they were declared lost.
 */
import type { NodeName } from "@quorate/core";
import { isFencingEnabled } from "@quorate/fencing-gateway";
import { reasonKindOf } from "@quorate/health";
import { type Engine, type HoldReason, type Suspect, secondsText } from "@quorate/policy-engine";
import type { NodeStatus } from "@quorate/wire";

export type WaitingSource = Pick<Engine, "liveness" | "replica" | "report" | "suspects">;

const HOLD_TEXTS: Readonly<Record<HoldReason, string>> = {
  announcement: "a pause is announced",
  boot: "it may still be booting",
  outage: "the network has only just returned",
  pause: "its heartbeats have only just resumed",
  restart: "its services are starting",
  "crash-loop": "its executor may stop crashing",
  disk: "it waits for its data disk",
  handover: "another DC may reach it",
  election: "its policy-engine may return",
};

/**
 * Extends the status of a node with details that are not replicated, such as the time left until
 * that node is declared lost.
 */
export function withWaiting(status: NodeStatus, engine: WaitingSource, nowMs: number): NodeStatus {
  const { liveness } = engine;
  const announcedMs = Math.round(liveness.expectedPauses.leftMs(status.name, nowMs));
  const known = announcedMs > 0 ? { ...status, expectedPauseLeftMs: announcedMs } : status;
  const suspect = engine.suspects.find(({ node }) => node === status.name);
  if (suspect !== undefined) {
    const { leftMs, hold } = suspect;
    const record = { leftMs: Math.round(leftMs), ...(hold === null ? {} : { hold }) };
    return { ...known, state: "suspect", reason: describeSuspect(suspect), suspect: record };
  }
  if (!isBackTooLate(status.name, engine)) return known;
  return { ...known, reason: "reachable again, still to be fenced" };
}

function describeSuspect({ symptom, silentMs, leftMs, hold }: Suspect): string {
  const what = `${symptom === "silent" ? "silent" : "not answering"} for ${secondsText(silentMs)}`;
  const why = hold === null ? "" : `, because ${HOLD_TEXTS[hold]}`;
  return `${what}; ${secondsText(leftMs)} left until it is declared lost${why}`;
}

/** Returns a note for each announced pause. */
export function waitingNotes({ liveness, replica }: WaitingSource, nowMs: number): string[] {
  return [...replica.nodes.keys()].flatMap((node) => {
    const leftMs = liveness.expectedPauses.leftMs(node, nowMs);
    if (leftMs === 0) return [];
    return `${node} may pause for another ${secondsText(leftMs)} (quorate node expect-pause)`;
  });
}

/**
 * True if a node that was declared lost for missing heartbeats is reachable again without having
 * rebooted. Once the node's fencing is in the log, the node cannot rejoin until it reboots.
 */
function isBackTooLate(node: NodeName, { replica, report }: WaitingSource): boolean {
  const record = replica.nodes.get(node);
  if (record?.condition !== "lost" && record?.condition !== "fencing") return false;
  if (report === null || !isFencingEnabled(replica.cib.root)) return false;
  // Consider only nodes declared lost for missing heartbeats. A node lost for another reason, such
  // as a hung executor, may be reachable and still have that fault.
  if (reasonKindOf(node, record) !== "silence") return false;
  if (node === report.node) return report.connectedQuorum && report.bootId === record.bootId;
  const peer = report.peers.find((one) => one.node === node);
  return peer?.state === "alive" && !peer.majoritySuspects && peer.bootId === record.bootId;
}
