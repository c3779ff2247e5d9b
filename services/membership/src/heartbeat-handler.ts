/**
 * Connects the MembershipLoop of @quorate/membership to real links and gRPC, and signs and verifies
 * heartbeats with the cluster key.
 */
import type { KnownRoster, NodeName } from "@quorate/core";
import {
  type Beat,
  type LinkName,
  type Membership,
  type MembershipEffect,
  MembershipLoop,
  type MembershipReport,
  type NearMissDetector,
} from "@quorate/membership";
import {
  type Clock,
  type FileWatch,
  type LivenessSignals,
  type Logger,
  type QuorateConfig,
  isMachineStopping,
  runIntervalsEarly,
  systemTimers,
  watchRoster,
} from "@quorate/runtime";
import { HeartbeatReader } from "@quorate/wire";
import { DropLog } from "./dropped-packet-log.ts";
import type { HeartbeatKeys } from "./heartbeat-keys.ts";
import { KernelLogReceiver } from "./kernel-log-receiver.ts";
import type { BeatLink } from "./links.ts";
import { type MembershipRpc, createMembershipRpc } from "./membership-rpc.ts";
import { openPacket, sealBeat } from "./packet.ts";
import { ReportLog } from "./log-membership-changes.ts";

export interface HeartbeatHandlerOptions {
  readonly core: Membership;
  readonly nearMisses: NearMissDetector;
  readonly keys: HeartbeatKeys;
  readonly clusterId: string;
  readonly paths: QuorateConfig["paths"];
  /** The member list at startup, if there is one. */
  readonly known: KnownRoster | null;
  readonly log: Logger;
  readonly clock: Clock;
  /** The shared records, or null if all liveness signals are messages. */
  readonly signals: LivenessSignals | null;
}

interface SealedBeat {
  readonly packets: readonly Uint8Array[];
  /** The broadcast links on which the heartbeat was already sent. */
  readonly sent: Set<BeatLink>;
}

export class HeartbeatHandler {
  readonly #options: HeartbeatHandlerOptions;
  readonly #roster: FileWatch<KnownRoster | null>;
  readonly #loop: MembershipLoop;
  readonly #links = new Map<LinkName, BeatLink>();
  readonly #reader = new HeartbeatReader();
  readonly #kernelLog = new KernelLogReceiver((from, line) => this.#loop.onKernelLine(from, line));
  readonly #drops: DropLog;
  readonly #reports: ReportLog;
  /** Caches signed packets, so that a heartbeat is signed once for all peers. */
  readonly #sealed = new WeakMap<Beat, SealedBeat>();
  #hasWarned = false;
  readonly rpc: MembershipRpc;

  constructor(options: HeartbeatHandlerOptions) {
    const { core, known, log, clock } = options;
    this.#options = options;
    this.#roster = watchRoster(options.paths);
    this.#drops = new DropLog(log);
    this.#reports = new ReportLog(log);
    const ports = {
      timers: systemTimers(clock),
      log,
      sendBeat: (effect: SendBeat) => this.#send(effect),
      report: (report: MembershipReport) => this.#publish(report),
      readRoster: (onRead: (roster: KnownRoster | null) => void) => void this.#read().then(onRead),
      onTick: () => this.#onTick(),
      pollSignal: (part: "policyEngine" | "executor") => this.rpc.pollSignal(part),
    };
    const loop = new MembershipLoop(core, ports, known);
    this.#loop = loop;
    this.rpc = createMembershipRpc({
      present: () => {
        const report = loop.report();
        return report === null ? null : this.#complete(report);
      },
      progress: (part, diskWaitMs, isIdle) => loop.progress(part, diskWaitMs, isIdle),
      partEnded: (part) => loop.partEnded(part),
      signals: options.signals,
      seed: (members) => loop.seed(members),
      leave: async () => {
        loop.leave();
        await this.#flush();
      },
      log,
    });
  }

  start(): void {
    this.#loop.start();
  }

  stop(): void {
    this.#loop.stop();
    this.#roster.close();
  }

  addLink(link: BeatLink): void {
    this.#links.set(link.name, link);
  }

