/**
 * Carries out the fence drill that the log holds. The DC tests the devices, switches the outlets
 * off and on, and commits the verdict. A node without a leader only switches them on, and commits
 * its observations later. Source: docs/adr/0041-drills.md.
 */
import { clusterValue } from "@quorate/cib";
import type { MonotonicMs, NodeName, Time } from "@quorate/core";
import {
  type FenceDevice,
  type FenceReply,
  allFenceDevices,
  mayFence,
  plugIdentity,
} from "@quorate/fencing-gateway";
import type { MembershipReport } from "@quorate/membership";
import {
  type DrillChange,
  type FenceDrill,
  type QuarantinedPlug,
  type Replica,
  hasFenceIntent,
} from "@quorate/replica";
import type { RequestCommand } from "../io/request-command.ts";
import {
  drillHoldMs,
  drillLevels,
  drilledDevices,
  plugsText,
} from "../fence-state/drill-levels.ts";
import { hasPowerPlug } from "../fence-state/quarantined-plugs.ts";
import type { TwoNodeContext } from "../two-node/context.ts";
import { LogEnd } from "../two-node/log-end.ts";
import { DeviceReach } from "./device-reach.ts";
import { drillObstacle, runningBoots } from "./drill-obstacle.ts";
import { DrillRequests, type Situation } from "./drill-requests.ts";
import { type DrillVerdict, judgeDrill } from "./drill-verdict.ts";
import { OutletCycle } from "./outlet-cycle.ts";

export interface FenceDrillContext extends Omit<TwoNodeContext, "stores" | "nextSchedulerToken"> {
  readonly isDc: () => boolean;
  /** On the DC, true if every member's executor has accepted it. */
  readonly hasClaimedAll: () => boolean;
  readonly isReadyPair: () => boolean;
  readonly submit: (command: RequestCommand & { readonly requestId: string }) => void;
}

/** Longer than an election, so that a node acts alone only if no DC can. */
const LEADERLESS_MS = 1_000;
/** A node that has just rebooted gets its vote and its mark within this time. */
const OBSTACLE_MS_MAX = 60_000;
/** The `off` is sent only this soon after the checks on which it rests. */
const CUT_WITHIN_MS = 3_000;
const RESUBMIT_MS = 2_000;
const DEVICES_CHANGED = "its fence devices have changed";

/** This process's part in one drill. */
interface Work {
  readonly id: string;
  /** The devices as first seen, because the `on` must reach the same outlets as the `off`. */
  readonly devices: readonly FenceDevice[] | null;
  readonly sinceMs: MonotonicMs;
  readonly reach: DeviceReach;
  readonly cycle: OutletCycle;
  readonly requests: readonly DrillRequests[];
  /** This DC's proposal of the setup, until it has decided whether to send the `off`. */
  setup: { readonly requestId: string; readonly atMs: MonotonicMs } | null;
}

export class FenceDrills {
  readonly #context: FenceDrillContext;
  readonly #logEnd: LogEnd;
  readonly #submittedAtMs = new Map<string, MonotonicMs>();
  #drill: FenceDrill | null = null;
  #work: Work | null = null;
  #ledAtMs: MonotonicMs | null = null;

  constructor(context: FenceDrillContext) {
    this.#context = context;
    this.#logEnd = new LogEnd(context);
  }

