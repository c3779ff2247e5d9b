/**
 * The replicated state of `quorate drill`: the fence drill in progress, the dated results, and the
 * plugs that a drill has found miswired. Source: docs/adr/0041-drills.md.
 */
import type { BootId, NodeName, ResourceId, WallMs } from "@quorate/core";

/**
 * - `checking`: the DC tests that two nodes reach each device. Nothing is switched or held.
 * - `switching`: the outlets may be off. All ordinary fencing is held.
 * - `rebooting`: only the target went down, and its outlets are on again. Only its fencing is held.
 */
export type FenceDrillPhase = "checking" | "switching" | "rebooting";

/**
 * - `passed`: the target got a new boot id, and no other node went down.
 * - `wrong-machine`: another node went down.
 * - `no-effect`: the devices reported "off", and the target kept running.
 * - `failed`: the drill shows nothing about the wiring.
 */
export type FenceDrillOutcome = "passed" | "wrong-machine" | "no-effect" | "failed";

export interface FenceDrillRequest {
  readonly id: string;
  readonly target: NodeName;
  /** The devices that must be off together, such as one for each power supply. */
  readonly devices: readonly string[];
  /** The digest of the devices' configuration. */
  readonly devicesDigest: string;
  /** How long the target may take to boot. */
  readonly returnMs: number;
}

/** The facts that the DC commits before it switches anything. */
export interface FenceDrillSetup {
  /** The node whose gateway switches each device, in the order of `devices`. */
  readonly gateways: readonly NodeName[];
  /** The boots of all running nodes, including the target and witnesses. */
  readonly boots: readonly { readonly node: NodeName; readonly bootId: BootId }[];
  /** The limit of the phase `switching`. */
  readonly holdMs: number;
}

/** Unlike a fence intent, this record ends no boot and takes no vote away. */
export interface FenceDrill extends FenceDrillRequest, FenceDrillSetup {
  readonly phase: FenceDrillPhase;
  /** When the drill was requested, or entered the phase `switching`. */
  readonly atMs: WallMs;
  /** The devices that have reported "off". */
  readonly seenOff: readonly string[];
}

export interface FenceDrillResult extends Omit<FenceDrillRequest, "returnMs"> {
  readonly outcome: FenceDrillOutcome;
  /** One or more sentences without the final period. */
  readonly detail: string;
  readonly atMs: WallMs;
}

/** A plug through which no device may fence the node. */
export interface QuarantinedPlug {
  readonly node: NodeName;
  /** The id that the device had during the drill. */
  readonly device: string;
  /** The device's address and the node's plug. The entry applies while they are configured. */
  readonly plug: string;
  /** The finding of the drill. */
  readonly cause: string;
}

export interface DrilledStart {
  /** A top-level resource. */
  readonly resource: ResourceId;
  readonly node: NodeName;
  /** The digest of the resource's configuration. */
  readonly definition: string;
  /** Why the resource did not start, or null if it did. */
  readonly failure: string | null;
}

export interface DrillState {
  readonly current: FenceDrill | null;
  /** The last result for each target and set of devices, oldest first. */
  readonly fencings: readonly FenceDrillResult[];
  /** The last result for each resource and node, oldest first. */
  readonly starts: readonly (DrilledStart & { readonly atMs: WallMs })[];
  readonly quarantine: readonly QuarantinedPlug[];
}

export type DrillChange =
  | ({ readonly kind: "request" } & FenceDrillRequest)
  | ({ readonly kind: "switch"; readonly id: string } & FenceDrillSetup)
  | { readonly kind: "seenOff"; readonly id: string; readonly devices: readonly string[] }
  | { readonly kind: "rebooting"; readonly id: string }
  | {
      readonly kind: "end";
      readonly id: string;
      /** The change is rejected if the drill is in another phase. */
      readonly phase: FenceDrillPhase;
      readonly outcome: FenceDrillOutcome;
      readonly detail: string;
      readonly quarantine: readonly QuarantinedPlug[];
    }
  | { readonly kind: "starts"; readonly starts: readonly DrilledStart[] }
  /** An administrator ends the quarantine and the disproofs of these nodes' plugs. */
  | { readonly kind: "clear"; readonly nodes: readonly NodeName[] };

export const NO_DRILLS: DrillState = { current: null, fencings: [], starts: [], quarantine: [] };

/** Drops the results about a machine that has been removed or replaced. */
export function withoutResultsOf(drills: DrillState, node: NodeName): DrillState {
  return {
    ...drills,
    fencings: drills.fencings.filter(({ target }) => target !== node),
    starts: drills.starts.filter((start) => start.node !== node),
  };
}

/** Drops the failed starts of a top-level resource. A null `node` means all nodes. */
export function withoutFailedStarts(
  drills: DrillState,
  { resource, node }: { readonly resource: ResourceId; readonly node: NodeName | null },
): DrillState {
  const isCleaned = (start: DrilledStart): boolean =>
    start.failure !== null && start.resource === resource && (node ?? start.node) === start.node;
  return { ...drills, starts: drills.starts.filter((start) => !isCleaned(start)) };
}

export function isEmpty({ current, fencings, starts, quarantine }: DrillState): boolean {
  return current === null && fencings.length + starts.length + quarantine.length === 0;
}
