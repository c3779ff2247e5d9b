/** Judges where one service runs, and why it stops. Source: docs/adr/0053-attachment.md. */
import type { NodeName } from "@quorate/core";
import type { ServiceCall } from "../network-agents.ts";
import { AGENT_MS, MONITOR_MS, type Service, partsOf, serverId } from "../network-site.ts";
import { canBeCommanded, isInMajority, settledForMs } from "./cluster-state.ts";
import {
  NOTICE_MS,
  type Pair,
  awaitsLatePort,
  graceMs,
  hasAllLinks,
  isEligible,
  isSurelyBetter,
  seemingGains,
  steadyForMs,
} from "./comparison.ts";
import type { History, Test } from "./history.ts";

/** The time to notice a change, to record it, and to plan. */
const MARGIN_MS = NOTICE_MS + 3_000;
/** A request, or a loss of quorum, may cause a stop for this long afterwards. */
const AFTERMATH_MS = 20_000;
/** A service may move twice for each node within this time. */
const MOVES_WINDOW_MS = 120_000;

export class PlacementJudge {
  readonly #service: Service;
  readonly #history: History;
  readonly #report: (violation: string) => void;
  /** The node of each part, from the beginning of its start or promotion to the end of its stop. */
  readonly #places = new Map<string, NodeName>();
  /** The parts that have started, and that nothing has begun to stop. */
  readonly #started = new Set<string>();
  /** The addresses that have failed, or are gone from their card, until they work again. */
  readonly #damaged = new Set<string>();
  /** When the service was last complete and undamaged. */
  #upAtMs = 0;
  #anchor: { readonly node: NodeName | null; readonly sinceMs: number } = {
    node: null,
    sinceMs: 0,
  };
  #hostSinceMs = 0;
  /** When the administrator last had a request open. */
  #requestedAtMs = Number.NEGATIVE_INFINITY;
  /** The node that the service is leaving for its networks, until it is complete again. */
  #leaving: NodeName | null = null;
  /** The boots that the service has left for its networks, since the last request. */
  readonly #left = new Set<string | null>();
  readonly #movedAtMs: number[] = [];

  constructor(service: Service, history: History, report: (violation: string) => void) {
    this.#service = service;
    this.#history = history;
    this.#report = report;
  }

  /** The node on which all parts have started, or null. */
  get host(): NodeName | null {
    const isComplete = this.#started.size === partsOf(this.#service).length;
    return isComplete ? this.#places.get(serverId(this.#service))! : null;
  }

  get isUp(): boolean {
    return this.host !== null && this.#damaged.size === 0;
  }

  holds(node: NodeName, part: string): boolean {
    return this.#places.get(part) === node;
  }

  onRequest(): void {
    this.#requestedAtMs = this.#history.nowMs;
    this.#left.clear();
  }

  onBegin(call: ServiceCall): void {
    const { node, part } = call;
    const change = this.#changeOf(call);
    if (change === "down" && this.holds(node, part)) {
      if (this.isUp) this.#judgeStop(node);
      this.#started.delete(part);
    }
    if (change !== "up") return;
    const other = this.#places.get(part) ?? node;
    if (other !== node) this.#report(`${part} runs on ${other} and on ${node}`);
    if (this.#places.size === 0) this.#judgeStart(node);
    this.#places.set(part, node);
  }

  onEnd(call: ServiceCall): void {
    const { node, part } = call;
    const change = this.#changeOf(call);
    if (change === null || !this.holds(node, part)) return;
    if (change === "down") return void this.#places.delete(part);
    this.#started.add(part);
    this.#damaged.delete(part);
    if (this.host === null) return;
    this.#hostSinceMs = this.#history.nowMs;
    if (this.#leaving !== null && this.#leaving !== node) this.#onMoved(this.#leaving);
    this.#leaving = null;
  }

  onDamage(node: NodeName, part: string): void {
    if (this.holds(node, part)) this.#damaged.add(part);
  }

  /** After a cleanup, an address that was found gone needs no stop. */
  onMonitored({ node, part }: ServiceCall, isRunning: boolean): void {
    if (!this.holds(node, part)) return;
    if (isRunning) return void this.#damaged.delete(part);
    this.#places.delete(part);
    this.#started.delete(part);
  }

  onPowerLoss(node: NodeName): void {
    for (const [part, place] of this.#places) {
      if (place !== node) continue;
      this.#places.delete(part);
      this.#started.delete(part);
    }
  }

  /** Reports a service that is unreachable, or down, for longer than the rules allow. */
  judgeWait(): void {
    const history = this.#history;
    if (this.isUp) this.#upAtMs = history.nowMs;
    const settledMs = settledForMs(history);
    if (settledMs <= 0) return;
    const { host } = this;
    for (const rival of Object.keys(history.now)) {
      if (host !== null && host !== rival) this.#judgeStay(this.#pair(host, rival), settledMs);
      if (!this.isUp) this.#judgeOutage(rival, settledMs);
    }
  }

  #judgeStay(pair: Pair, settledMs: number): void {
    const history = this.#history;
    const heldMs = history.heldForMs(isSurelyBetter(pair));
    if (heldMs <= MARGIN_MS) return;
    const hostedMs = history.nowMs - this.#hostSinceMs;
    const betterMs = Math.min(heldMs, settledMs, hostedMs, steadyForMs(history, pair));
    if (betterMs <= graceMs(history, pair) + MARGIN_MS) return;
    if (!canBeCommanded(history, pair.rival)) return;
    const better = `${pair.rival} has been better for ${Math.round(heldMs)} ms`;
    this.#report(`${pair.service.name} stays unreachable on ${pair.host}, although ${better}`);
  }

  #judgeOutage(node: NodeName, settledMs: number): void {
    const [history, service] = [this.#history, this.#service];
    const [anchor = node] = this.#places.values();
    const pair = this.#pair(anchor, node);
    const [placed = null] = this.#places.values();
    // A primary that has just arrived is part of a move in progress
    if (placed !== null && placed !== this.#anchor.node)
      this.#anchor = { node: placed, sinceMs: history.nowMs };
    if (placed === node && history.nowMs - this.#anchor.sinceMs < MARGIN_MS) return;
    // The parts that still run move only after the grace
    const canRun: Test = (moment) =>
      isEligible(moment, service, node) &&
      hasAllLinks(moment, service, node) &&
      (anchor === node || isSurelyBetter(pair)(moment));
    const downMs = Math.min(history.heldForMs(canRun), settledMs, history.nowMs - this.#upAtMs);
    const workMs = 2 * (service.workMs ?? AGENT_MS);
    const limitMs =
      MONITOR_MS + MARGIN_MS + workMs + (anchor === node ? 0 : graceMs(history, pair));
    if (downMs > limitMs && canBeCommanded(history, node))
      this.#report(
        `${service.name} is down for ${Math.round(downMs)} ms, but could run on ${node}`,
      );
  }

  #judgeStop(host: NodeName): void {
    const [history, { name, home, bannedFrom }] = [this.#history, this.#service];
    if (history.nowMs - this.#requestedAtMs < AFTERMATH_MS) return;
    const wasInMinority = history.heldForMs((moment) => isInMajority(moment, host)) < AFTERMATH_MS;
    // One of two nodes has quorum again once it has fenced its peer
    if (wasInMinority && (settledForMs(history) < 0 || !canBeCommanded(history, host))) return;
    const gains = Object.keys(history.now)
      .filter((rival) => rival !== host && rival !== bannedFrom && !this.#isStale(rival))
      .map((rival) => this.#pair(host, rival))
      .flatMap((pair) => seemingGains(history, pair).map((network) => ({ pair, network })));
    if (gains.some(({ pair, network }) => !awaitsLatePort(history, pair, network)))
      return void (this.#leaving = host);
    if (home !== undefined && home.node !== host) {
      const hasLeft = this.#left.has(history.now[home.node]!.bootId);
      return hasLeft ? this.#report(`${name} moves back to ${home.node} by itself`) : undefined;
    }
    const why = gains.length > 0 ? "all nodes were detached a moment ago" : "no node is better";
    this.#report(`${name} is stopped on ${host}, although ${why}`);
  }

  #judgeStart(node: NodeName): void {
    const [history, { name }] = [this.#history, this.#service];
    if (this.#leaving !== null && this.#leaving !== node && this.#isStale(node))
      this.#report(`the primary of ${name} moves to the stale replica on ${node}`);
    if (history.nowMs - this.#requestedAtMs < AFTERMATH_MS) return;
    for (const rival of Object.keys(history.now)) {
      const { processes } = history.now[rival]!;
      const isBetter = isSurelyBetter(this.#pair(node, rival));
      // Both must have been able to record their evidence
      const isKnown: Test = (moment) =>
        isBetter(moment) &&
        moment[rival]!.processes === processes &&
        moment[node]!.processes === history.now[node]!.processes &&
        [node, rival].every((one) => isInMajority(moment, one));
      if (history.heldForMs(isKnown) > AFTERMATH_MS / 2 + (this.#service.workMs ?? 0))
        this.#report(`${name} starts on ${node}, which is detached, although ${rival} is attached`);
    }
  }

  #onMoved(from: NodeName): void {
    const { now, nowMs } = this.#history;
    if (now[from]!.bootId !== null) this.#left.add(now[from]!.bootId);
    this.#movedAtMs.push(nowMs);
    const { length } = this.#movedAtMs.filter((atMs) => nowMs - atMs < MOVES_WINDOW_MS);
    if (length > 2 * Object.keys(now).length)
      this.#report(`${this.#service.name} has moved ${length} times in ${MOVES_WINDOW_MS} ms`);
  }

  /** True if a monitor has had the time to lower the replica's score. */
  #isStale(node: NodeName): boolean {
    const staleMs = this.#history.heldForMs((moment) => moment[node]!.isStale);
    return this.#service.kind === "database" && staleMs > MONITOR_MS + MARGIN_MS;
  }

  /** A database is a part of its service only while it is promoted. */
  #changeOf({ part, task }: ServiceCall): "up" | "down" | null {
    const hasRoles = this.#service.kind === "database" && part === serverId(this.#service);
    if (task === (hasRoles ? "promote" : "start")) return "up";
    return task === "stop" || task === "demote" ? "down" : null;
  }

  #pair(host: NodeName, rival: NodeName): Pair {
    return { service: this.#service, host, rival };
  }
}