  /** The time for which a drill still explains the silence of a peer, or 0. */
  excusedMs(node: NodeName, nowMs: MonotonicMs): number {
    const { config, liveness } = this.#context;
    if (node === config.node || node !== this.#drill?.target) return 0;
    return liveness.drillTimer.leftMs(this.#drill, node, nowMs);
  }

  onFenceReply(reply: FenceReply): void {
    for (const requests of this.#work?.requests ?? []) requests.onReply(reply);
  }

  tick(time: Time): void {
    const { replica, observations, liveness, isDc } = this.#context;
    const { report, raft } = observations;
    const hasLeader = raft.leader !== null && report?.connectedQuorum === true;
    if (hasLeader || this.#ledAtMs === null) this.#ledAtMs = time.nowMs;
    if (hasLeader) this.#logEnd.forget();
    const isAlone = time.nowMs - this.#ledAtMs >= LEADERLESS_MS;
    // The DC may have acted on a setup that this node holds but does not know to be committed
    const state = isAlone ? this.#logEnd.state : replica;
    const drill = state.drills.current;
    this.#drill = drill;
    if (drill === null) return;
    const work = this.#workOn(drill, state, time);
    const elapsedMs = liveness.drillTimer.elapsedMs(drill, time.nowMs);
    if (report === null || !liveness.clock.isReportCurrent) return;
    const turn = { drill, work, report, time, elapsedMs, ...this.#situation(state, report) };
    if (isAlone) return this.#restoreAlone(turn);
    if (!hasLeader) return;
    this.#reportOutlets(turn);
    if (!isDc()) work.setup = null;
    else if (drill.phase === "checking") this.#check(turn);
    else this.#switchAndJudge(turn);
  }

  #workOn(drill: FenceDrill, state: Replica, { nowMs }: Time): Work {
    if (this.#work?.id === drill.id) return this.#work;
    const { config, out } = this.#context;
    const { id, target } = drill;
    const devices = drilledDevices(state, drill);
    const requestsFor = (use: string): DrillRequests =>
      new DrillRequests({ name: `drill.${use}.${id}.${config.session}.${nowMs}`, target, out });
    const requests = [requestsFor("reach"), requestsFor("cycle")] as const;
    const reach = new DeviceReach(target, devices ?? [], requests[0]);
    const cycle = new OutletCycle(devices ?? [], requests[1]);
    this.#submittedAtMs.clear();
    this.#work = { id, devices, sinceMs: nowMs, reach, cycle, requests, setup: null };
    return this.#work;
  }

  #situation(state: Replica, report: MembershipReport): Situation {
    const isMember = (node: NodeName): boolean => state.view.members.some((m) => m.node === node);
    const names = runningBoots(report).map(({ node }) => node);
    const authority = { term: this.#context.observations.raft.term, view: state.view.id };
    return { state, authority, reachable: names.filter(isMember) };
  }

  #check(turn: Turn): void {
    const { drill, work, state, report, time } = turn;
    if (work.setup !== null && time.nowMs - work.setup.atMs <= CUT_WITHIN_MS) return;
    const { id, target } = drill;
    if (work.devices === null) return this.#giveUp(turn, DEVICES_CHANGED);
    const obstacle = this.#obstacle(turn) ?? this.#leadershipObstacle(turn);
    if (obstacle !== null) {
      if (time.nowMs - work.sinceMs > OBSTACLE_MS_MAX) this.#giveUp(turn, obstacle);
      return;
    }
    const reach = work.reach.advance(turn);
    if (reach.kind === "unreached") this.#giveUp(turn, reach.why);
    if (reach.kind !== "reached") return;
    const holdMs = drillHoldMs(state, target, work.devices) + this.#context.config.deadTimeMs;
    const setup = { gateways: reach.gateways, boots: runningBoots(report), holdMs };
    const requestId = this.#submit({ kind: "switch", id, ...setup }, time);
    if (requestId !== null) work.setup = { requestId, atMs: time.nowMs };
  }

  /**
   * A DC that has not claimed the target's executor could promote nothing while the target boots.
   * So the target hands over its leadership, and its successor claims it before the cut.
   */
  #leadershipObstacle({ drill, reachable, time: { nowMs } }: Turn): string | null {
    const { config, store, out, hasClaimedAll } = this.#context;
    if (drill.target !== config.node)
      return hasClaimedAll() ? null : "not every node has accepted the DC";
    const others = reachable.slice(1).filter((node) => store.electorate.voters.includes(node));
    const to = others[Math.floor(nowMs / RESUBMIT_MS) % others.length];
    if (to !== undefined && this.#isDue("transfer", nowMs)) out.raft({ kind: "transfer", to });
    return "no other node has taken over as DC";
  }

  #switchAndJudge(turn: Turn): void {
    const { drill, work, state, report, time, elapsedMs } = turn;
    if (work.setup !== null && !this.#cutIfProposer(turn, work.setup)) return;
    if (drill.phase === "switching") this.#advanceCycle(turn);
    const { target } = drill;
    const old = drill.boots.find(({ node }) => node === target)!;
    const isTargetBack = state.nodes.get(target)?.bootId !== old.bootId;
    const hasOtherRebooted = runningBoots(report).some(
      ({ node, bootId }) => node !== target && !drill.boots.some((one) => one.bootId === bootId),
    );
    const verdict = judgeDrill({
      drill,
      down: downNodes(drill, report),
      isTargetBack: isTargetBack && !hasFenceIntent(state, old),
      outlets: work.cycle.facts(time.nowMs),
      elapsedMs,
      deadTimeMs: this.#context.config.deadTimeMs,
      pauseToleranceMs: hasOtherRebooted ? 0 : clusterValue(state.cib, "pause-tolerance"),
      plugs: work.devices === null ? drill.devices.join(" and ") : plugsText(target, work.devices),
    });
    if (verdict.kind === "rebooting") this.#submit({ kind: "rebooting", id: drill.id }, time);
    if (verdict.kind !== "end") return;
    const { outcome } = verdict;
    const detail = verdict.finding + verdict.urgent;
    const quarantine = plugsToQuarantine(turn, verdict);
    this.#submit(
      { kind: "end", id: drill.id, phase: drill.phase, outcome, detail, quarantine },
      time,
    );
  }

  /** Sends the `off` if this DC's setup was committed. Returns false if it ends the drill. */
  #cutIfProposer(turn: Turn, { requestId, atMs }: NonNullable<Work["setup"]>): boolean {
    const { work, drill, time } = turn;
    if (this.#context.replica.requests.get(requestId) === null) {
      // An entry that is not applied yet may be a fence intent from before the hold
      const { state } = this.#logEnd;
      const isChanged = drilledDevices(state, drill) === null;
      const change = isChanged ? DEVICES_CHANGED : this.#obstacle({ ...turn, state });
      const isLate = time.nowMs - atMs > CUT_WITHIN_MS;
      const obstacle = change ?? (isLate ? "the cluster responds too slowly" : null);
      if (obstacle !== null) {
        this.#giveUp(turn, obstacle);
        // The drill may end at any moment now, so the `off` must not follow if the obstacle goes
        work.setup = { requestId, atMs: Number.NEGATIVE_INFINITY };
        return false;
      }
      work.cycle.cut();
    }
    work.setup = null;
    return true;
  }

  /** A node that returns much later must not switch on a machine that is now meant to be off. */
  #restoreAlone(turn: Turn): void {
    const { drill, work, report, time, elapsedMs } = turn;
    const limitMs = drill.holdMs + drill.returnMs;
    const isSameBoot = !downNodes(drill, report).includes(report.node);
    const isRecent = isSameBoot || Math.abs(time.wallMs - drill.atMs) <= limitMs;
    work.setup = null;
    if (drill.phase === "switching" && isRecent && elapsedMs <= limitMs) this.#advanceCycle(turn);
  }

  #advanceCycle(turn: Turn): void {
    const { drill, work, report, reachable, time } = turn;
    if (work.devices === null || reachable.length === 0) return;
    work.cycle.advance({ ...turn, down: downNodes(drill, report), nowMs: time.nowMs });
  }

