/**
 * Keeps this node's netconsole pointed at its peers, and tests that they receive its kernel log.
 * The kernel forgets its targets at a reboot, and disables one whose interface changes.
 * Source: docs/adr/0037-crash-reports.md.
 */
import { clusterValue } from "@quorate/cib";
import {
  type BootId,
  CRASH_REPORTS_ATTRIBUTE,
  type CrashReportStatus,
  type MonotonicMs,
  type NodeName,
  type Result,
} from "@quorate/core";
import { type Finding, finding } from "@quorate/health";
import { type PeerReport, testLine } from "@quorate/membership";
import { usesCrashReports } from "../node-state/crash-reports-enabled.ts";
import type { AttributeWriter } from "./attribute-writer.ts";
import type { TaskContext } from "./task-context.ts";

/** The two ends of a heartbeat link. */
export interface CrashReportPath {
  readonly localAddress: string;
  readonly peerAddress: string;
  readonly port: number;
}

export interface CrashReportTarget {
  readonly node: NodeName;
  /** In order of preference. Null leaves the target as it is, because the peer is unreachable. */
  readonly paths: readonly CrashReportPath[] | null;
  /** True if the administrator accepts that containers cannot attach to a bridge on the path. */
  readonly mayUseBridge: boolean;
}

/** For each reachable peer: whether its target was changed, or why it cannot be set. */
export type TargetResults = ReadonlyMap<NodeName, Result<"changed" | "same", string>>;

export interface CrashReportPorts {
  /** Returns null if either node is not on this UDP link. */
  pathTo(peer: NodeName, link: string): CrashReportPath | null;
  /** Removes all other targets of this node. Fails as a whole if netconsole is unusable. */
  setTargets(
    targets: readonly CrashReportTarget[],
    onDone: (results: Result<TargetResults, string>) => void,
  ): void;
  removeTargets(onDone: (error: string | null) => void): void;
  writeKernelLog(line: string, onDone: (error: string | null) => void): void;
  /** Returns 16 random hexadecimal digits. */
  newToken(): string;
}

const REFRESH_MS = 300_000;
/** Tests are rare, because their line also appears on the machine's console. */
const TEST_INTERVAL_MS = 3_600_000;
const RECEIPT_TIMEOUT_MS = 3_000;
/** The pauses after consecutive failures. The last value repeats. */
const RETRY_PAUSES_MS: readonly number[] = [1_000, 1_000, 60_000, 120_000, REFRESH_MS];
/** A datagram may be lost, and a new peer's hardware address may not be known yet. */
const FAILURES_MIN = 3;

interface Test {
  readonly token: string;
  readonly untilMs: MonotonicMs;
  readonly awaited: Map<NodeName, BootId | null>;
  /** Why other peers are not even tested. */
  readonly errors: readonly string[];
}

export class CrashReportSender {
  readonly #context: TaskContext;
  readonly #attributes: AttributeWriter;
  readonly #ports: CrashReportPorts;
  readonly #confirmed = new Map<NodeName, { bootId: BootId | null; atMs: MonotonicMs }>();
  /** Identifies the peers and paths for which the targets were last set. */
  #key: string | null = null;
  #dueMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  #isBusy = false;
  #test: Test | null = null;
  #failures = 0;
  /** Undefined until the first result, so that a restart leaves the previous one in place. */
  #status: CrashReportStatus | null | undefined;

  constructor(context: TaskContext, attributes: AttributeWriter, ports: CrashReportPorts) {
    this.#context = context;
    this.#attributes = attributes;
    this.#ports = ports;
  }

  get findings(): readonly Finding[] {
    const { node } = this.#context;
    const problem = this.#status?.problem ?? null;
    return problem === null ? [] : [finding("crash-reports", { node, cause: problem })];
  }