  useLinks(names: readonly LinkName[]): void {
    for (const known of this.#links.keys()) if (!names.includes(known)) this.#links.delete(known);
    this.#options.log.info({ links: names }, "heartbeat links changed");
    this.#loop.useLinks(names);
  }

  onPacket(packet: Uint8Array, link: LinkName, source?: NodeName): void {
    const { keys, clusterId, nearMisses, clock, core } = this.#options;
    const opened = openPacket(packet, keys.ring, this.#reader);
    if (!opened.ok) {
      if (source !== undefined && this.#receiveKernelLog(packet, link, source)) return;
      const isOtherKeyCopy = opened.why === "signature" && keys.isOtherKeyCopy(packet);
      return isOtherKeyCopy ? undefined : this.#drops.count(link, opened.why);
    }
    const { beat, isCurrent } = opened;
    if (beat.clusterId !== clusterId) return this.#drops.count(link, "cluster");
    if (beat.link !== link) return this.#drops.count(link, "link");
    if (isCurrent) keys.noteCurrentKey(beat.from);
    nearMisses.onBeat(beat, clock.nowMs(), core.expectsAllFromMs);
    this.#loop.onBeat(link, beat);
    // A ring heartbeat can postpone the next tick, which must not look like a hang
    if (core.isIdle) this.rpc.signal();
  }

  /**
   * Prepares for a restart of the membership service. During the restart the policy-engine sends
   * proxy heartbeats. Peers are also asked to tolerate missing heartbeats, in case the
   * policy-engine restarts too. Peers are not asked if the machine is shutting down, so that
   * failover starts at once.
   */
  async pause(): Promise<void> {
    this.rpc.end();
    if (await isMachineStopping()) return;
    this.#loop.pause();
    await this.#flush();
  }

  /**
   * Periodic work that runs on the same tick as heartbeats. Liveness signals are sent from here, so
   * that they stop whenever heartbeats stop.
   */
  #onTick(): void {
    const { clock, nearMisses, keys, core } = this.#options;
    if (core.isIdle) runIntervalsEarly();
    nearMisses.onTick(clock.nowMs());
    this.#drops.flush(clock.nowMs());
    // A key rotation needs current heartbeats from every member
    if (keys.ring.ring.former !== null) this.#loop.wake();
    this.rpc.signal();
  }

  #receiveKernelLog(packet: Uint8Array, link: LinkName, from: NodeName): boolean {
    const reply = (receipt: Uint8Array): void => this.#links.get(link)?.send(receipt, from);
    return this.#kernelLog.receive({ packet, from, reply }, this.#options.clock.nowMs());
  }

  async #flush(): Promise<void> {
    await Promise.all([...this.#links.values()].map((link) => link.flush()));
  }

  #send({ link: name, beat, to }: SendBeat): void {
    const link = this.#links.get(name);
    if (link === undefined) return;
    let sealed = this.#sealed.get(beat);
    if (sealed === undefined) {
      const { keys, nearMisses } = this.#options;
      const delay = nearMisses.recentDelay;
      const packets = sealBeat(delay === null ? beat : { ...beat, delay }, keys.ring);
      sealed = { packets, sent: new Set() };
      this.#sealed.set(beat, sealed);
    }
    if (link.shared && sealed.sent.has(link)) return;
    sealed.sent.add(link);
    for (const packet of sealed.packets) link.send(packet, to);
  }

  #publish(report: MembershipReport): void {
    this.#reports.note(report);
    this.rpc.publish(this.#complete(report));
  }

  /**
   * Adds data that the failure detector does not track: the cluster key's status, recent
   * heartbeat gaps and delays, and receipts for the test of crash reports.
   */
  #complete(report: MembershipReport): MembershipReport {
    const { keys, nearMisses, clock } = this.#options;
    const nowMs = clock.nowMs();
    const recent = {
      nearMisses: nearMisses.list(nowMs),
      testReceipts: this.#kernelLog.receipts(nowMs),
    };
    return { ...report, key: keys.report(report), ...recent };
  }

  async #read(): Promise<KnownRoster | null> {
    const { log } = this.#options;
    try {
      return await this.#roster.poll();
    } catch (error) {
      if (!this.#hasWarned) log.warn({ error }, "cannot read the member list; retrying");
      this.#hasWarned = true;
      return null;
    }
  }
}

type SendBeat = Extract<MembershipEffect, { readonly kind: "sendBeat" }>;
