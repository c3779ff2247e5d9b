/** Reads the membership in Corosync's terms, for the stand-ins of its tools. */
import { CommandFailure, EXIT, fetchCib } from "@quorate/cli";
import { reasonOf } from "@quorate/core";
import { nodeNumber } from "@quorate/ocf";
import type { ClusterStatus, NodeLinkStatus } from "@quorate/wire";
import { nodeIds } from "../mon/view.ts";
import type { ToolContext } from "../tool.ts";

export interface RingNode {
  /** The number that `crm_node --list` prints. */
  readonly id: bigint;
  readonly name: string;
  readonly isLocal: boolean;
  /** The heartbeat links from the local node to this one. */
  readonly links: readonly NodeLinkStatus[];
}

export interface Ring {
  readonly status: ClusterStatus;
  /** All configured nodes, sorted by id. */
  readonly nodes: readonly RingNode[];
  readonly localId: bigint;
}

/** @throws CommandFailure with exit code 1, which Corosync's tools use for every error */
export async function readRing({ cli }: ToolContext): Promise<Ring> {
  try {
    const client = await cli.client();
    const status = await client.status();
    const ids = nodeIds(await fetchCib(client));
    const idOf = (name: string): bigint => BigInt(nodeNumber(ids.get(name) ?? name));
    const nodes = status.nodes
      .map(({ name, links }) => ({ id: idOf(name), name, isLocal: name === status.node, links }))
      .toSorted((a, b) => Number(a.id - b.id));
    return { status, nodes, localId: idOf(status.node) };
  } catch (error) {
    throw new CommandFailure(EXIT.error, `Cannot reach the cluster: ${reasonOf(error)}`);
  }
}
