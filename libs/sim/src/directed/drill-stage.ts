/** A settled cluster in which one fence drill is requested, without a rolling run around it. */
import { type NodeName, Prng } from "@quorate/core";
import { drillLevels, fenceDrillRequest } from "@quorate/policy-engine";
import type { FenceDrill, FenceDrillResult, Replica } from "@quorate/replica";
import { groupsOn } from "../faults/two-node-script.ts";
import type { SimNode } from "../sim-node.ts";
import type { WorldOptions } from "../world.ts";
import { type Layout, devicePlan } from "../world/fence-device-wiring.ts";
import { QUICK_TIMING } from "../world/timing.ts";
import { Stage } from "./stage.ts";

export const RETURN_MS = 40_000;
/** Covers the hold, the target's boot and a peer failover. */
export const DRILL_MS_MAX = 150_000;
/** Longer than every tolerance, so that a booting node would be fenced if nothing held that. */
const BOOT_MS = { least: 6_000, more: 3_000 };

export interface DrillStageOptions extends Partial<WorldOptions> {
  readonly nodes: number;
  readonly layout?: Layout;
}

export class DrillStage extends Stage {
  /** Each node prefers one group. Every node reaches every device. */
  constructor({ layout = "one", ...options }: DrillStageOptions) {
    const { nodes } = options;
    const initialNodes = Array.from({ length: nodes }, (_, index) => `n${index + 1}`);
    const drawn = devicePlan({ layout, action: "reboot", initialNodes, prng: new Prng(1) });
    const devices = drawn.devices.map((one) => ({ ...one, unreachedFrom: new Set<NodeName>() }));
    const timing = { ...QUICK_TIMING, bootsAtOnce: false, bootMs: BOOT_MS };
    super({
      groups: nodes,
      twoNodes: nodes === 2,
      plan: { ...drawn, devices },
      timing,
      ...options,
    });
  }

  /** The replica that has applied the most entries. */
  get replica(): Replica {
    const replicas = this.nodes.flatMap(({ engine }) => engine?.replica ?? []);
    return replicas.reduce((newest, one) => (one.applied > newest.applied ? one : newest));
  }

  get drill(): FenceDrill | null {
    return this.replica.drills.current;
  }

  /** The nodes that were named in `off` commands, in order. */
  get switchedOff(): readonly NodeName[] {
    return this.world.power.commands.flatMap(({ action, target }) =>
      action === "off" ? target : [],
    );
  }

  get quarantined(): readonly NodeName[] {
    return [...new Set(this.replica.drills.quarantine.map(({ node }) => node))].toSorted();
  }

  swap(one: SimNode, other: SimNode, only?: readonly string[]): void {
    const { power } = this.world;
    const devices = only ?? power.plan.devices.map(({ id }) => id);
    power.swapCables({ nodes: [one.name, other.name], devices });
  }

  /** Drains the node, and requests the drill of its first fencing level. */
  request(target: SimNode): void {
    const xml = `<rsc_location id="drain-${target.name}" rsc-pattern="^g" node="${target.name}" score="-INFINITY"/>`;
    const operation = { kind: "create", section: "constraints", xml, parentId: null } as const;
    this.send(this.dc, (about) => ({ kind: "cib", by: "test", operation, ...about }));
    this.await("the target is not drained", 10_000, () => groupsOn(target) === 0);
    this.awaitRecovery(this.nodes);
    const [devices] = drillLevels(this.replica, target.name);
    const id = `drill-${this.world.nextNumber()}`;
    const change = fenceDrillRequest({ id, target: target.name, returnMs: RETURN_MS }, devices!);
    this.send(this.dc, (about) => ({ kind: "drill", by: "test", change, ...about }));
    this.await("the drill has not begun", 2_000, () => this.drill !== null);
  }

  awaitVerdict(): FenceDrillResult {
    const hasEnded = (): boolean =>
      this.nodes.some(({ engine }) => engine !== null) &&
      this.replica.drills.fencings.length > 0 &&
      this.drill === null;
    this.await("the drill has no verdict", DRILL_MS_MAX, hasEnded);
    return this.replica.drills.fencings.at(-1)!;
  }

  /** Runs until these nodes are members, and every group runs. */
  awaitRecovery(nodes: readonly SimNode[] = this.nodes): void {
    const isMember = ({ name, bootId, powered }: SimNode): boolean => {
      const record = this.replica.nodes.get(name);
      return powered && record?.condition === "member" && record.bootId === bootId;
    };
    const running = (): number => this.nodes.reduce((sum, node) => sum + groupsOn(node), 0);
    const isWell = (): boolean => nodes.every(isMember) && running() === this.world.groups;
    this.await("the cluster has not recovered", 60_000, isWell);
  }
}
