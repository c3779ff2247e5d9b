/** Runs the membership loop on the simulated network. */
import type { NodeName } from "@quorate/core";
import {
  type MembershipEffect,
  MembershipLoop,
  type MembershipReport,
  createMembership,
} from "@quorate/membership";
import { IsolatedAccuser } from "../checks/isolated-node-suspicions.ts";
import type { Machine } from "../machine.ts";
import type { Environment } from "../environment.ts";
import type { LivenessRecords } from "./liveness-records.ts";
import type { Process } from "./process.ts";

export const BEAT_MS = 100;
export const DEAD_MS = 600;
/**
 * The tick interval is longer than in production, because ticks dominate the CPU cost of a
 * simulation run.
 */
const TICK_MS = 50;

export interface MembershipParts {
  readonly node: Machine;
  readonly world: Environment;
  readonly process: Process;
  readonly session: string;
  readonly records: LivenessRecords;
  /** Passes a report to the node's other services. */
  readonly onReport: (report: MembershipReport) => void;
}

type SendBeat = Extract<MembershipEffect, { readonly kind: "sendBeat" }>;

export function startMembership({
  node,
  world,
  process,
  session,
  records,
  onReport,
}: MembershipParts): MembershipLoop {
  const { name, bootId, disk, listed } = node;
  const { roster: known } = disk.log;
  const names = known?.names ?? null;
  const voters = world.mutated("voters-from-list") ? listed : (names ?? listed);
  const config = { node: name, voters, learners: known?.learners ?? [], founded: names !== null };
  const times = { beatIntervalMs: BEAT_MS, deadTimeMs: DEAD_MS, tickMs: TICK_MS };
  const self = { bootId, session, machine: node.identity };
  const links = [...world.network.linkNames, "nats"];
  const core = createMembership(
    { ...config, ...times, clusterId: "sim", links, spareLinks: ["nats"] },
    self,
    node.clock.nowMs,
  );
  const isReached = ({ link, to }: SendBeat): boolean => link === "nats" || listed.includes(to);
  const accuser = new IsolatedAccuser(world.network);
  const loop = new MembershipLoop(
    core,
    {
      timers: process.timers(() => node.time(), world.prng),
      log: node.log,
      sendBeat(effect) {
        if (!process.isAlive || !isReached(effect)) return;
        world.checker.accused(name, effect.beat.suspects);
        accuser.sent(effect.beat, world.queue.nowMs);
        world.sendBeat(name, effect, "membership");
      },
      report: (report) => {
        if (process.isAlive) onReport(report);
      },
      onTick: () => void records.write("membership"),
      pollSignal: (part) => records.poll(part),
      readRoster: (onRead) => onRead(world.mutated("roster-not-read") ? known : disk.log.roster),
    },
    known,
  );
  loop.start();
  return loop;
}

/** Deliberate bug: treats a peer that one node suspects as if a majority suspected that peer. */
export function minorityReport(report: MembershipReport): MembershipReport {
  const peers = report.peers.map((peer) =>
    peer.state === "suspected" ? { ...peer, majoritySuspects: true } : peer,
  );
  return { ...report, connectedQuorum: true, peers };
}

/**
 * Deliberate bug: hides the heartbeats of nodes that are still running although they were recorded
 * as fenced.
 */
export function withoutFenced(
  report: MembershipReport,
  fenced: ReadonlySet<string>,
): MembershipReport {
  const isHeard = ({ node, bootId }: { node: NodeName; bootId: string | null }): boolean =>
    !fenced.has(`${bootId} ${node}`);
  return { ...report, peers: report.peers.filter(isHeard) };
}
