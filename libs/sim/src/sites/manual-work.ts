/**
 * An administrator's work on the machines, behind the cluster's back. A careful one works only on a
 * node that has left, or during maintenance while the cluster has no operation for the resource.
 * An unannounced one waits only while an agent changes the same copy, as a lock would make them.
 */
import type { DcWork } from "@quorate/cib";
import type { Machine } from "../machine.ts";
import type { World } from "../world.ts";
import { ALL, type AgentFaults } from "./agent-faults.ts";
import { primitiveOf } from "./judge/call.ts";
import type { SiteJudge } from "./judge/site-judge.ts";
import type { Processes } from "./processes.ts";

export interface ManualWorkParts {
  readonly world: World;
  readonly judge: SiteJudge;
  readonly processes: Processes;
  readonly faults: AgentFaults;
  /** Null unless the DC has decided on the current configuration. */
  readonly dcWork: () => DcWork | null;
  readonly isUnannounced?: boolean;
}

const POLL_MS = 100;
/** How long the administrator waits for the maintenance to take effect. */
const WAIT_MS = 3_000;

/** Each `id` may also be that of a group or clone. */
export class ManualWork {
  readonly #parts: ManualWorkParts;

  constructor(parts: ManualWorkParts) {
    this.#parts = parts;
  }

  /** Returns the hands for a step whose last word is `now`, or the careful ones. */
  timed(when: string | undefined): ManualWork {
    return when === "now" ? new ManualWork({ ...this.#parts, isUnannounced: true }) : this;
  }

  /** Starts a copy on a node that has left the cluster. */
  startOutside(node: Machine, id: string): void {
    if (this.#parts.judge.rules.primitives.get(id)?.isUnique === false) this.#start(node, id);
  }

  start(id: string, node: Machine): void {
    this.#whenFree(id, [node], (ids) => ids.forEach((one) => this.#start(node, one)));
  }

  stop(id: string, node: Machine): void {
    this.#whenFree(id, [node], (ids) => this.#stopAll(node, ids));
  }

  move(id: string, { from, to }: { readonly from: Machine; readonly to: Machine }): void {
    const { primitives } = this.#parts.judge.rules;
    const isCloned = this.#primitivesIn(id).some((one) => primitives.get(one)!.isCloned);
    // The maintenance of its node takes a single copy out of the cluster's hands
    const needsBoth = isCloned || this.#parts.isUnannounced === true;
    this.#whenFree(id, needsBoth ? [from, to] : [from], (ids) => {
      const canMove = ids.every((one) => from.active.has(one) && !to.active.has(one));
      if (canMove && to.powered && this.#stopAll(from, ids))
        for (const one of ids) this.#start(to, one);
    });
  }

  promote(id: string, node: Machine): void {
    this.#whenFree(id, [node], (ids) => ids.forEach((one) => this.#promote(node, one)));
  }

  switchOver(id: string, { from, to }: { readonly from: Machine; readonly to: Machine }): void {
    const { world, judge, processes } = this.#parts;
    this.#whenFree(id, [from, to], (ids) => {
      for (const one of ids.filter((other) => from.agents.promoted.has(other))) {
        if (processes.isUsed(from, one, "promoted") || !this.#canPromote(to, one)) continue;
        world.note(`  ${one} is demoted by hand on ${from.name}`);
        from.agents.promoted.delete(one);
        judge.onEndByHand({ node: from.name, resource: one }, "promoted");
        this.#promote(to, one);
      }
    });
  }

  /** Takes each copy to the place that the configuration names. */
  remount(id: string): void {
    const { world, judge, processes } = this.#parts;
    for (const node of world.nodes.values())
      this.#whenFree(id, [node], (ids) => {
        for (const resource of [...ids, ...this.#uniqueInstancesIn(id, [node])]) {
          const { place, isMistyped } = judge.rules.primitives.get(primitiveOf(resource))!;
          const [process, second] = processes.of(node, resource);
          if (process === undefined || second !== undefined) continue;
          if (isMistyped || process.place === place) continue;
          world.note(`  ${resource} is remounted by hand on ${node.name}`);
          process.place = place;
          judge.onStartByHand({ node: node.name, resource }, { place });
        }
      });
  }

