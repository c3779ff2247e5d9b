/**
 * Judges a site by its configuration, the calls of its agents and the power of its machines. This
 * folder imports no code of the product, and never reads the status section.
 */
import type { XmlElement } from "@quorate/cib";
import { Violation } from "../../checks/violation.ts";
import { type Call, RC, describe, meaningOf, primitiveOf } from "./call.ts";
import { Copies, type Copy } from "./copies.ts";
import { DeletedResources } from "./deleted-resources.ts";
import { FencingGrounds } from "./fencing-grounds.ts";
import { type Situation, isManaged, judgeHarm } from "./judge-harm.ts";
import { missingServices } from "./judge-health.ts";
import { judgeOrder } from "./judge-order.ts";
import { type Refused, judgeRefusal, judgeRest } from "./judge-rest.ts";
import { type Rules, type Tie, readRules } from "./rules.ts";

export interface JudgePorts {
  /** The provider of the agents that are judged. */
  readonly provider: string;
  /** True if the run has faults that the judge cannot see. Invariant 8 then judges the fencings. */
  readonly hasFaults: boolean;
  /** True if only the rules of judge-harm.ts apply, because the scheduler lies. */
  readonly judgesOnlyHarm: boolean;
  readonly now: () => number;
  /** True if the machine runs although a device has reported it off, or has isolated it. */
  readonly isWrittenOff: (node: string) => boolean;
  /** Called when a node deserves its fencing. */
  readonly onFatalFailure: (node: string) => void;
  readonly onViolation: (violation: Violation) => void;
}

/** The longest time until the DC learns that a node or resource is gone. */
const NOTICED_MS = { calm: 5_000, faults: 60_000 };
const QUIET_MS = 500;
const DISRUPTIVE: ReadonlySet<string> = new Set(["stop", "demote", "migrate_to"]);
const NO_RULES: Rules = {
  primitives: new Map(),
  ties: [],
  banned: new Set(),
  nodesInMaintenance: new Set(),
};

export class SiteJudge {
  readonly #ports: JudgePorts;
  readonly #copies: Copies;
  /** Every configuration so far, oldest first, with the resources deleted until then. */
  readonly #versions: { readonly sinceMs: number; readonly rules: Rules }[] = [];
  readonly #deleted = new DeletedResources();
  readonly #grounds: FencingGrounds;
  /** When each node was last seen to shut down. */
  readonly #shuttingDownAtMs = new Map<string, number>();
  #rules = NO_RULES;
  #forbidsStops = false;
  #lastWorkAtMs = 0;

  constructor(ports: JudgePorts) {
    this.#ports = ports;
    this.#grounds = new FencingGrounds(ports.now);
    this.#copies = new Copies(ports.hasFaults ? NOTICED_MS.faults : NOTICED_MS.calm);
  }

  get rules(): Rules {
    return this.#rules;
  }

  /** True if agents have lately been called for recurring monitors only. */
  get isQuiet(): boolean {
    const isBusy = this.#copies.all.some(({ busyWith }) => busyWith !== null);
    return !isBusy && this.#ports.now() - this.#lastWorkAtMs >= QUIET_MS;
  }