  #reportOutlets({ drill, work, time }: Turn): void {
    const { seenOff: devices } = work.cycle.facts(time.nowMs);
    if (drill.phase === "switching" && devices.some((id) => !drill.seenOff.includes(id)))
      this.#submit({ kind: "seenOff", id: drill.id, devices }, time);
  }

  #obstacle({ drill, state: replica, report }: Turn): string | null {
    const { store, isReadyPair } = this.#context;
    const { voters } = store.electorate;
    return drillObstacle(drill.target, { replica, report, voters, isReadyPair: isReadyPair() });
  }

  #giveUp({ drill: { id, phase, target }, time }: Turn, why: string): void {
    const detail = `${target} was not switched off: ${why}`;
    this.#submit({ kind: "end", id, phase, outcome: "failed", detail, quarantine: [] }, time);
  }

  /** Returns the request's id, or null if such a change was submitted a moment ago. */
  #submit(change: DrillChange, { nowMs, wallMs: atMs }: Time): string | null {
    const { config, submit } = this.#context;
    if (!this.#isDue(change.kind, nowMs)) return null;
    const requestId = `drill/${config.session}/${change.kind}/${Math.round(nowMs)}`;
    submit({ kind: "drill", atMs, requestId, by: "the cluster", change });
    return requestId;
  }

  /** Limits how often an action is repeated while its effect is awaited. */
  #isDue(action: string, nowMs: MonotonicMs): boolean {
    if (nowMs - (this.#submittedAtMs.get(action) ?? -Infinity) < RESUBMIT_MS) return false;
    this.#submittedAtMs.set(action, nowMs);
    return true;
  }
}

interface Turn extends Situation {
  readonly drill: FenceDrill;
  readonly work: Work;
  readonly report: MembershipReport;
  readonly time: Time;
  readonly elapsedMs: number;
}

function downNodes(drill: FenceDrill, report: MembershipReport): readonly NodeName[] {
  const running = new Map(runningBoots(report).map(({ node, bootId }) => [node, bootId]));
  return drill.boots.flatMap(({ node, bootId }) => (running.get(node) === bootId ? [] : node));
}

/** The drill has tried only one end of a swap, so all plugs of both nodes are suspect. */
function plugsToQuarantine(
  { drill, work, state }: Turn,
  { outcome, finding, urgent, victims }: Extract<DrillVerdict, { kind: "end" }>,
): readonly QuarantinedPlug[] {
  // The problem `miswired` quotes the cause, and may be the only alert. It outlasts the outage
  const unrestored = "The drill could not confirm that it restored the power: check the outlet";
  const cause = urgent === "" ? finding : `${finding}. ${unrestored}`;
  const all = allFenceDevices(state.cib.root).filter(hasPowerPlug);
  const plugsOf = (node: NodeName, devices: readonly FenceDevice[]): QuarantinedPlug[] =>
    devices
      .filter((device) => mayFence(device, node))
      .map((device) => ({ node, device: device.id, plug: plugIdentity(device, node), cause }));
  if (outcome === "no-effect") {
    // With several supplies, a swap stops no machine, so its other end could be at any node
    const others = drill.devices.length > 1 ? [...state.nodes.keys()] : [];
    const shared = others.flatMap((node) => plugsOf(node, redundantSupplies(state, node)));
    return [
      ...shared.filter(({ node }) => node !== drill.target),
      ...plugsOf(drill.target, work.devices ?? all),
    ];
  }
  if (outcome !== "wrong-machine") return [];
  return [drill.target, ...victims].flatMap((node) => plugsOf(node, all));
}

function redundantSupplies(replica: Replica, node: NodeName): readonly FenceDevice[] {
  return drillLevels(replica, node).flatMap((devices) => (devices.length > 1 ? devices : []));
}
