/** The power wiring of a simulated cluster: its fence devices, and which nodes can reach them. */
import { type NodeName, Prng } from "@quorate/core";
import type { Isolation } from "./isolation-kinds.ts";

/**
 * - `one`: one device switches all nodes.
 * - `each`: every initial node has its own device.
 * - `pair`: two supplies with one device each. Few nodes reach both.
 * - `levels`: two supplies, and the management board as the second fencing level.
 */
export type Layout = "one" | "each" | "pair" | "levels";

export interface PlannedDevice {
  readonly id: string;
  /** The machines that the device powers, according to the configuration. */
  readonly feeds: readonly NodeName[];
  /** The initial nodes that cannot reach the device. */
  readonly unreachedFrom: ReadonlySet<NodeName>;
}

export interface DevicePlan {
  readonly layout: Layout;
  /** The value of `stonith-action`. */
  readonly action: "off" | "reboot";
  readonly devices: readonly PlannedDevice[];
  /**
   * The power circuits, each a list of device ids. A machine has power as long as, in every
   * circuit, at least one device supplies the machine.
   */
  readonly circuits: readonly (readonly string[])[];
  /** If set, the one device of the layout `one` cuts storage instead of power. */
  readonly isolation?: Isolation;
}

/** The names of all machines that a run may use. Each machine has a power outlet. */
const MACHINES: readonly NodeName[] = Array.from({ length: 64 }, (_, index) => `n${index + 1}`);

export interface DevicePlanOptions {
  readonly layout: Layout;
  readonly action: "off" | "reboot";
  readonly initialNodes: readonly NodeName[];
  readonly prng: Prng;
}

export function devicePlan({ layout, action, initialNodes, prng }: DevicePlanOptions): DevicePlan {
  const far = (): ReadonlySet<NodeName> => someOf(initialNodes, prng);
  switch (layout) {
    case "one": {
      const pdu = { id: "pdu", feeds: MACHINES, unreachedFrom: new Set<NodeName>() };
      return { layout, action, devices: [pdu], circuits: [["pdu"]] };
    }
    case "each": {
      const own = initialNodes.map((node) => ({
        id: `board-${node}`,
        feeds: [node],
        unreachedFrom: far(),
      }));
      const rest = MACHINES.filter((node) => !initialNodes.includes(node));
      const devices = [...own, { id: "board-rest", feeds: rest, unreachedFrom: far() }];
      return { layout, action, devices, circuits: [devices.map(({ id }) => id)] };
    }
    case "pair": {
      const half = Math.floor(initialNodes.length / 2);
      const left = {
        id: "left",
        feeds: MACHINES,
        unreachedFrom: new Set(initialNodes.slice(0, half)),
      };
      const others = new Set(initialNodes.slice(half, 2 * half));
      const devices = [left, { id: "right", feeds: MACHINES, unreachedFrom: others }];
      return { layout, action, devices, circuits: [["left", "right"]] };
    }
    case "levels": {
      const ids = ["left", "right", "board"];
      const devices = ids.map((id) => ({ id, feeds: MACHINES, unreachedFrom: far() }));
      return { layout, action, devices, circuits: [["left", "right"], ["board"]] };
    }
  }
}

/** Chooses a random wiring of the fence devices from the seed, with a separate PRNG. */
export function drawPlan(seed: number, nodes: number, wanted?: Layout): DevicePlan {
  const initialNodes = MACHINES.slice(0, nodes);
  const prng = new Prng(seed ^ 0x8_a79);
  const drawn = (["one", "one", "each", "pair", "levels"] as const)[prng.below(5)]!;
  const layout = wanted ?? drawn;
  const action = prng.below(3) === 0 ? "reboot" : "off";
  return devicePlan({ layout, action, initialNodes, prng });
}

/** Returns a random minority of the nodes, possibly empty. */
function someOf(initialNodes: readonly NodeName[], prng: Prng): ReadonlySet<NodeName> {
  const left = [...initialNodes];
  const count = prng.below(Math.ceil(initialNodes.length / 2));
  return new Set(Array.from({ length: count }, () => left.splice(prng.below(left.length), 1)[0]!));
}