  get copies(): readonly Copy[] {
    return this.#copies.all;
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

  /** Returns the ties by which the resource uses others, if they run on its node. */
  foundationsOf(resource: string): readonly Tie[] {
    return (this.#versions.at(-1)?.rules.ties ?? []).filter(
      ({ kind, dependent, isAnyOf }) =>
        kind === "stops-before" && dependent === primitiveOf(resource) && isAnyOf !== true,
    );
  }

  onConfiguration(configuration: XmlElement): void {
    const before = this.#rules;
    this.#rules = readRules(configuration, this.#ports.provider);
    const rules = this.#deleted.onChange({ before, after: this.#rules });
    this.#versions.push({ sinceMs: this.#ports.now(), rules });
  }

  onBegin(call: Call): void {
    if (this.#forbidsStops && DISRUPTIVE.has(call.task))
      this.#object(`harmless commands caused the ${describe(call)}`);
    if (call.intervalMs === 0 && !this.#ports.isWrittenOff(call.node)) this.#judge(call);
    if (call.intervalMs > 0 && this.#isOverlooked(call))
      this.#object(
        `${call.resource} counts as started on ${call.node} after the stop of its old name`,
      );
    this.#copies.onBegin(call, this.#ports.now());
  }

  /** `wasBusy` is true if a stop or demotion has failed because a user still ran. */
  onEnd(call: Call, rc: number, wasBusy = false): void {
    if (wasBusy && this.#objection(call, judgeHarm) !== null)
      this.#grounds.onProvokedFailure(call.node, describe(call));
    else if (this.#isFailure(call, rc)) this.onFailure(call);
    if (call.intervalMs === 0) this.#lastWorkAtMs = this.#ports.now();
    this.#copies.onEnd(call, rc, this.#ports.now());
  }

  /** Called if a restarted executor kills the agent. */
  onKill(call: Call): void {
    if (call.intervalMs === 0) this.onEnd(call, RC.error);
    else this.#copies.of(call).monitoringSinceMs = null;
  }

  /** Also called for an operation whose result is lost with its executor. */
  onFailure({ node, resource, task }: Pick<Call, "node" | "resource" | "task">): void {
    const primitive = this.#versions.at(-1)?.rules.primitives.get(primitiveOf(resource));
    if (primitive?.fatalTasks.includes(task) ?? task === "stop") this.onFenceRequest(node);
  }

  /** The cleanup of a deleted resource is the request to forget it, even if it runs. */
  onCleanedUp(id: string): void {
    if (this.rules.primitives.has(id)) return;
    for (const copy of this.#copies.all.filter(({ primitive }) => primitive === id)) {
      copy.isStray = true;
      copy.isHidden = true;
    }
  }

  /** Called when the administrator finds no process of the primitive, and tells the cluster so. */
  onSeenStopped(node: string, id: string): void {
    this.#copies.onSeenStopped(node, id);
  }

  onStartByHand(node: string, resource: string): void {
    const copy = this.#copies.of({ node, resource });
    copy.has.started = true;
    copy.visibleFromMs = Infinity;
    copy.isStray = true;
  }

  /** Called when an operation is sent to a node whose operating system shuts down. */
  onShuttingDown(node: string): void {
    this.#shuttingDownAtMs.set(node, this.#ports.now());
  }

  /**
   * Called for as long as a node stays out after it has left. If a copy that may run there is
   * managed again, only a fencing can stop that copy: see active-on-stopped-node.xml.
   */
  onNodeStopped(node: string): void {
    const isOutOfControl = this.#copies.all.some(
      (copy) =>
        copy.node === node &&
        (copy.has.started || copy.isInDoubt) &&
        !copy.isStray &&
        isManaged(copy, this.rules),
    );
    if (!isOutOfControl) return;
    this.#grounds.allowForNow(node);
    this.#ports.onFatalFailure(node);
  }

  /** Called at each crash of an executor that keeps crashing. */
  onCrashLoop(node: string): void {
    this.#grounds.onCrashLoop(node);
    this.#ports.onFatalFailure(node);
  }

  /** Allows the fencing of the node's current boot. */
  onFenceRequest(node: string): void {
    this.#grounds.allow(node);
    this.#ports.onFatalFailure(node);
  }

  onSwitchOff(node: string): void {
    const { hasFaults, judgesOnlyHarm } = this.#ports;
    if (judgesOnlyHarm) return;
    const copies = this.#copies.all.filter((one) => one.node === node);
    const load = {
      hasFailedService: copies.some(({ failedTask }) => failedTask !== null),
      hasUnmanagedService: copies.some(
        (one) =>
          one.has.started &&
          !isManaged(one, this.rules) &&
          !this.rules.primitives.get(one.primitive)?.isCloned,
      ),
    };
    const objection =
      this.#grounds.provocation(node) ?? (hasFaults ? null : this.#grounds.onSwitchOff(node, load));
    if (objection !== null) this.#object(objection);
  }

  onPowerLoss(node: string): void {
    this.#grounds.onPowerLoss(node);
    this.#copies.onPowerLoss(node, this.#ports.now());
  }

  /** Returns the first reason why this cannot be the final state, or "" if it can. */
  whyUnsettled(refusals: readonly Refused[] = []): string {
    if (!this.isQuiet) return "the site's agents are still being called";
    if (this.#ports.judgesOnlyHarm) return "";
    const nowMs = this.#ports.now();
    const active = this.#copies.all.filter(({ has }) => has.started);
    const unexplained = refusals.flatMap((refused) => {
      const call = { ...refused, intervalMs: 0, target: null, orderedAtMs: nowMs };
      return judgeRefusal(refused, active, this.#objection(call, judgeHarm) !== null);
    });
    return unexplained[0] ?? judgeRest(this.rules, active, nowMs)[0] ?? "";
  }

  /** True if the cluster has come to rest without probing a renamed resource again. */
  #isOverlooked(call: Call): boolean {
    const { hasFaults, judgesOnlyHarm } = this.#ports;
    return this.#copies.of(call).isPhantom && !hasFaults && !judgesOnlyHarm && this.isQuiet;
  }

  #isFailure(call: Call, rc: number): boolean {
    const meaning = meaningOf(call, rc);
    if (call.task !== "monitor") return meaning !== RC.ok;
    if (call.intervalMs === 0) return meaning === RC.error;
    return meaning !== (this.#copies.of(call).has.promoted ? RC.promoted : RC.ok);
  }

  #judge(call: Call): void {
    const objection =
      this.#objection(call, judgeHarm) ??
      (this.#ports.judgesOnlyHarm ? null : this.#objection(call, judgeOrder));
    if (objection !== null) this.#object(objection);
  }

  /** A call is right if any configuration since its order allows it. */
  #objection(
    call: Call,
    judge: (call: Call, situation: Situation) => string | null,
  ): string | null {
    const orderedAtMs = call.orderedAtMs ?? 0;
    const copies = this.#copies.all;
    const known = copies.filter(
      ({ node, visibleFromMs, isHidden }) =>
        visibleFromMs < orderedAtMs && !isHidden && !this.#ports.isWrittenOff(node),
    );
    const cannotWait =
      call.orderedAtMs === null ||
      orderedAtMs <= (this.#shuttingDownAtMs.get(call.node) ?? -Infinity);
    const objections = this.#versions
      .filter((_, at) => (this.#versions[at + 1]?.sinceMs ?? Infinity) >= orderedAtMs)
      .filter(({ rules }) => rules.primitives.size > 0)
      .map(({ rules }) => judge(call, { rules, copies, known, cannotWait }));
    return objections.includes(null) ? null : (objections[0] ?? null);
  }

  #object(text: string): void {
    this.#ports.onViolation(new Violation(`site: ${text}`));
  }
}
