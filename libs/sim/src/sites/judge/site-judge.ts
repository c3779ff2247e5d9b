/**
 * Judges a site by its configuration, the calls of its agents and the power of its machines. This
 * folder imports no code of the product, and never reads the status section.
 */
import type { XmlElement } from "@quorate/cib";
import { Violation } from "../../checks/violation.ts";
import { type Call, RC, describe, primitiveOf } from "./call.ts";
import { Copies, type Copy } from "./copies.ts";
import { isLocal, isManaged, judgeCall } from "./judge-call.ts";
import { missingServices } from "./judge-health.ts";
import { judgeRest } from "./judge-rest.ts";
import { mayAttractPromotion, mayRepelPromotion } from "./pacemaker-exceptions.ts";
import { type Rules, readRules } from "./rules.ts";

export interface JudgePorts {
  /** The provider of the agents that are judged. */
  readonly provider: string;
  /** True if the run has faults that the judge cannot see. Invariant 8 then judges the fencings. */
  readonly hasFaults: boolean;
  readonly now: () => number;
  /** True if the machine runs although a device has reported it off, or has isolated it. */
  readonly isWrittenOff: (node: string) => boolean;
  /** Called when a node deserves its fencing. */
  readonly onFatalFailure: (node: string) => void;
  readonly onViolation: (violation: Violation) => void;
}

/** The longest time until the DC learns that a node or resource is gone. */
const NOTICED_MS = { calm: 5_000, faults: 60_000 };
/** A node that loses power may be fenced this much later, even if it has booted meanwhile. */
const FENCED_WITHIN_MS = 10_000;
const QUIET_MS = 500;
const HUNG_MONITOR_MS = 10_000;
const DISRUPTIVE: ReadonlySet<string> = new Set(["stop", "demote", "migrate_to"]);
const NO_RULES: Rules = {
  primitives: new Map(),
  ties: [],
  banned: new Set(),
  promotionFollowers: new Set(),
  nodesInMaintenance: new Set(),
};

export class SiteJudge {
  readonly #ports: JudgePorts;
  readonly #copies: Copies;
  /** Every configuration so far, oldest first. */
  readonly #versions: { readonly sinceMs: number; readonly rules: Rules }[] = [];
  /** Until when each node may be switched off. */
  readonly #fenceableUntilMs = new Map<string, number>();
  #forbidsStops = false;
  #lastWorkAtMs = 0;

  constructor(ports: JudgePorts) {
    this.#ports = ports;
    this.#copies = new Copies(ports.hasFaults ? NOTICED_MS.faults : NOTICED_MS.calm);
  }

  get rules(): Rules {
    return this.#versions.at(-1)?.rules ?? NO_RULES;
  }

  /** True if agents have lately been called for recurring monitors only. */
  get isQuiet(): boolean {
    const isBusy = this.#copies.all.some(({ busyWith }) => busyWith !== null);
    return !isBusy && this.#ports.now() - this.#lastWorkAtMs >= QUIET_MS;
  }

  /** True if a recurring monitor hangs. A stop of its resource waits for it. */
  get hasHungMonitor(): boolean {
    const limitMs = this.#ports.now() - HUNG_MONITOR_MS;
    return this.#copies.all.some((copy) => (copy.monitoringSinceMs ?? Infinity) <= limitMs);
  }

