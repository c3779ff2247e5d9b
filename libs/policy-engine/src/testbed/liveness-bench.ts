/** Node n1 of three members, with its liveness records. The tests supply reports and time. */
import { type Cib, parseCib } from "@quorate/cib";
import { EXPECTED_PAUSE_ATTRIBUTE, FEATURE_LEVEL, expectedPauseText } from "@quorate/core";
import type { MembershipReport, PeerReport } from "@quorate/membership";
import { type Replica, applyCommand, createReplica } from "@quorate/replica";
import { Liveness } from "../liveness/liveness.ts";

export const RULES = {
  commandDeadTimeMs: 5_000,
  admitProgressMs: 2_000,
  initialDeadTimeMs: 60_000,
  deadTimeMs: 600,
  beatIntervalMs: 100,
} as const;

export const SILENT: Partial<PeerReport> = {
  state: "suspected",
  mutual: false,
  majoritySuspects: true,
  suspectedBy: ["n1", "n2"],
};

const NODES = ["n1", "n2", "n3"];
const TICK_MS = 50;

export function cibWith(options: Readonly<Record<string, string>>): Cib {
  const pairs = Object.entries(options).map(
    ([name, value]) => `<nvpair id="${name}" name="${name}" value="${value}"/>`,
  );
  const parsed = parseCib(
    `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config><cluster_property_set id="o">${pairs.join("")}</cluster_property_set></crm_config><nodes/><resources/><constraints/></configuration><status/></cib>`,
  );
  if (!parsed.ok) throw new Error("the test CIB is invalid");
  return parsed.value.cib;
}

export class LivenessBench {
  readonly replica: Replica;
  readonly liveness: Liveness;
  report!: MembershipReport;
  /** False while membership is down. */
  isReporting = true;
  hasSentSinceReport = false;
  nowMs = 0;

  constructor(options: Readonly<Record<string, string>> = {}) {
    const replica = createReplica(NODES, cibWith(options));
    replica.featureLevel = FEATURE_LEVEL;
    const members = NODES.map((node) => ({ node, bootId: `boot-${node}` }));
    applyCommand(replica, 1, { kind: "view", atMs: 1, dc: "n1", members, gone: [] });
    this.replica = replica;
    const stores = { hasSentSince: (): boolean => this.hasSentSinceReport };
    this.liveness = new Liveness({ node: "n1", replica, rules: RULES, stores });
    this.liveness.advance(0, false);
    this.see({});
  }

  /** Reports these differences from a healthy n3, from now on. */
  see(n3: Partial<PeerReport>, { hasQuorum = true, n2 = {} } = {}): void {
    const peers = [
      { ...healthy("n2"), ...n2 },
      { ...healthy("n3"), ...n3 },
    ];
    const self = { node: "n1", bootId: "boot-n1", session: "m1", sequence: 1 };
    this.report = { ...self, connectedQuorum: hasQuorum, peers };
    this.liveness.onReport(this.report);
  }

  run(durationMs: number): void {
    for (const endMs = this.nowMs + durationMs; this.nowMs < endMs;) this.jump(TICK_MS);
  }

  /** Lets time pass in one step, as if this process had been paused. */
  jump(durationMs: number): void {
    this.nowMs += durationMs;
    this.liveness.advance(this.nowMs, false);
    if (this.isReporting) this.liveness.onReport(this.report);
  }

  /** Announces a pause, or cancels the announcement. */
  announce(node: string, durationMs: number | null): void {
    const { replica, nowMs } = this;
    const value = durationMs === null ? null : expectedPauseText(durationMs, `id${nowMs}`);
    const change = {
      node,
      name: EXPECTED_PAUSE_ATTRIBUTE,
      value,
      requestId: `r${replica.applied}`,
    };
    applyCommand(replica, replica.applied + 1, { kind: "attribute", atMs: 1, ...change });
    this.liveness.expectedPauses.refresh(nowMs);
  }
}

function healthy(node: string): PeerReport {
  return {
    node,
    state: "alive",
    bootId: `boot-${node}`,
    session: `m-${node}`,
    suspectedBy: [],
    heardBy: [],
    majoritySuspects: false,
    mutual: true,
    progress: { policyEngineAgeMs: 10, executorAgeMs: 10 },
    links: [{ link: "nats", silentMs: 612.4, up: true }],
  };
}