  tick(): void {
    const { engine, node, timers } = this.#context;
    const { replica, report } = engine;
    // Before that, the replica may not have the current configuration
    const { condition, bootId } = replica.nodes.get(node) ?? {};
    if (this.#isBusy || condition !== "member" || bootId !== report?.bootId) return;
    if (this.#test !== null) this.#awaitReceipts(this.#test);
    else if (!usesCrashReports(replica)) this.#disable();
    else this.#refreshIfDue(report!.peers, timers.nowMs());
    if (this.#status === undefined) return;
    const value = this.#status === null ? null : JSON.stringify(this.#status);
    this.#attributes.set({ node, name: CRASH_REPORTS_ATTRIBUTE, value, dampenMs: 0 });
  }

  #disable(): void {
    if (this.#status === null) return;
    this.#status = null;
    this.#key = null;
    this.#failures = 0;
    this.#confirmed.clear();
    this.#isBusy = true;
    this.#ports.removeTargets((error) => {
      this.#isBusy = false;
      if (error !== null) this.#context.log.warn({ why: error }, "cannot stop the crash reports");
    });
  }

  #refreshIfDue(peers: readonly PeerReport[], nowMs: MonotonicMs): void {
    const targets = peers.map((peer) => this.#targetOf(peer));
    const key = JSON.stringify([targets, peers.map(({ bootId }) => bootId)]);
    if (key === this.#key && nowMs < this.#dueMs) return;
    if (this.#status === null) this.#status = undefined;
    this.#key = key;
    this.#isBusy = true;
    this.#ports.setTargets(targets, (results) => {
      this.#isBusy = false;
      if (results.ok) this.#beginTest(peers, results.value);
      else this.#failAtOnce(results.error);
    });
  }

  #targetOf({ node, mutual, links }: PeerReport): CrashReportTarget {
    const mayUseBridge = clusterValue(this.#context.engine.replica.cib, "crash-reports-on-bridge");
    if (!mutual) return { node, paths: null, mayUseBridge };
    const working = links.filter(({ up }) => up);
    const paths = working.flatMap(({ link }) => this.#ports.pathTo(node, link) ?? []);
    return { node, paths, mayUseBridge };
  }

  #beginTest(peers: readonly PeerReport[], results: TargetResults): void {
    const nowMs = this.#context.timers.nowMs();
    for (const [node, { bootId, atMs }] of this.#confirmed) {
      const result = results.get(node);
      const isSame = result === undefined || (result.ok && result.value === "same");
      const isSameBoot = peers.some((peer) => peer.node === node && peer.bootId === bootId);
      if (!isSame || !isSameBoot || nowMs - atMs >= TEST_INTERVAL_MS) this.#confirmed.delete(node);
    }
    const errors = [...results].flatMap(([node, one]) => (one.ok ? [] : `${node}: ${one.error}`));
    const awaited = peers
      .filter(({ node }) => results.get(node)?.ok === true && !this.#confirmed.has(node))
      .map(({ node, bootId }) => [node, bootId] as const);
    if (awaited.length === 0) return this.#conclude(errors);
    const token = this.#ports.newToken();
    this.#isBusy = true;
    this.#ports.writeKernelLog(testLine(token), (error) => {
      this.#isBusy = false;
      if (error !== null) return this.#failAtOnce(error);
      const untilMs = this.#context.timers.nowMs() + RECEIPT_TIMEOUT_MS;
      this.#test = { token, untilMs, awaited: new Map(awaited), errors };
    });
  }

  #awaitReceipts({ token, untilMs, awaited, errors }: Test): void {
    const { engine, timers } = this.#context;
    const atMs = timers.nowMs();
    for (const receipt of engine.report?.testReceipts ?? []) {
      const bootId = awaited.get(receipt.node);
      if (receipt.token !== token || bootId === undefined) continue;
      this.#confirmed.set(receipt.node, { bootId, atMs });
      awaited.delete(receipt.node);
    }
    if (awaited.size > 0 && atMs < untilMs) return;
    this.#test = null;
    const lost =
      `netconsole's test line did not reach ${[...awaited.keys()].join(", ")}. ` +
      "Check `dmesg | grep netconsole`, and that netconsole's parameter oops_only is off";
    this.#conclude(awaited.size === 0 ? errors : [...errors, lost]);
  }

  #failAtOnce(error: string): void {
    this.#confirmed.clear();
    this.#failures = Math.max(this.#failures, FAILURES_MIN - 1);
    this.#conclude([error]);
  }

  #conclude([problem = null]: readonly (string | null)[]): void {
    this.#failures = problem === null ? 0 : this.#failures + 1;
    const retryMs = RETRY_PAUSES_MS[Math.min(this.#failures, RETRY_PAUSES_MS.length) - 1];
    this.#dueMs = this.#context.timers.nowMs() + (retryMs ?? REFRESH_MS);
    if (problem === null || this.#failures >= FAILURES_MIN)
      this.#status = { reaches: [...this.#confirmed.keys()].toSorted(), problem };
  }
}
