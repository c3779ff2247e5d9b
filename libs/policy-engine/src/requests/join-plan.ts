/** Whether a machine that joins gets the place that it asks for, and what the network is then. */
import {
  type ClusterNetwork,
  type NodeName,
  type Result,
  err,
  isSameNode,
  ok,
  withNode,
  withoutNode,
} from "@quorate/core";
import { GONE } from "./member-change-plan.ts";
import type { Replica } from "@quorate/replica";

export interface JoinRequest {
  readonly node: NodeName;
  readonly address: string;
  /** By the names of links. */
  readonly links: Readonly<Record<string, string>>;
  /** It has a store of this cluster: an earlier join was interrupted. */
  readonly hasStore: boolean;
  /** It takes the place of a machine that is gone. */
  readonly replaces: boolean;
  /** Votes, and runs nothing. */
  readonly witness: boolean;
}

export interface JoinContext {
  readonly network: ClusterNetwork;
  /** All nodes that belong to the cluster, with a vote or still without. */
  readonly members: readonly NodeName[];
  /** Nodes that are heard now. */
  readonly heard: readonly NodeName[];
  /** Nodes of which nothing can run. */
  readonly off: readonly NodeName[];
}

/** For `JoinContext`. */
export function nodesOff({ nodes }: Pick<Replica, "nodes">): readonly NodeName[] {
  return [...nodes].filter(([, { condition }]) => GONE.has(condition)).map(([node]) => node);
}

export function planJoin(request: JoinRequest, known: JoinContext): Result<ClusterNetwork, string> {
  const { network, members, heard, off } = known;
  const listed = network.nodes.find(({ name }) => isSameNode(name, request.node)) ?? null;
  if (listed !== null && !isSameMachine(request, listed.address, known)) {
    const isReachable = heard.includes(listed.name);
    if (isReachable)
      return err(`${taken(listed)} Each machine needs a name of its own: ${OTHER_NAME}`);
    if (members.includes(listed.name) && !request.replaces) {
      return err(
        `${taken(listed)} It is not heard now. If this machine takes its place: quorate join ... ` +
          `--replace. Otherwise choose another name: ${OTHER_NAME}`,
      );
    }
    // The first beat of another machine would count as proof that the old one has restarted
    if (members.includes(listed.name) && !off.includes(listed.name)) {
      const name = listed.name;
      return err(
        `${name} is not known to be off, and may still run resources. Switch it off first (quorate fence ` +
          `${name} --off), or, when you have seen that it is off: quorate fence confirm ${name}`,
      );
    }
  }
  const { address, witness } = request;
  const node = { name: listed?.name ?? request.node, address, witness };
  if (listed === null) return withNode(network, node, request.links);
  if (network.nodes.length === 1) return ok(network);
  const rest = withoutNode(network, listed.name);
  return rest.ok ? withNode(rest.value, node, request.links) : rest;
}

const OTHER_NAME = "quorate join ... --node NAME";

function taken({ name, address }: { readonly name: NodeName; readonly address: string }): string {
  return `the cluster has a node ${name} already, at ${address}.`;
}

/** An earlier join got so far, and is repeated. */
function isSameMachine(request: JoinRequest, address: string, { members }: JoinContext): boolean {
  if (request.address !== address) return false;
  return request.hasStore || !members.some((name) => isSameNode(name, request.node));
}
