/** When the way to fence each node was last proven. Pure. */
import { type FenceProof, PROOF_ATTRIBUTE, readProof } from "@quorate/fencing-gateway";
import type { ClusterStatus, NodeStatus } from "@quorate/wire";
import { bulletList } from "./layout.ts";

export type StatusWithProofs = Omit<ClusterStatus, "nodes"> & {
  /** `fencingProof` null: nothing is known. */
  readonly nodes: readonly (NodeStatus & { readonly fencingProof: FenceProof | null })[];
};

/** The status with what stands in an attribute of each node as data. */
export function withProofs(status: ClusterStatus): StatusWithProofs {
  const nodes = status.nodes.map((node) => ({ ...node, fencingProof: proofOf(node) }));
  return { ...status, nodes };
}

/** One line, or none: `Fencing proven: [ node1 (12m ago) node2 (FAILS) ]`. */
export function renderProofs({ nodes, atMs }: ClusterStatus): string[] {
  const names = nodes
    .filter(({ online }) => online)
    .flatMap((node) => {
      const proof = proofOf(node);
      return proof === null ? [] : [`${node.name} (${proofWords(proof, atMs)})`];
    });
  return names.length === 0 ? [] : bulletList(1, "Fencing proven", names);
}

function proofOf({ attributes }: NodeStatus): FenceProof | null {
  return readProof(attributes[PROOF_ATTRIBUTE]);
}

function proofWords({ provenAtMs, failedSinceMs }: FenceProof, atMs: number): string {
  if (failedSinceMs !== null || provenAtMs === null) return "FAILS";
  const minutes = Math.max(0, Math.round((atMs - provenAtMs) / 60_000));
  return minutes < 120 ? `${minutes}m ago` : `${Math.round(minutes / 60)}h ago`;
}
