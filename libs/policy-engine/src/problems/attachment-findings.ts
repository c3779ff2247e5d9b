/** Reports the nodes that are detached from the network of a floating address, once per network. */
import { clusterValue } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import { type Finding, finding } from "@quorate/health";
import { type Replica, isActiveOn } from "@quorate/replica";
import {
  Attachments,
  RANK,
  type Segment,
  attachmentGraceMs,
  detachmentText,
} from "../resource-state/attachment.ts";

/** After the grace period, a move that works has ended within this time. */
const MOVE_MS = 3_000;
const NAMES_MAX = 5;

export function attachmentFindings({ cib, view }: Pick<Replica, "cib" | "view">): Finding[] {
  const members = view.members.map(({ node }) => node);
  const attachments = new Attachments(cib, members);
  const graceMs = attachmentGraceMs(clusterValue(cib, "pause-tolerance"));
  return attachments.segments.flatMap((segment) => {
    const { network, addresses, ranks, reports } = segment;
    // A node that has never had the network may not be meant to, and the readiness covers it
    const detached = [...ranks]
      .filter(([node, rank]) => rank !== RANK.attached && rank !== RANK.alone && reports.get(node))
      .map(([node]) => node)
      .filter((node) => addresses.some((address) => attachments.rankOf(address, node) !== null));
    const cutOff = addresses.filter(({ id }) => detached.some((node) => isActiveOn(cib, id, node)));
    const head = { resource: addresses[0]!.id, network };
    if (detached.length === 0) return doubtOf(segment, head) ?? [];
    const values = { ...head, cause: causeText(segment, detached) };
    // A fault of another node is another alert
    const node = detached.length === 1 ? detached[0]! : null;
    const found = finding("detached/node", { ...values, node });
    if (cutOff.length === 0) return found;
    const services = listed([...new Set(cutOff.map(({ top }) => top))]);
    return [
      found,
      { ...finding("unreachable", { ...values, services }), delayMs: graceMs + MOVE_MS },
    ];
  });
}

/** Reports a silence that does not show which node, if any, is cut off. */
function doubtOf(
  { ranks, reports, answered }: Segment,
  head: { readonly resource: string; readonly network: string },
): Finding | null {
  const silent = [...ranks].flatMap(([node, rank]) => (rank === RANK.alone ? node : []));
  if (silent.length > 1) return finding("detached/silent", { ...head, nodes: listed(silent) });
  const routed = [...reports.values()].filter((report) => report?.hasRouter === true);
  const isRouterDown = routed.length > 0 && routed.every((report) => report!.state === "peers");
  return answered === "router" && isRouterDown ? finding("detached/router", head) : null;
}

function causeText(segment: Segment, nodes: readonly NodeName[]): string {
  const byText = Map.groupBy(nodes.toSorted(), (node) => detachmentText(segment, node));
  return Array.from(byText, ([text, same]) =>
    same.length === 1 ? `${same[0]} ${text}` : `each of ${listed(same)} ${text}`,
  ).join("; ");
}

function listed(names: readonly string[]): string {
  const more = names.length - NAMES_MAX;
  return names.slice(0, NAMES_MAX).join(", ") + (more > 0 ? ` and ${more} more` : "");
}
