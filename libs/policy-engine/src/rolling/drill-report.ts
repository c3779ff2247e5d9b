/** For each node, what a drill would test and what the last one found. See drill_service.proto. */
import type { NodeName, ResourceId, WallMs } from "@quorate/core";
import type { Replica } from "@quorate/replica";
import { drillHoldMs, drillLevels, plugsText } from "../fence-state/drill-levels.ts";
import { drillResults } from "../fence-state/drill-results.ts";
import { devicesDigest } from "../fence-state/off-times.ts";
import { plugGap } from "../fence-state/fence-planning.ts";
import type { ClusterSurvey } from "./cluster-survey.ts";
import { homeFacts } from "./drill-moves.ts";
import { workingNodes } from "./run-nodes.ts";

interface Dated {
  /** 0 if there has been no drill. */
  readonly atMs: WallMs;
  /** Empty unless the drill failed. */
  readonly failure: string;
}

export interface NodeDrills {
  readonly node: NodeName;
  readonly levels: readonly (Dated & { readonly plugs: string; readonly holdMs: number })[];
  readonly services: readonly ResourceId[];
  readonly movable: readonly ResourceId[];
  readonly starts: readonly (Dated & { readonly resource: ResourceId })[];
  readonly quarantine: string;
}

export function drillReport(replica: Replica, cluster: ClusterSurvey): readonly NodeDrills[] {
  const { starts, failedStarts } = drillResults(replica);
  const allStarts = [...failedStarts, ...starts.map((one) => ({ ...one, detail: "" }))];
  const homes = new Map(Object.entries(homeFacts(cluster)));
  return workingNodes(replica).map((node) => {
    const gap = plugGap(replica, node);
    return {
      node,
      levels: levelsOf(replica, node),
      services: cluster.services.flatMap((one) => (one.nodes.includes(node) ? one.resource : [])),
      movable: homes.get(node)?.split(" ") ?? [],
      starts: allStarts
        .filter((one) => one.node === node)
        .map(({ resource, atMs, detail: failure }) => ({ resource, atMs, failure })),
      quarantine: gap === null ? "" : `${gap.cause}. ${gap.remedy}`,
    };
  });
}

function levelsOf(replica: Replica, node: NodeName): NodeDrills["levels"] {
  return drillLevels(replica, node).map((devices) => {
    const digest = devicesDigest(devices);
    const last = replica.drills.fencings.find(
      (one) => one.target === node && one.devicesDigest === digest,
    );
    return {
      plugs: plugsText(node, devices),
      holdMs: drillHoldMs(replica, node, devices),
      atMs: last?.atMs ?? 0,
      failure: last === undefined || last.outcome === "passed" ? "" : last.detail,
    };
  });
}
