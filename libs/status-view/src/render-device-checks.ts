/** When the way to fence each node was last proven. Pure. */
import { type FenceProof, PROOF_ATTRIBUTE, readProof } from "@quorate/fencing-gateway";
import type { ClusterStatus, NodeStatus } from "@quorate/wire";
import { bulletList } from "@quorate/terminal";

export type StatusWithProofs = Omit<ClusterStatus, "nodes"> & {
  /** `fencingProof` null: nothing is known. */
  readonly nodes: readonly (NodeStatus & { readonly fencingProof: FenceProof | null })[];
};

/** The status with what stands in an attribute of each node as data. */
export function withProofs(status: ClusterStatus): StatusWithProofs {
  const nodes = status.nodes.map((node) => ({ ...node, fencingProof: proofOf(node) }));
  return { ...status, nodes };
}

/** `Fencing proven: [ node1 (12m ago) ]` and `Fencing not proven: [ node2 (FAILS) ]`. */
export function renderProofs({ nodes, atMs, options }: ClusterStatus): string[] {
  if (!options.stonithEnabled) return [];
  const [proven, failed]: [string[], string[]] = [[], []];
  for (const node of nodes) {
    const proof = node.online ? proofOf(node) : null;
    if (proof === null) continue;
    const { provenAtMs, failedSinceMs } = proof;
    if (failedSinceMs !== null || provenAtMs === null) failed.push(`${node.name} (FAILS)`);
    else proven.push(`${node.name} (${ageText(atMs - provenAtMs)})`);
  }
  const line = (title: string, names: readonly string[]): string[] =>
    names.length === 0 ? [] : bulletList(1, title, names);
  return [...line("Fencing proven", proven), ...line("Fencing not proven", failed)];
}

function proofOf({ attributes }: NodeStatus): FenceProof | null {
  return readProof(attributes[PROOF_ATTRIBUTE]);
}

function ageText(ageMs: number): string {
  const minutes = Math.max(0, Math.round(ageMs / 60_000));
  return minutes < 120 ? `${minutes}m ago` : `${Math.round(minutes / 60)}h ago`;
}
