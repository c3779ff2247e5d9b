/**
 * Judges a site by its configuration, the calls of its agents and the power of its machines. This
 * folder imports no code of the product, and never reads the status section.
 */
import type { XmlElement } from "@quorate/cib";
import { Violation } from "../../checks/violation.ts";
import { AfterMaintenance } from "./after-maintenance.ts";
import { type Call, RC, describe, isProbe, meaningOf, originalName, primitiveOf } from "./call.ts";
import { Copies, type Copy, reveal } from "./copies.ts";
import { DeletedResources } from "./deleted-resources.ts";
import { FailedStops } from "./failed-stops.ts";
import { FencingGrounds } from "./fencing-grounds.ts";
import { stopsBesideUser } from "./judge-availability.ts";
import { type Situation, isManaged, judgeHarm } from "./judge-harm.ts";
import { missingServices } from "./judge-health.ts";
import { judgeOrder } from "./judge-order.ts";
import { type Refused, judgeRefusal, judgeRest } from "./judge-rest.ts";
import { judgeInterruption } from "./judge-interruption.ts";
import { Looks, hasTwin } from "./looks.ts";
import { MissingProviders } from "./missing-providers.ts";
import { NeedlessRestarts } from "./needless-restarts.ts";
import { OldFailures } from "./old-failures.ts";
import { type Role, type Rules, type Tie, readRules } from "./rules.ts";
import { UntiedResources } from "./untied-resources.ts";

/**
 * `left` is a node that was stopped on request. `absent` is any other that the DC does not probe.
 */
export type Presence = "present" | "absent" | "left";

type Place = Pick<Call, "node" | "resource">;

/** `busy` is a stop or demotion that has failed because a user still ran. */
export type FailureCause = "busy" | "timeout";

interface ManualStart {
  readonly place: string;
  /** True if the administrator has neither waited for a maintenance, nor stopped the node. */
  readonly isUnannounced?: boolean;
}

export interface JudgePorts {
  /** The provider of the agents that are judged. */
  readonly provider: string;
  /** True if the run has faults that the judge cannot see. Invariant 8 then judges the fencings. */
  readonly hasFaults: boolean;
  /** True if only the rules of judge-harm.ts apply, because the scheduler lies. */
  readonly judgesOnlyHarm: boolean;
  /** The guests that may be stopped only after a failure. */
  readonly sparedGuests?: readonly string[];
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
/** The roles that the look before each task asks about. */
const LOOKED_FOR: Readonly<Record<string, readonly Role[]>> = {
  start: ["started"],
  promote: ["started", "promoted"],
  stop: ["started"],
};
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
  readonly #untied = new UntiedResources();
  readonly #stops = new FailedStops();
  readonly #oldFailures = new OldFailures();
  readonly #providers = new MissingProviders();
  readonly #afterMaintenance = new AfterMaintenance();
  readonly #presence = new Map<string, Presence>();
  readonly #grounds: FencingGrounds;
  readonly #looks: Looks;
  readonly #restarts: NeedlessRestarts;
  /** When each node was last seen to shut down. */
  readonly #shuttingDownAtMs = new Map<string, number>();
  #rules = NO_RULES;
  /** The same with the last definitions of deleted resources. */
  #rulesWithDeleted = NO_RULES;
  #forbidsStops = false;
  #forbidsInterruptions = false;
  #lastWorkAtMs = 0;

  constructor(ports: JudgePorts) {
    this.#ports = ports;
    this.#grounds = new FencingGrounds(ports.now);
    this.#looks = new Looks(ports.hasFaults);
    this.#restarts = new NeedlessRestarts(ports.sparedGuests ?? []);
    this.#copies = new Copies(ports.hasFaults ? NOTICED_MS.faults : NOTICED_MS.calm);
  }

  get rules(): Rules {
    return this.#rules;
  }

