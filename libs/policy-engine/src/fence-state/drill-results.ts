/** The results of `quorate drill` that still hold for the present configuration. */
import { digestElement } from "@quorate/cib";
import type { NodeName, ResourceId, WallMs } from "@quorate/core";
import { type Replica, resourceIndex } from "@quorate/replica";
import { devicesWithout, disproofGap, disprovedLevels } from "./disproved-levels.ts";
import { drilledDevices } from "./drill-levels.ts";
import { quarantineGap, quarantinedPlugs } from "./quarantined-plugs.ts";

interface DatedStart {
  /** A top-level resource. */
  readonly resource: ResourceId;
  readonly node: NodeName;
  readonly atMs: WallMs;
}

export interface DrillResults {
  /** The devices that together have switched this machine off, and no other. */
  readonly fencings: readonly {
    readonly node: NodeName;
    readonly devices: readonly string[];
    readonly atMs: WallMs;
  }[];
  readonly starts: readonly DatedStart[];
  /** The last drill could not start the resource on the node. */
  readonly failedStarts: readonly (DatedStart & { readonly detail: string })[];
  /** The quarantined and the disproved plugs. `planQuery` leaves their devices out. */
  readonly miswired: readonly {
    readonly node: NodeName;
    readonly device: string;
    readonly detail: string;
    readonly remedy: string;
    /** Set if a reading has shown it, and no drill. */
    readonly isFromCheck?: true;
  }[];
}

export function drillResults(replica: Replica): DrillResults {
  const { drills, nodes } = replica;
  const fencings = drills.fencings
    .filter((result) => result.outcome === "passed" && drilledDevices(replica, result) !== null)
    .map(({ target, devices, atMs }) => ({ node: target, devices, atMs }));
  const current = drills.starts.filter(
    ({ resource, definition }) => definitionOf(replica, resource) === definition,
  );
  const starts = current.flatMap(({ resource, node, atMs, failure }) =>
    failure === null ? [{ resource, node, atMs }] : [],
  );
  const failedStarts = current.flatMap(({ resource, node, atMs, failure }) =>
    failure === null ? [] : [{ resource, node, atMs, detail: failure }],
  );
  const miswired = [...nodes.keys()].flatMap((node) =>
    quarantinedPlugs(replica, node).map(({ device }) => {
      const { cause: detail, remedy } = quarantineGap(replica, node)!;
      return { node, device, detail, remedy };
    }),
  );
  const disproved = [...nodes.keys()].flatMap((node) =>
    [...devicesWithout(replica, node, disprovedLevels(replica, node))].map((device) => {
      const { cause: detail, remedy } = disproofGap(replica, node)!;
      return { node, device, detail, remedy, isFromCheck: true } as const;
    }),
  );
  return { fencings, starts, failedStarts, miswired: [...miswired, ...disproved] };
}

/** Returns the digest of the resource's configuration, or null if there is no such resource. */
export function definitionOf(replica: Replica, resource: ResourceId): string | null {
  const element = resourceIndex(replica).elementOf.get(resource);
  return element === undefined ? null : digestElement(element);
}
