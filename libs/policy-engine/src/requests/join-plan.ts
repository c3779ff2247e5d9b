/**
 * Decides whether a joining machine may use the name that it asks for, and computes the new network
 * configuration.
 */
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
import { holdsNothing } from "./member-change-holders.ts";
import type { Replica } from "@quorate/replica";

export interface JoinRequest {
  readonly node: NodeName;
  readonly address: string;
  /** The machine's address on each link, by link name. */
  readonly links: Readonly<Record<string, string>>;
  /** True if the machine already has a store of this cluster, left by an interrupted join. */
  readonly hasStore: boolean;
  /** True if the joining machine replaces a machine that is gone. */
  readonly replaces: boolean;
  /** True if the joining node will only vote and run no resources. */
  readonly witness: boolean;
}

export interface JoinContext {
  readonly network: ClusterNetwork;
  /** All voters and learners. */
  readonly members: readonly NodeName[];
  /** Nodes that are reachable now. */
  readonly heard: readonly NodeName[];
  /** Nodes that are known to run no resources. */
  readonly off: readonly NodeName[];
}

/** Returns the nodes that were fenced, or have left with no resource running. */
export function nodesOff(replica: Pick<Replica, "nodes" | "ledger">): readonly NodeName[] {
  return [...replica.nodes.keys()].filter((node) => holdsNothing(replica, node));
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
        `${taken(listed)} That node is unreachable. If this machine replaces it: quorate join ... ` +
          `--replace. Otherwise choose another name: ${OTHER_NAME}`,
      );
    }
    // The new machine's first heartbeat would be mistaken for proof that the old machine has
    // rebooted
    if (members.includes(listed.name) && !off.includes(listed.name)) {
      const name = listed.name;
      return err(
        `${name} is not known to be off and may still run resources. Power it off first (quorate fence ` +
          `node ${name} --off), or, if you have checked that it is off: quorate fence confirm ${name}`,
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
  return `the cluster already has a node ${name}, at ${address}.`;
}

/** True if this request repeats an interrupted join from the same machine. */
function isSameMachine(request: JoinRequest, address: string, { members }: JoinContext): boolean {
  if (request.address !== address) return false;
  return request.hasStore || !members.some((name) => isSameNode(name, request.node));
}
