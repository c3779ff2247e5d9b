/**
 * What an asked change of the nodes makes of the list of members, or why it cannot be. Asked by the
 * leader only.
 */
import { type NodeName, SNAPSHOTS_LEVEL } from "@quorate/core";
import type { Hello } from "../io/store-identity.ts";
import {
  type MemberChange,
  type MemberList,
  type NodeCondition,
  type Replica,
  votersOf,
} from "@quorate/replica";
import { anotherMachineText } from "../consensus/peer-stores.ts";
import { joinAdvice } from "../consensus/join-advice.ts";

export interface MemberChangeRequest {
  readonly change: MemberChange;
  readonly node: NodeName;
}

export interface MemberChangeContext {
  readonly members: MemberList;
  readonly replica: Pick<Replica, "nodes" | "featureLevel">;
  /** Stores that belong to no cluster, by the node that spoke for them a moment ago. */
  readonly applicants: ReadonlyMap<NodeName, Hello>;
  /** The node that is meant has the store that the cluster knows, and answers. */
  readonly isAnswering: boolean;
  /** It was lost, is not known to be off, and is not heard in that life. */
  readonly mayStillRun: boolean;
  /** Another change is on its way into the log. */
  readonly isChanging: boolean;
}

export type MembersPlan =
  | { readonly ok: true; readonly members: MemberList }
  | { readonly ok: false; readonly why: string };

const MEMBERS_MAX = 64;
/** Nothing of it can run. Of one that was never seen this is not known. */
export const GONE: ReadonlySet<NodeCondition> = new Set(["left", "fenced"]);

export function planMembers(asked: MemberChangeRequest, known: MemberChangeContext): MembersPlan {
  if (known.replica.featureLevel < SNAPSHOTS_LEVEL) {
    return no(
      "the cluster still has the feature level of an older version: run `quorate upgrade finish` first",
    );
  }
  if (known.isChanging)
    return no("another change of the nodes is under way: try again in a moment");
  switch (asked.change) {
    case "add":
      return add(asked.node, known);
    case "remove":
      return remove(asked.node, known);
    case "replace":
      return replace(asked.node, known);
    case "promote":
      return promote(asked.node, known);
  }
}

function add(node: NodeName, { members, applicants, replica }: MemberChangeContext): MembersPlan {
  if (members[node] !== undefined) {
    return no(
      `${node} belongs to the cluster. If it has a new store: quorate node replace ${node}`,
    );
  }
  if (Object.keys(members).length >= MEMBERS_MAX)
    return no(`a cluster has ${MEMBERS_MAX} nodes at most`);
  return withNewStore(node, { members, applicants, replica });
}

function replace(node: NodeName, known: MemberChangeContext): MembersPlan {
  const { members, applicants, replica, isAnswering, mayStillRun } = known;
  const member = members[node];
  if (member === undefined)
    return no(`${node} does not belong to the cluster. To add it, ${joinAdvice(node)}`);
  if (member.votes && votersOf(members).length === 1)
    return no(`${node} is the only node that votes`);
  if (isAnswering)
    return no(`${node} answers with the store that it has: nothing is to be replaced`);
  // From then on a new life with the new store would count as proof that the old machine has ended
  if (mayStillRun) {
    return no(anotherMachineText(node));
  }
  return withNewStore(node, { members, applicants, replica });
}

function withNewStore(
  node: NodeName,
  { members, applicants, replica }: Pick<MemberChangeContext, "members" | "applicants" | "replica">,
): MembersPlan {
  const hello = applicants.get(node);
  if (hello === undefined) {
    return no(
      `no policy-engine with an empty store is heard from ${node}. On a new machine, run the ` +
        "`quorate join` command that `quorate token` prints. In a cluster configured in files, start " +
        "the services there, with the cluster's name and nodes in quorate.yaml, and try again",
    );
  }
  if ((hello.featureLevel ?? 1) < replica.featureLevel) {
    return no(`the version on ${node} is older than the cluster: upgrade it first`);
  }
  return yes({ ...members, [node]: { storeId: hello.storeId, votes: false } });
}

function remove(node: NodeName, { members, replica }: MemberChangeContext): MembersPlan {
  const member = members[node];
  if (member === undefined) return no(`${node} does not belong to the cluster`);
  if (member.votes && votersOf(members).length === 1)
    return no(`${node} is the only node that votes`);
  const condition = replica.nodes.get(node)?.condition ?? "pending";
  if (!GONE.has(condition)) {
    return no(
      `${node} may still run resources. Switch it off first (quorate fence ${node} --off), ` +
        "or stop its services in good order",
    );
  }
  const { [node]: _gone, ...rest } = members;
  return yes(rest);
}

function promote(node: NodeName, { members }: MemberChangeContext): MembersPlan {
  const member = members[node];
  if (member === undefined || member.votes) return no(`${node} does not wait for its vote`);
  return yes({ ...members, [node]: { ...member, votes: true } });
}

function yes(members: MemberList): MembersPlan {
  return { ok: true, members };
}

function no(why: string): MembersPlan {
  return { ok: false, why };
}
