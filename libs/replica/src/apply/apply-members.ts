/** Applies a change of the member list. */
import { withVersion } from "@quorate/cib";
import { CIB_PATCH_LEVEL, type LogIndex, type NodeName } from "@quorate/core";
import { clearCaughtUpMark } from "../state/caught-up-mark.ts";
import type { Command, MemberChange } from "../state/command.ts";
import { withoutResultsOf } from "../state/drill-state.ts";
import { draft } from "../state/event-draft.ts";
import { releaseNode } from "../state/ledger-updates.ts";
import { withoutPlugsOf } from "../state/plug-readings.ts";
import { type Applied, type Replica, newNodeRecord } from "../state/replica.ts";
import { changeNodeState, setNodeStatus, withoutNode } from "../state/status-section.ts";

type MemberEvent =
  | "node.added"
  | "node.replaced"
  | "node.votes"
  | "node.vote-suspended"
  | "node.removed";
type ChangeMembers = Extract<Command, { kind: "members" }>;

const MEMBER_EVENTS: Readonly<Record<MemberChange, (node: string) => [MemberEvent, string]>> = {
  add: (node) => [
    "node.added",
    `${node} was added to the cluster; it will vote once it has caught up`,
  ],
  replace: (node) => [
    "node.replaced",
    `${node} has a new store; it will vote again once it has caught up`,
  ],
  promote: (node) => ["node.votes", `${node} has caught up and is now a voter`],
  demote: (node) => [
    "node.vote-suspended",
    `${node} has no vote until it rejoins; there is no failover meanwhile`,
  ],
  remove: (node) => ["node.removed", `${node} was removed from the cluster`],
};

export function applyMembers(replica: Replica, index: LogIndex, command: ChangeMembers): Applied {
  const { node, change, members, by, atMs } = command;
  const why = rejectionOf(replica, command);
  if (members === undefined || why !== null) {
    const message = why ?? "the leader did not approve this membership change";
    return { events: [], error: { code: "QUORATE_UNSAFE", message } };
  }
  replica.roster = { changedAt: index, members };
  for (const name of Object.keys(members)) {
    if (!replica.nodes.has(name)) addNodeRecord(replica, name);
    // Only a node that votes before and after is certain to hold every committed entry
    const isVoteChange = change === "promote" || change === "demote";
    if (!isVoteChange || name === node) clearCaughtUpMark(replica, name);
  }
  if (change === "remove" || change === "replace")
    replica.drills = withoutResultsOf(replica.drills, node);
  if (change === "remove") {
    replica.nodes.delete(node);
    replica.plugs = withoutPlugsOf(replica.plugs, node);
    releaseNode(replica, node);
    replica.ledger.covered.delete(node);
    replica.unreached.delete(node);
    replica.cib = withoutNode(
      changeNodeState(replica.cib, node, () => null),
      node,
    );
    // A document that was read earlier would bring the node's settings back
    if (replica.featureLevel >= CIB_PATCH_LEVEL) {
      const { root, version } = replica.cib;
      replica.cib = withVersion(root, { ...version, epoch: version.epoch + 1, numUpdates: 0 });
    }
  }
  const [type, message] = MEMBER_EVENTS[change](node);
  return { events: [draft(type, "info", atMs, message, { node, data: { by } })], error: null };
}

/**
 * Adds the record of a new node. The node has never run resources, so its condition starts as
 * `left`: the DC neither waits for it nor fences it.
 */
function addNodeRecord(replica: Replica, node: NodeName): void {
  replica.nodes.set(node, { ...newNodeRecord(), condition: "left" });
  replica.ledger.covered.add(node);
  replica.cib = changeNodeState(replica.cib, node, (state) => setNodeStatus(state, "down"));
}

/**
 * Returns an error if the node to be removed has joined the view since the leader checked the
 * request, otherwise null.
 */
function rejectionOf({ view }: Replica, { change, node }: ChangeMembers): string | null {
  const isIn = view.members.some((member) => member.node === node);
  return change === "remove" && isIn ? `${node} has just joined` : null;
}
