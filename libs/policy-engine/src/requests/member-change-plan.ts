/**
 * Computes the member list that results from a requested change, or the reason to reject the
 * change. Runs only on the leader.
 */
import type { NodeName } from "@quorate/core";
import { isFencingEnabled } from "@quorate/fencing-gateway";
import type { Hello } from "../io/store-identity.ts";
import {
  type MemberChange,
  type MemberList,
  type Replica,
  isLost,
  votersOf,
} from "@quorate/replica";
import { type BootDoubt, otherMachineText, otherStoreText } from "../node-state/new-boot.ts";
import { joinAdvice } from "../consensus/join-advice.ts";
import { holdsNothing, mayHoldText } from "./member-change-holders.ts";

export interface MemberChangeRequest {
  readonly change: MemberChange;
  readonly node: NodeName;
}

export interface MemberChangeContext {
  readonly members: MemberList;
  readonly replica: Replica;
  /** Recent hello messages from nodes whose store belongs to no cluster, by node. */
  readonly applicants: ReadonlyMap<NodeName, Hello>;
  /**
   * True if the node to be changed is responding, and uses the store that the member list names.
   */
  readonly isAnswering: boolean;
  /** Why the node's known boot may still run resources, if it were to get another store. */
  readonly doubt: BootDoubt | null;
  /** True if the node's heartbeats arrive, and carry the boot id that the log knows. */
  readonly isInKnownBoot: boolean;
  /** True if another membership change is awaiting commit. */
  readonly isChanging: boolean;
  /** True if two-node mode is active. Default: false. */
  readonly isTwoNode?: boolean;
}

export type MembersPlan =
  | { readonly ok: true; readonly members: MemberList }
  | { readonly ok: false; readonly why: string };

const MEMBERS_MAX = 64;

export function planMembers(asked: MemberChangeRequest, known: MemberChangeContext): MembersPlan {
  if (known.isChanging)
    return no("another membership change is in progress: try again in a moment");
  switch (asked.change) {
    case "add":
      return add(asked.node, known);
    case "remove":
      return remove(asked.node, known);
    case "replace":
      return replace(asked.node, known);
    case "promote":
      return promote(asked.node, known);
    case "demote":
      return demote(asked.node, known);
  }
}

function add(node: NodeName, { members, applicants, replica }: MemberChangeContext): MembersPlan {
  if (members[node] !== undefined) {
    return no(
      `${node} is already a member. If it has a new store, run: quorate node replace ${node}`,
    );
  }
  if (Object.keys(members).length >= MEMBERS_MAX)
    return no(`a cluster can have at most ${MEMBERS_MAX} nodes`);
  return withNewStore(node, { members, applicants, replica });
}

function replace(node: NodeName, known: MemberChangeContext): MembersPlan {
  const { members, applicants, replica, isAnswering, doubt } = known;
  const member = members[node];
  if (member === undefined)
    return no(`${node} does not belong to the cluster. To add it, ${joinAdvice(node)}`);
  if (member.votes && votersOf(members).length === 1) return no(`${node} is the only voter`);
  if (isAnswering)
    return no(`${node} is responding with its known store, so there is nothing to replace`);
  // After the change, a new boot id from the new machine would be mistaken for proof that the old
  // machine has rebooted
  if (doubt === "other-machine") return no(otherMachineText(node));
  if (doubt === "other-store") return no(otherStoreText(node));
  const plan = withNewStore(node, { members, applicants, replica });
  const refusal = plan.ok ? whyNotReplaced(node, known) : null;
  return refusal === null ? plan : no(refusal);
}

/** A member keeps its holders if only its store changes. */
function whyNotReplaced(
  node: NodeName,
  { replica, isInKnownBoot }: MemberChangeContext,
): string | null {
  if (holdsNothing(replica, node)) return null;
  // Without fencing, a lost node holds nothing
  if (isLost(replica, node) && !isFencingEnabled(replica.cib.root)) return null;
  const condition = replica.nodes.get(node)?.condition;
  // A node that was never seen stays uncovered, whichever store it has
  if (condition === "pending" || (condition === "member" && isInKnownBoot)) return null;
  if (condition === "left" && isInKnownBoot) {
    return (
      `${node} was stopped, but may still run resources. ` +
      `Run \`quorate node start ${node}\` first`
    );
  }
  if (condition !== "member") return mayHoldText(replica, node);
  return (
    `${node} may still run resources. ` +
    "Try again when `quorate status` shows that it has joined, or was fenced"
  );
}

function withNewStore(
  node: NodeName,
  { members, applicants, replica }: Pick<MemberChangeContext, "members" | "applicants" | "replica">,
): MembersPlan {
  const hello = applicants.get(node);
  if (hello === undefined) {
    return no(
      `found no policy-engine with an empty store on ${node}. On a new machine, run the ` +
        "`quorate join` command that `quorate token` prints. In a cluster configured in files, start " +
        "the services there, with the cluster's name and nodes in quorate.yaml, and try again",
    );
  }
  if (hello.featureLevel === undefined || hello.featureLevel < replica.featureLevel) {
    return no(`${node} runs a version that is too old for this cluster: upgrade it first`);
  }
  return yes({ ...members, [node]: { storeId: hello.storeId, votes: false } });
}

function remove(node: NodeName, { members, replica }: MemberChangeContext): MembersPlan {
  const member = members[node];
  if (member === undefined) return no(`${node} does not belong to the cluster`);
  if (member.votes && votersOf(members).length === 1) return no(`${node} is the only voter`);
  if (!holdsNothing(replica, node)) return no(mayHoldText(replica, node));
  const { [node]: _gone, ...rest } = members;
  return yes(rest);
}

function promote(node: NodeName, { members }: MemberChangeContext): MembersPlan {
  const member = members[node];
  if (member === undefined || member.votes) return no(`${node} is not waiting to become a voter`);
  return yes({ ...members, [node]: { ...member, votes: true } });
}

function demote(node: NodeName, { members, replica, isTwoNode }: MemberChangeContext): MembersPlan {
  const member = members[node];
  const condition = replica.nodes.get(node)?.condition ?? "pending";
  const isOut = condition !== "member" && condition !== "pending";
  if (isTwoNode !== true || member === undefined || votersOf(members).length !== 2 || !isOut)
    return no("only one of two voters can lose its vote, and only while it is out of the cluster");
  return yes({ ...members, [node]: { ...member, votes: false } });
}

function yes(members: MemberList): MembersPlan {
  return { ok: true, members };
}

function no(why: string): MembersPlan {
  return { ok: false, why };
}