  /** Removes the program from a node on which it does not run. Every call then exits with `rc`. */
  uninstall(id: string, node: Machine, rc: number): void {
    this.#whenFree(id, [node], (ids) => {
      for (const primitive of ids.filter((one) => !node.active.has(one)))
        this.#parts.faults.add({ primitive, task: ALL, node: node.name, how: rc, lasts: true });
    });
  }

  /**
   * Stops each copy that only its owner knows of, once no definition leads to its place any more.
   * No probe could find it.
   */
  onConfiguration(): void {
    const { world, judge, processes } = this.#parts;
    for (const copy of judge.abandonedCopies) {
      const node = world.nodes.get(copy.node);
      if (node === undefined) continue;
      world.note(`  ${copy.resource} is stopped by hand on ${node.name}: its path has changed`);
      for (const { place } of processes.of(node, copy.resource))
        processes.end(node, copy.resource, place);
      judge.onEndByHand(copy, "started");
    }
  }

  #primitivesIn(id: string): readonly string[] {
    return [...this.#parts.judge.rules.primitives.values()]
      .filter(({ path, isUnique }) => path.includes(id) && !isUnique)
      .map((one) => one.id);
  }

  #uniqueInstancesIn(id: string, nodes: readonly Machine[]): readonly string[] {
    const { primitives } = this.#parts.judge.rules;
    return nodes
      .flatMap(({ active }) => [...active])
      .filter((instance) => {
        const primitive = primitives.get(primitiveOf(instance));
        return primitive?.isUnique === true && primitive.path.includes(id);
      });
  }

  #whenFree(
    id: string,
    nodes: readonly Machine[],
    work: (ids: readonly string[]) => void,
    waitedMs = 0,
  ): void {
    const { world, judge, dcWork, isUnannounced = false } = this.#parts;
    const { primitives, nodesInMaintenance } = judge.rules;
    const ids = this.#primitivesIn(id);
    const busy = dcWork()?.resources;
    const isFree = (one: string): boolean =>
      (!primitives.get(primitiveOf(one))!.isManaged ||
        nodes.every(({ name }) => nodesInMaintenance.has(name))) &&
      busy?.includes(one) === false &&
      [...world.nodes.values()].every((node) => node.runningOn(one) === null);
    const isUnlocked = (one: string): boolean =>
      !judge.copies.some(
        ({ resource, node, busyWith }) =>
          resource === one &&
          (busyWith?.task ?? "monitor") !== "monitor" &&
          nodes.some(({ name }) => name === node || name === busyWith?.target),
      );
    const touched = [...ids, ...this.#uniqueInstancesIn(id, nodes)];
    if (touched.every(isUnannounced ? isUnlocked : isFree) && nodes.every(({ powered }) => powered))
      work(ids);
    else if (waitedMs < WAIT_MS)
      world.queue.after(POLL_MS, () => this.#whenFree(id, nodes, work, waitedMs + POLL_MS));
  }

  #start(node: Machine, resource: string): void {
    const { world, judge, processes, faults, isUnannounced = false } = this.#parts;
    const { place, isMistyped } = judge.rules.primitives.get(resource)!;
    const where = { node: node.name, resource };
    if (node.active.has(resource) || isMistyped || faults.missingFile(where) !== null) return;
    world.note(`  ${resource} is started by hand on ${node.name}`);
    processes.launch(node, resource, place);
    const ties = judge.foundationsOf(resource).filter((tie) => tie.untiedAtMs === undefined);
    processes.beginUse(node, resource, ties);
    judge.onStartByHand(where, { place, isUnannounced });
  }

  /**
   * Returns false, and stops nothing, if one of the resources has a user that is not among them.
   */
  #stopAll(node: Machine, ids: readonly string[]): boolean {
    const { world, judge, processes } = this.#parts;
    const hasOtherUser = [...node.active]
      .filter((one) => !ids.includes(one))
      .flatMap((one) => processes.of(node, one))
      .some(({ uses }) => uses.some(({ primaries }) => ids.includes(primaries[0]!)));
    if (hasOtherUser) return false;
    for (const resource of ids.filter((one) => node.active.has(one))) {
      world.note(`  ${resource} is stopped by hand on ${node.name}`);
      node.agents.lose(resource);
      judge.onEndByHand({ node: node.name, resource }, "started");
    }
    return true;
  }

  #canPromote({ active, agents }: Machine, resource: string): boolean {
    const isPromotable = this.#parts.judge.rules.primitives.get(resource)!.most.promoted > 0;
    return isPromotable && active.has(resource) && !agents.promoted.has(resource);
  }

  #promote(node: Machine, resource: string): void {
    if (!this.#canPromote(node, resource)) return;
    this.#parts.world.note(`  ${resource} is promoted by hand on ${node.name}`);
    node.agents.promoted.add(resource);
    this.#parts.judge.onPromotionByHand({ node: node.name, resource });
  }
}