  /** True if agents have lately been called for recurring monitors only. */
  get isQuiet(): boolean {
    const isBusy = this.#copies.all.some(
      ({ busyWith, lookingSinceMs }) => busyWith !== null || lookingSinceMs !== null,
    );
    return !isBusy && this.#ports.now() - this.#lastWorkAtMs >= QUIET_MS;
  }

  get copies(): readonly Copy[] {
    return this.#copies.all;
  }

  /** The rules with the ties that recent changes have removed. */
  get bindingRules(): Rules {
    return { ...this.#rules, ties: [...this.#rules.ties, ...this.#untied.ties] };
  }

  get missingServices(): readonly string[] {
    return missingServices(this.rules, this.#copies.all);
  }

  /** The copies that only the administrator knows, at a place that is no longer configured. */
  get abandonedCopies(): readonly Copy[] {
    const primitives = [...this.rules.primitives.values()];
    return this.#copies.all.filter(({ primitive, places, isStray, isRemounted }) => {
      if (!isStray && !isRemounted) return false;
      const defined = primitives.find(({ id }) => originalName(id) === originalName(primitive));
      if (defined === undefined || places.size === 0) return false;
      return !places.has(defined.place) || (isRemounted && places.size > 1);
    });
  }

  /** The copies and primaries that the cluster does not manage, although it could ask about them. */
  get unknownCopies(): readonly Copy[] {
    return this.#copies.all.filter(
      (copy) =>
        (copy.isStray || copy.isPromotedByHand) &&
        this.rules.primitives.has(copy.primitive) &&
        this.isPresent(copy.node) &&
        this.#isWatched(copy),
    );
  }

  get startedMistyped(): readonly string[] {
    return [...this.#stops.mistyped];
  }

  /** True if only the patrol can reveal the copy, and nothing keeps it from doing so. */
  isPatrolled(copy: Copy): boolean {
    const { isStray, isUnannounced, isHidden, failedTask } = copy;
    const isUnseen = isStray && isUnannounced && !isHidden && failedTask === null;
    return isUnseen && this.#looks.areEnabled && !this.#hasTwin(copy);
  }

  get hasFormerUses(): boolean {
    return this.#untied.ties.length > 0;
  }

  isPresent(node: string): boolean {
    return (this.#presence.get(node) ?? "present") === "present";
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

  /** Declares that the site is healthy, and that each running copy should stay as it is. */
  forbidInterruptions(): void {
    this.#forbidsInterruptions = true;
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
    const change = { before, after: this.#rules };
    this.#rulesWithDeleted = this.#deleted.onChange(change);
    this.#untied.onChange(change, this.#ports.now());
    this.#afterMaintenance.onChange(change, this.#ports.now());
    for (const rules of [before, this.#rules]) this.#providers.onRules(rules, this.#ports.now());
    this.#addVersion();
    this.#revealManualWork();
  }

  /** Called when the DC has decided on an untying. It still has work for the `busy` primitives. */
  onSettled(busy: readonly string[]): void {
    if (this.#untied.onSettled(busy)) this.#addVersion();
  }

  /** Call for as long as the cluster has the feature level of looks and patrols. */
  onLooksEnabled(): void {
    this.#looks.onEnabled(this.#ports.now());
  }

  /** Called when the DC first sends an operation. */
  onOrder(order: Place & Pick<Call, "purpose">): void {
    this.#looks.onWork(this.#ports.now());
    if (order.purpose === "look") this.#looks.onAsked(order, this.#ports.now());
  }

  /** Call for as long as no look could be sent to the node. */
  onUnreachable(node: string): void {
    this.#looks.onUnreachable(node, this.#ports.now());
  }

  onBegin(call: Call): void {
    if (call.purpose === "look") this.#copies.of(call).lookingSinceMs = this.#ports.now();
    if (call.purpose !== undefined) return;
    if (this.#forbidsStops && DISRUPTIVE.has(call.task))
      this.#object(`harmless commands caused the ${describe(call)}`);
    if (call.intervalMs === 0 && !this.#ports.isWrittenOff(call.node)) this.#judge(call);
    if (call.intervalMs > 0 && this.#isOverlooked(call))
      this.#object(
        `${call.resource} counts as started on ${call.node} after the stop of its old name`,
      );
    const copy = this.#copies.of(call);
    if (this.#forbidsInterruptions && DISRUPTIVE.has(call.task))
      this.#objectIf(judgeInterruption(call, copy, this.#copies.all));
    this.#objectIf(this.#restarts.judge(call, copy));
    const missingStop = this.#afterMaintenance.onBegin(call, copy, this.rules);
    if (!this.#ports.judgesOnlyHarm)
      this.#objectIf(missingStop ?? this.#providers.judge(call, copy, this.rules, this.copies));
    if (call.intervalMs === 0 && call.orderedAtMs !== null) this.#onReached(call.node);
    this.#copies.onBegin(call, this.#ports.now());
  }

  onEnd(call: Call, rc: number, cause: FailureCause | null = null): void {
    if (call.purpose === "patrol") return;
    const nowMs = this.#ports.now();
    const copy = this.#copies.of(call);
    if (call.purpose === "look") return this.#onLookEnd(call, rc, copy);
    if (call.intervalMs === 0) this.#looks.onEnd(call, rc, copy, nowMs);
    const isProvoked = cause === "busy" && this.#objection(call, judgeHarm) !== null;
    const isFailure = this.#isFailure(call, rc);
    const falseGround = isFailure ? this.#falseGround(call, rc, copy) : null;
    const isAbsent =
      isFailure &&
      isProbe(call) &&
      cause !== "timeout" &&
      this.#looks.areEnabled &&
      this.#providers.explains(copy, this.rules, this.copies);
    if (isAbsent) this.#copies.onFruitlessProbe(call, nowMs);
    else this.#copies.onEnd(call, rc, nowMs);
    // A probe ends the block that follows a rejected start
    if (isProbe(call) && rc === RC.notRunning && this.#stops.wasOnlyRejected(copy))
      copy.failedTask = null;
    this.#providers.onEnd(copy, { isAbsent });
    this.#afterMaintenance.onEnd(call, rc, copy);
    this.#stops.onEnd(call, rc, copy);
    if (call.task === "migrate_to")
      this.#stops.onPossibleCopy(this.#copies.of({ ...call, node: call.target! }));
    this.#restarts.onEnd(call, rc);
    if (call.task === "monitor") {
      const isHealthy = !isFailure && rc !== RC.notRunning;
      this.#oldFailures.onMonitor(call, copy, { isHealthy, isManaged: this.#isWatched(copy) });
    }
    if (isProvoked) this.#grounds.onProvokedFailure(call.node, describe(call));
    else if (isFailure && this.#afterMaintenance.isFailedSpare(copy))
      this.#grounds.onFalseGround(call.node, `the failed ${describe(call)}, a spare`);
    else if (falseGround !== null) this.#grounds.onFalseGround(call.node, falseGround);
    else if (isFailure) this.#onFailure(call);
    if (call.intervalMs > 0) return;
    this.#lastWorkAtMs = nowMs;
    this.#revealManualWork();
  }

  /** Called if a restarted executor kills the agent. */
  onKill(call: Call): void {
    if (call.intervalMs === 0 || call.purpose !== undefined) this.onEnd(call, RC.error, "timeout");
    else this.#copies.of(call).monitoringSinceMs = null;
  }

  /** Called for an operation whose result is lost with its executor. */
  onResultLost(call: Place & Pick<Call, "task">): void {
    if (call.task !== "stop" && call.task !== "monitor")
      this.#stops.onPossibleCopy(this.#copies.of(call));
    this.#onFailure({ ...call, intervalMs: 0 });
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
    this.#stops.forget(this.copies.filter((copy) => copy.node === node && copy.primitive === id));
    this.#afterMaintenance.forget((copy) => copy.node === node && copy.primitive === id);
  }

  /** Also called when a copy is taken to another place. */
  onStartByHand(where: Place, { place, isUnannounced = false }: ManualStart): void {
    const copy = this.#copies.of(where);
    this.#copies.onStartByHand(copy, place, this.#ports.now());
    this.#looks.onWorkByHand(copy, "started", this.#ports.now());
    copy.isUnannounced = isUnannounced;
    copy.isInMaintenance = this.isPresent(copy.node) && !(isUnannounced && this.#isWatched(copy));
    copy.outlastsMembership =
      copy.isInMaintenance &&
      this.#looks.areEnabled &&
      this.rules.primitives.get(copy.primitive)?.isManaged === false;
    copy.isStranded = this.#presence.get(copy.node) === "left";
  }

  onPromotionByHand(where: Place): void {
    const copy = this.#copies.of(where);
    this.#copies.onPromotionByHand(copy);
    this.#looks.onWorkByHand(copy, "promoted", this.#ports.now());
    copy.isInMaintenance = this.isPresent(copy.node) && !this.#isWatched(copy);
  }

  onEndByHand(where: Place, role: Role): void {
    const copy = this.#copies.of(where);
    this.#copies.onEndByHand(copy, role);
    this.#looks.onWorkByHand(copy, "promoted", this.#ports.now());
  }

  /** Called when an operation is sent to a node whose operating system shuts down. */
  onShuttingDown(node: string): void {
    this.#shuttingDownAtMs.set(node, this.#ports.now());
  }

  onPresence(node: string, presence: Presence): void {
    if (this.#presence.get(node) === presence) return;
    this.#presence.set(node, presence);
    for (const copy of this.#copies.all)
      if (copy.node === node) copy.isStranded = presence === "left";
    if (presence === "present") return;
    this.#copies.onAbsent(node);
    this.#afterMaintenance.forget((copy) => copy.node === node);
  }

  /**
   * Called for as long as a node stays out after it has left at its system's shutdown. If a copy
   * there is managed again, only a fencing shows that it is gone: see active-on-stopped-node.xml.
   */
  onSystemDown(node: string): void {
    const isOutOfControl = this.#copies.all.some(
      (copy) =>
        copy.node === node &&
        (copy.has.started || copy.failedTask !== null) &&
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
          !one.isStray &&
          !isManaged(one, this.rules) &&
          !this.rules.primitives.get(one.primitive)?.isCloned,
      ),
    };
    if (this.#oldFailures.justifyFencing(node)) this.#grounds.allow(node);
    this.#stops.onSwitchOff(node, this.#ports.now());
    const objection =
      this.#grounds.provocation(node) ?? (hasFaults ? null : this.#grounds.onSwitchOff(node, load));
    this.#objectIf(objection);
    this.onPowerLoss(oldMachineOf(node));
  }

  /** Called before a new machine takes the node's name. Returns the name of the old machine. */
  onMachineReplaced(node: string): string {
    this.#copies.onMachineReplaced(node, oldMachineOf(node));
    return oldMachineOf(node);
  }

  onPowerLoss(node: string): void {
    this.#stops.onPowerLoss(node);
    this.#oldFailures.onPowerLoss(node);
    this.#providers.onPowerLoss(node, this.#ports.now());
    this.#afterMaintenance.forget((copy) => copy.node === node);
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
      const { place = "" } =
        this.#rulesWithDeleted.primitives.get(primitiveOf(refused.resource)) ?? {};
      const definition = { place, parameters: "", isRejected: false };
      const call = { ...refused, ...definition, intervalMs: 0, target: null, orderedAtMs: nowMs };
      return judgeRefusal(refused, active, this.#objection(call, judgeHarm) !== null);
    });
    return unexplained[0] ?? judgeRest(this.rules, active, nowMs)[0] ?? "";
  }

  #onFailure(call: Place & Pick<Call, "task" | "intervalMs">): void {
    const { node, resource, task, intervalMs } = call;
    this.#restarts.onFailure({ resource, task });
    const primitive = this.#versions.at(-1)?.rules.primitives.get(primitiveOf(resource));
    if (!(primitive?.fatalTasks.includes(task) ?? task === "stop")) return;
    const copy = this.#copies.of(call);
    if (task === "stop") this.#stops.onFatal(copy);
    const mayEnd = intervalMs > 0 && primitive?.isManaged === false && this.#looks.areEnabled;
    if (!mayEnd) return this.onFenceRequest(node);
    this.#oldFailures.onFailure(copy);
    this.#grounds.onFalseGround(node, `a failure of ${resource} that has ended`);
    this.#ports.onFatalFailure(node);
  }

  /** Describes a failure that must block its resource, or returns null. Call before `copy` shows it. */
  #falseGround(call: Call, rc: number, copy: Copy): string | null {
    if (call.task !== "stop") return null;
    const scene = {
      rules: this.#rulesWithDeleted,
      copies: this.copies,
      hasWholeTable: this.#looks.areEnabled,
    };
    const besideUser = this.#objection(call, stopsBesideUser);
    if (besideUser !== null) return `the failed ${describe(call)} ${besideUser}`;
    return this.#stops.whyBlocked(call, rc, copy, scene);
  }

  #onLookEnd(call: Call, rc: number, copy: Copy): void {
    const nowMs = this.#ports.now();
    if (rc === RC.notRunning) this.#copies.onNotFound(call);
    copy.lookingSinceMs = null;
    copy.endedAtMs.set("look", nowMs);
    this.#lastWorkAtMs = nowMs;
    this.#looks.onEnd(call, rc, copy, nowMs);
    const meaning = meaningOf(call, rc);
    if (meaning !== RC.ok && meaning !== RC.promoted) return;
    if (copy.isStray && this.#hasTwin(copy)) return this.#looks.onAmbiguous(copy, nowMs);
    this.#copies.onFound(call, rc, nowMs);
    if (copy.has.started) this.#stops.onRunning(call, copy);
  }

  #hasTwin(copy: Copy): boolean {
    return hasTwin(copy, this.#copies.all, this.#rulesWithDeleted);
  }

  /** Objects to the demotion of the only primary, after a switchover by hand. */
  #unadoptedPrimary(call: Call): string | null {
    const { task, resource, node, orderedAtMs } = call;
    if (task !== "demote" || orderedAtMs === null) return null;
    const own = this.#copies.of(call);
    if (!own.has.promoted || !own.isTakenByHand || own.endedByHand !== null) return null;
    const others = this.#copies.all.filter(
      (one) => one.resource === resource && one.node !== node && one.has.promoted,
    );
    const isOverlooked = (one: Copy): boolean =>
      one.endedByHand === "promoted" && this.#looks.mustFind(one, "promoted", orderedAtMs);
    if (others.length === 0 || !others.every(isOverlooked)) return null;
    return `the only primary is not adopted: ${describe(call)} without a look at ${others[0]!.node}`;
  }

  #addVersion(): void {
    const rules = this.#rulesWithDeleted;
    const ties = [...rules.ties, ...this.#untied.ties];
    this.#versions.push({ sinceMs: this.#ports.now(), rules: { ...rules, ties } });
  }

  /** True if the copy is managed, and no other one is left on a node in maintenance. */
  #isWatched(copy: Copy): boolean {
    const { rules } = this;
    const isKeptBy = ({ resource, node, has }: Copy): boolean =>
      resource === copy.resource && has.started && rules.nodesInMaintenance.has(node);
    return isManaged(copy, rules) && !this.#copies.all.some(isKeptBy);
  }

  /** From the end of a maintenance on, the cluster must look before it acts. */
  #revealManualWork(): void {
    for (const copy of this.#copies.all)
      if (copy.isInMaintenance && this.#isWatched(copy)) reveal(copy, this.#ports.now());
  }

  /** A DC that sends one operation to a node could also ask it about any other resource. */
  #onReached(node: string): void {
    if (!this.isPresent(node)) return;
    for (const copy of this.#copies.all)
      if (copy.node === node && copy.isStray && !copy.isUnannounced && this.#isWatched(copy))
        reveal(copy, this.#ports.now());
  }

  /** The cluster keeps no definition of a deleted resource that it has never found running. */
  #isDeletedUnseen({ isStray, primitive }: Copy): boolean {
    const isSame = (id: string): boolean => originalName(id) === originalName(primitive);
    return isStray && ![...this.#rules.primitives.keys()].some(isSame);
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
      (this.#ports.judgesOnlyHarm
        ? null
        : (this.#objection(call, judgeOrder) ?? this.#unadoptedPrimary(call)));
    this.#objectIf(objection);
  }

  /** A call is right if any configuration since its order allows it. */
  #objection(
    call: Call,
    judge: (call: Call, situation: Situation) => string | null,
  ): string | null {
    const orderedAtMs = call.orderedAtMs ?? 0;
    const copies = this.#copies.all;
    const known = this.#reckonedWith(orderedAtMs, []);
    const findable = this.#reckonedWith(orderedAtMs, LOOKED_FOR[call.task] ?? []);
    const cannotWait =
      call.orderedAtMs === null ||
      orderedAtMs <= (this.#shuttingDownAtMs.get(call.node) ?? -Infinity);
    const objections = this.#versions
      .filter((_, at) => (this.#versions[at + 1]?.sinceMs ?? Infinity) >= orderedAtMs)
      .filter(({ rules }) => rules.primitives.size > 0)
      .map(({ rules }) => judge(call, { rules, copies, known, findable, cannotWait }));
    return objections.includes(null) ? null : (objections[0] ?? null);
  }

  /** Returns the copies as the cluster must know them, if it looks for these roles. */
  #reckonedWith(orderedAtMs: number, lookedFor: readonly Role[]): readonly Copy[] {
    const sees = (copy: Copy, role: Role): boolean =>
      copy.visibleFromMs[role] < orderedAtMs ||
      (lookedFor.includes(role) &&
        this.#looks.mustFind(copy, role, orderedAtMs) &&
        !(copy.isStray && this.#hasTwin(copy)));
    return this.#copies.all
      .filter((copy) => sees(copy, "started") && !copy.isHidden)
      .filter((copy) => !this.#ports.isWrittenOff(copy.node) && !this.#isDeletedUnseen(copy))
      .map((copy) =>
        sees(copy, "promoted") ? copy : { ...copy, has: { ...copy.has, promoted: false } },
      );
  }

  #objectIf(text: string | null): void {
    if (text !== null) this.#object(text);
  }

  #object(text: string): void {
    this.#ports.onViolation(new Violation(`site: ${text}`));
  }
}

function oldMachineOf(node: string): string {
  return `old-${node}`;
}
