/** An operator who moves resources, changes `pause-tolerance` and announces pauses. */
import type { CibOperation } from "@quorate/cib";
import {
  EXPECTED_PAUSE_ATTRIBUTE,
  type NodeName,
  type Prng,
  expectedPauseText,
} from "@quorate/core";
import { type RequestCommand, admitCibOperation } from "@quorate/policy-engine";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";
import { OPTIONS_SET, homeXml, toleranceXml } from "../world/cluster-cib.ts";

export const INVALID_PAIR = "invalid-tolerance";
const POLL_MS = 100;
const POLLS_MAX = 50;

/**
 * Returns a random `pause-tolerance`: 2 to 10 s half of the time, otherwise 0, which leaves the
 * property unset.
 */
export function drawTolerance(prng: Prng): number {
  return prng.below(2) === 0 ? 0 : 2_000 + 500 * prng.below(17);
}

export class Operator {
  readonly #world: World;
  readonly #prng: Prng;

  constructor(world: World, prng: Prng) {
    this.#world = world;
    this.#prng = prng;
  }

  moveGroupTo(node: NodeName): void {
    const group = this.#prng.below(this.#world.groups);
    this.#world.note(`an operator moves g${group} to ${node}`);
    const xml = homeXml(group, node);
    this.#change({ kind: "modify", section: "constraints", xml, allowCreate: false });
  }

  changeTolerance(): void {
    const toleranceMs = drawTolerance(this.#prng);
    const beforeMs = this.#world.pauseToleranceMs;
    this.#world.note(`an operator changes pause-tolerance from ${beforeMs} to ${toleranceMs} ms`);
    const section = "crm_config";
    const xml = toleranceXml(toleranceMs || beforeMs);
    if (toleranceMs === 0) this.#change({ kind: "delete", section, xml });
    else if (beforeMs === 0) this.#change({ kind: "create", section, xml, parentId: OPTIONS_SET });
    else this.#change({ kind: "modify", section, xml, allowCreate: false });
  }

  /**
   * Announces a pause of the node. Calls `onKnown` once every node has applied the announcement,
   * unless the wait times out.
   */
  announcePause(node: SimNode, forMs: number, onKnown: () => void): void {
    const world = this.#world;
    const { name, bootId } = node;
    const requestId = `expect-pause-${world.nextNumber()}`;
    const sentAtMs = world.queue.nowMs;
    const value = expectedPauseText(forMs, requestId);
    world.note(`an operator announces a pause of ${name} for ${forMs} ms`);
    world.tolerance.announcing(name);
    const attribute = { node: name, name: EXPECTED_PAUSE_ATTRIBUTE, value };
    this.#send(requestId, (atMs) => ({ kind: "attribute", atMs, requestId, ...attribute }));
    const isApplied = (other: NodeName): boolean =>
      world.nodes.get(other)!.engine?.replica.requests.get(requestId) === null;
    const poll = (left: number): void => {
      if (node.bootId !== bootId || left === 0) return;
      if (!world.names.every(isApplied)) return world.queue.after(POLL_MS, () => poll(left - 1));
      world.tolerance.announced(node, { sentAtMs, forMs });
      onKnown();
    };
    poll(POLLS_MAX);
  }

  /** Tries to set an invalid `pause-tolerance`, which the cluster must reject. */
  setInvalidTolerance(): void {
    this.#world.note("an operator sets an invalid pause-tolerance");
    const pair = `<nvpair id="${INVALID_PAIR}" name="pause-tolerance" value="never"/>`;
    const xml = `<cluster_property_set id="invalid" score="-1">${pair}</cluster_property_set>`;
    this.#change({ kind: "create", section: "crm_config", xml, parentId: null });
  }

  #change(operation: CibOperation): void {
    const replica = this.#world.tolerance.silences.newest;
    const isChecked = replica !== null && !this.#world.mutated("cib-change-not-admitted");
    if (isChecked && !admitCibOperation(replica, operation).ok) return;
    const requestId = `operator-${this.#world.nextNumber()}`;
    const by = "an operator";
    this.#send(requestId, (atMs) => ({ kind: "cib", atMs, requestId, by, operation }));
  }

  /** Sends the request through a random responsive node. The request may be refused or get lost. */
  #send(requestId: string, command: (atMs: number) => RequestCommand): void {
    const { names, nodes } = this.#world;
    const usable = names
      .map((name) => nodes.get(name)!)
      .filter(({ reachableEngine }) => (reachableEngine?.running.replica.lastChange.atMs ?? 0) > 0);
    const node = usable[this.#prng.below(usable.length)];
    node?.request(requestId, command(node.time().wallMs), () => {});
  }
}
