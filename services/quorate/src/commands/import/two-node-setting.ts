/** Converts the old cluster's two-node setting to the cluster property `two-node`. */
import { type Cib, clusterOption, clusterValue } from "@quorate/cib";
import { twoNodeGapText, twoNodeGaps } from "@quorate/health";
import type { ImportNote, NodeSetup, OldCluster } from "@quorate/setup";
import { cibFile, isAlreadyWritten, withProperty } from "./initial-cib.ts";

export interface ImportedTwoNode {
  /** The new cluster's initial CIB, or null if `--cib` was not given. */
  readonly cib: Cib | null;
  readonly notes: readonly ImportNote[];
  /** The manual steps that are needed before two nodes can fail over. */
  readonly steps: readonly string[];
}

export interface TwoNodeImport {
  readonly cib: Cib | null;
  /** The nodes of the new cluster, including witnesses. */
  readonly nodes: NodeSetup["nodes"];
  /** The output directory, which may hold the files of an earlier import. */
  readonly directory: string;
}

const NAME = "two-node";
const ENABLE = `quorate property set ${NAME}=true`;

export async function importTwoNode(
  { twoNode }: OldCluster,
  { cib, nodes, directory }: TwoNodeImport,
): Promise<ImportedTwoNode> {
  const noted = (kind: ImportNote["kind"], text: string): readonly ImportNote[] =>
    twoNode === null ? [] : [{ ...twoNode, kind, text }];
  if (nodes.length !== 2 || nodes.some(({ witness }) => witness))
    return { cib, notes: noted("unneeded", "").filter(({ line }) => line !== null), steps: [] };
  const existing = cib === null ? null : clusterOption(cib, NAME);
  if (cib !== null && existing !== null) {
    const notes = noted("taken", `${NAME} stays ${existing} as in the CIB`);
    return { cib, notes, steps: stepsFor(cib, nodes) };
  }
  if (twoNode === null) return { cib, notes: [], steps: [OFF_STEP] };
  if (cib === null || (await isAlreadyWritten(directory, cibFile(cib)))) {
    const notes = noted("changed", "two-node mode is not on yet; the command below turns it on");
    return { cib, notes, steps: [`Once the CIB is loaded: ${ENABLE}`] };
  }
  const changed = withProperty(cib, { name: NAME, value: "true" });
  const text = `${NAME} is set in cib.xml: a node continues alone after it has fenced the other`;
  return { cib: changed, notes: noted("taken", text), steps: stepsFor(changed, nodes) };
}

export const OFF_STEP: string =
  "NO FAILOVER: neither of two nodes has quorum without the other. Add --witness NAME=ADDRESS, " +
  `or run this once the CIB is loaded: ${ENABLE}`;

function stepsFor(cib: Cib, members: NodeSetup["nodes"]): readonly string[] {
  if (!clusterValue(cib, NAME)) return [OFF_STEP];
  const nodes = members.map(({ name, witness }) => ({ name, isWitness: witness }));
  return (twoNodeGaps({ cib, nodes }) ?? []).map(twoNodeGapText);
}