  get missingServices(): readonly string[] {
    return missingServices(this.rules, this.#copies.all);
  }

  /** True if every service runs. Each instance of a unique clone is one. */
  isComplete(nodes: number): boolean {
    const running = (id: string): number =>
      this.#copies.all.filter(({ primitive, has }) => primitive === id && has.started).length;
    const unique = [...this.rules.primitives.values()].filter(({ isUnique }) => isUnique);
    return (
      this.missingServices.length === 0 &&
      unique.every(({ id, cloneMax }) => running(id) >= (cloneMax ?? nodes))
    );
  }

  /** Declares that the site is healthy, and that the commands to come should change nothing. */
  forbidStops(): void {
    this.#forbidsStops = true;
  }

  /** Returns the primitives that must run on the resource's node for as long as it does. */
  foundationsOf(resource: string): readonly string[] {
    const { rules } = this;
    return rules.ties
      .filter(
        ({ kind, dependent }) => kind === "stops-before" && dependent === primitiveOf(resource),
      )
      .filter((tie) => tie.dependentRole === "started" && isLocal(tie, rules))
      .flatMap(({ primaries }) => primaries);
  }

  onConfiguration(configuration: XmlElement): void {
    const rules = readRules(configuration, this.#ports.provider);
    this.#versions.push({ sinceMs: this.#ports.now(), rules });
    if (mayAttractPromotion(rules) || mayRepelPromotion(rules)) this.#forbidsStops = false;
  }

  onBegin(call: Call): void {
    if (this.#forbidsStops && DISRUPTIVE.has(call.task))
      this.#object(`harmless commands caused the ${describe(call)}`);
    if (call.intervalMs === 0 && !this.#ports.isWrittenOff(call.node)) this.#judge(call);
    this.#copies.onBegin(call, this.#ports.now());
  }

  /** `users` are the resources that have made a stop fail, because they still ran. */
  onEnd(call: Call, rc: number, users: readonly string[] = []): void {
    const { node, resource, task, intervalMs } = call;
    // The order of configured resources was judged when the call began
    const isProvoked =
      users.length > 0 &&
      [resource, ...users].some((id) => !this.rules.primitives.has(primitiveOf(id)));
    const hasFailed = rc === RC.error || (rc === RC.notRunning && intervalMs > 0);
    const isFatal = ({ rules }: { rules: Rules }): boolean =>
      task === "stop" ||
      (rules.primitives.get(primitiveOf(resource))?.fatalTasks ?? []).includes(task);
    if (hasFailed && !isProvoked && this.#versions.some(isFatal)) this.onFenceRequest(node);
    if (intervalMs === 0) this.#lastWorkAtMs = this.#ports.now();
    this.#copies.onEnd(call, rc, this.#ports.now());
  }

  /** The cleanup of a deleted resource is the request to forget it, even if it runs. */
  onCleanedUp(id: string): void {
    if (this.rules.primitives.has(id)) return;
    for (const copy of this.#copies.all) if (copy.primitive === id) copy.isStray = true;
  }

  onStartByHand(node: string, resource: string): void {
    const copy = this.#copies.of({ node, resource });
    copy.has.started = true;
    copy.visibleFromMs = Infinity;
    copy.isStray = true;
  }

  /**
   * Called when `node stop` is done. If an unmanaged or blocked copy remains, Pacemaker fences the
   * node once that is managed again: see active-on-stopped-node.xml among its exceptions.
   */
  onNodeStopped(node: string): void {
    const remaining = this.#copies.all.filter((one) => one.node === node);
    // One unmanaged copy holds all copies of a primitive: see migration-source-stopped.xml
    const isHeld = (copy: Copy, rules: Rules): boolean =>
      !isManaged(copy, rules) ||
      (rules.primitives.get(copy.primitive)?.isCloned === false &&
        this.#copies.all.some(
          (one) => one.resource === copy.resource && one.has.started && !isManaged(one, rules),
        ));
    const isLeftBehind = (copy: Copy): boolean =>
      copy.failedTask !== null ||
      ((copy.has.started || copy.hasMigrated) &&
        this.#versions.some(({ rules }) => isHeld(copy, rules)));
    // Maintenance also leaves fence devices behind: see device-on-stopped-node.xml
    if (
      this.#versions.some(({ rules }) => rules.nodesInMaintenance.has(node)) ||
      remaining.some(isLeftBehind)
    )
      this.onFenceRequest(node);
  }

  /** Allows the fencing of the node's current boot. */
  onFenceRequest(node: string): void {
    this.#fenceableUntilMs.set(node, Infinity);
    this.#ports.onFatalFailure(node);
  }

  onSwitchOff(node: string): void {
    const { hasFaults, now } = this.#ports;
    if (!hasFaults && now() > (this.#fenceableUntilMs.get(node) ?? 0))
      this.#object(`a healthy node is switched off: ${node}`);
  }

  onPowerLoss(node: string): void {
    this.#fenceableUntilMs.set(node, this.#ports.now() + FENCED_WITHIN_MS);
    this.#copies.onPowerLoss(node, this.#ports.now());
  }

  /** Returns the first reason why this cannot be the final state, or "" if it can. */
  whyUnsettled(): string {
    if (!this.isQuiet) return "the site's agents are still being called";
    const active = this.#copies.all.filter(({ has }) => has.started);
    return judgeRest(this.rules, active, this.#ports.now())[0] ?? "";
  }

  /** A call is right if any configuration since its order allows it. */
  #judge(call: Call): void {
    const orderedAtMs = call.orderedAtMs ?? 0;
    const copies = this.#copies.all;
    const known = copies.filter(
      ({ node, visibleFromMs }) => visibleFromMs < orderedAtMs && !this.#ports.isWrittenOff(node),
    );
    const objections = this.#versions
      .filter((_, at) => (this.#versions[at + 1]?.sinceMs ?? Infinity) >= orderedAtMs)
      .filter(({ rules }) => rules.primitives.size > 0 || rules === this.rules)
      .map(({ rules }) => judgeCall(call, { rules, copies, known }));
    if (!objections.includes(null)) this.#object(objections[0]!);
  }

  #object(text: string): void {
    this.#ports.onViolation(new Violation(`site: ${text}`));
  }
}
