/**
 * Each node's report on the networks of the floating addresses. It is JSON in a transient
 * attribute, so it ends with the node's boot. Source: docs/adr/0053-attachment.md.
 */
import type { Cib, MoveInForce } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { transientAttribute } from "@quorate/replica";
import type { NetworkReading } from "../io/network-ports.ts";

export const ATTACHMENT_ATTRIBUTE = "#networks";

/** The first two name who answers. `unprobed`: the link is up, and there is nobody to ask. */
const LINK_STATES = ["router", "peers", "silent", "unprobed", "no-carrier", "absent"] as const;

export interface NetworkReport extends Pick<
  NetworkReading,
  "network" | "nic" | "card" | "ownAddress" | "isFlushed"
> {
  readonly state: (typeof LINK_STATES)[number];
  readonly hasRouter: boolean;
  /** The best answer that any node has ever had on this network. */
  readonly answered: "router" | "peers" | null;
  /** The nodes than which this one has been better attached for the whole grace period. */
  readonly betterThan: readonly NodeName[];
}

export interface AttachmentReport {
  /** Null while the node cannot watch its networks. */
  readonly networks: readonly NetworkReport[] | null;
  /** The addresses that the node had when it was detached, and has not had since. */
  readonly left: readonly ResourceId[];
  /** The keys of the moves to this node that are older than its last detachment. */
  readonly oldMoves: readonly string[];
  /** The clones whose copy here was found current after the grace period of the primary's node. */
  readonly current: readonly ResourceId[];
}

export const NO_REPORT: AttachmentReport = { networks: null, left: [], oldMoves: [], current: [] };

export function attachmentReport(cib: Cib, node: NodeName): AttachmentReport {
  return parseAttachmentReport(transientAttribute(cib, node, ATTACHMENT_ATTRIBUTE));
}

/** A client can set any attribute, so a malformed report counts as none. */
export function parseAttachmentReport(text: string | null): AttachmentReport {
  if (text === null) return NO_REPORT;
  try {
    const report = JSON.parse(text) as AttachmentReport;
    const { networks, left, oldMoves, current } = report;
    const isValid =
      [left, oldMoves, current].every(Array.isArray) &&
      (networks === null || networks.every(isWellFormed));
    return isValid ? { networks, left, oldMoves, current } : NO_REPORT;
  } catch {
    return NO_REPORT;
  }
}

export function stateOf({ link, router, peers }: NetworkReading): NetworkReport["state"] {
  if (link !== "up") return link;
  if (router === "answers") return "router";
  if (peers === "answer") return "peers";
  return router === "none" && peers === "none" ? "unprobed" : "silent";
}

export function networkKey({ network, nic }: Pick<NetworkReport, "network" | "nic">): string {
  return `${network} ${nic ?? ""}`;
}

/** A repeated move has the same id, but another end. */
export function moveKey({ id, endMs }: MoveInForce): string {
  return endMs === null ? id : `${id} ${endMs}`;
}

function isWellFormed({ network, state, betterThan }: NetworkReport): boolean {
  return typeof network === "string" && LINK_STATES.includes(state) && Array.isArray(betterThan);
}
