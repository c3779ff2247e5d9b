import { parseCib } from "@quorate/cib";
import type { MembershipReport, PeerReport } from "@quorate/membership";
import { describe, expect, test } from "vitest";
import { applyCommand, createReplica } from "@quorate/replica";
import { PauseAllowances } from "./pause-allowances.ts";
import { EXPECTED_PAUSE_ATTRIBUTE, expectedPauseText } from "../state-queries/expected-pause.ts";

const NODES = ["n1", "n2", "n3"];
const SILENT = { state: "suspected", mutual: false, majoritySuspects: true } as const;

/** Node n1 of three, all members. */
function bench(tolerance: string | null, { isFencing = true, featureLevel = 5 } = {}) {
  const pair =
    tolerance === null ? "" : `<nvpair id="t" name="pause-tolerance" value="${tolerance}"/>`;
  const parsed = parseCib(
    `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config><cluster_property_set id="o"><nvpair id="s" name="stonith-enabled" value="${isFencing}"/>${pair}</cluster_property_set></crm_config><nodes/><resources/><constraints/></configuration><status/></cib>`,
  );
  if (!parsed.ok) throw new Error("the document is invalid");
  const replica = createReplica(NODES, parsed.value.cib);
  replica.featureLevel = featureLevel;
  const members = NODES.map((node) => ({ node, bootId: `boot-${node}` }));
  applyCommand(replica, 1, { kind: "view", atMs: 1, dc: "n1", members, gone: [] });
  const rules = { commandDeadTimeMs: 5_000, initialDeadTimeMs: 60_000 };
  const allowances = new PauseAllowances({ node: "n1", replica, rules });
  let nowMs = 0;
  const report = (connectedQuorum: boolean, n3: Partial<PeerReport> = {}): void => {
    const healthy = { state: "alive", mutual: true, majoritySuspects: false, progress: null };
    const suspectedBy = n3.majoritySuspects === true ? ["n1", "n2"] : [];
    const peers = [
      { node: "n2", bootId: "boot-n2", suspectedBy: [], ...healthy },
      { node: "n3", bootId: "boot-n3", suspectedBy, ...healthy, ...n3 },
    ];
    allowances.onReport({ connectedQuorum, peers } as unknown as MembershipReport);
  };
  allowances.advance(nowMs);
  report(true);
  return {
    allowances,
    replica,
    report,
    run: (durationMs: number): void => {
      for (const endMs = nowMs + durationMs; nowMs < endMs;) allowances.advance((nowMs += 50));
    },
    pause: (durationMs: number): void => {
      allowances.advance((nowMs += durationMs));
    },
    announce: (node: string, durationMs: number | null): void => {
      const value = durationMs === null ? null : expectedPauseText(durationMs, `id${nowMs}`);
      const change = {
        node,
        name: EXPECTED_PAUSE_ATTRIBUTE,
        value,
        requestId: `r${replica.applied}`,
      };
      applyCommand(replica, replica.applied + 1, { kind: "attribute", atMs: 1, ...change });
      allowances.expectedPauses.refresh(nowMs);
    },
    leftMs: (): number => allowances.suspect("n3")?.leftMs ?? 0,
  };
}

describe("a silent node", () => {
  test("is not waited for without the property", () => {
    const { report, leftMs } = bench(null);
    report(true, SILENT);
    expect(leftMs()).toBe(0);
  });

  test("is waited for until it has been silent for the tolerance and two heartbeats", () => {
    const { report, run, leftMs } = bench("10s");
    report(true, SILENT);
    expect(leftMs()).toBe(9_600);
    run(9_550);
    report(true, SILENT);
    expect(leftMs()).toBe(50);
    run(50);
    expect(leftMs()).toBe(0);
  });

  test("gets the whole tolerance again after it has responded", () => {
    const { report, run, leftMs } = bench("10s");
    report(true, SILENT);
    run(8_000);
    report(true);
    report(true, SILENT);
    expect(leftMs()).toBe(9_600);
  });

  test("is not charged for the time in which this node was paused", () => {
    const { report, pause, leftMs } = bench("10s");
    report(true, SILENT);
    pause(30_000);
    expect(leftMs()).toBe(9_100);
  });

  test("is no longer waited for once it is known to be off", () => {
    const { allowances, report, leftMs } = bench("10s");
    report(true, SILENT);
    allowances.endWait("n3", "powered off");
    expect([leftMs(), allowances.endedBy("n3")]).toEqual([0, "powered off"]);
    report(true);
    report(true, SILENT);
    expect([leftMs(), allowances.endedBy("n3")]).toEqual([9_600, null]);
  });
});

describe("after quorum has returned", () => {
  function afterOutage() {
    const made = bench(null);
    made.report(false, { ...SILENT, majoritySuspects: false });
    made.run(30_000);
    made.report(true, SILENT);
    return made;
  }

  test("a node that is not back yet gets the allowance of a cold start", () => {
    const { run, leftMs } = afterOutage();
    expect(leftMs()).toBe(60_000);
    run(60_000);
    expect(leftMs()).toBe(0);
  });

  test("the allowance holds while any voter still suspects the node", () => {
    const { report, leftMs } = afterOutage();
    report(true, { suspectedBy: ["n2"] });
    report(true, SILENT);
    expect(leftMs()).toBe(60_000);
  });

  test("further outages suspend the allowance and do not renew it", () => {
    const { report, run, leftMs } = afterOutage();
    run(20_000);
    report(false, { ...SILENT, majoritySuspects: false });
    run(30_000);
    report(true, SILENT);
    expect(leftMs()).toBe(40_000);
  });

  test("the allowance remains if a longer tolerance is removed meanwhile", () => {
    const { replica, report, run, leftMs } = bench("90s");
    report(false, { ...SILENT, majoritySuspects: false });
    report(true, { mutual: false, suspectedBy: ["n1"] });
    run(1_000);
    replica.cib = bench(null).replica.cib;
    report(true, SILENT);
    expect(leftMs()).toBe(59_000);
  });

  test("a node that has returned once loses the extra allowance", () => {
    const { report, leftMs } = afterOutage();
    report(true);
    report(true, SILENT);
    expect(leftMs()).toBe(0);
  });

  test("an executor is waited for until its first answer", () => {
    const { allowances } = afterOutage();
    expect(allowances.toleratesExecutor("n3", 20_000)).toBe(true);
    allowances.onExecutorReply("n3");
    expect(allowances.toleratesExecutor("n3", 20_000)).toBe(false);
  });
});

describe("an executor that does not answer", () => {
  const STALLED = { progress: { policyEngineAgeMs: 0, executorAgeMs: 0, diskWaitMs: 2_000 } };

  test("is tolerated for the tolerance", () => {
    const { allowances } = bench("10s");
    expect([9_000, 11_000].map((ms) => allowances.toleratesExecutor("n3", ms))).toEqual([
      true,
      false,
    ]);
  });

  test("gets two minutes while it waits for its disk, and time to answer afterwards", () => {
    const { allowances, report, run } = bench(null);
    report(true, STALLED);
    expect([119_000, 121_000].map((ms) => allowances.toleratesExecutor("n3", ms))).toEqual([
      true,
      false,
    ]);
    report(true);
    run(5_000);
    expect(allowances.toleratesExecutor("n3", 60_000)).toBe(true);
    run(50);
    expect(allowances.toleratesExecutor("n3", 60_000)).toBe(false);
  });
});

test.each([
  { tolerance: null, waitMs: 0 },
  { tolerance: "10s", waitMs: 9_600 },
])(
  "without quorum a node waits as long as its peers wait for it: $tolerance",
  ({ tolerance, waitMs }) => {
    const { allowances, report } = bench(tolerance);
    report(false);
    expect(allowances.quorumWaitLeftMs).toBe(waitMs);
  },
);

describe("an announced pause", () => {
  test("extends the wait for that node until it expires", () => {
    const { allowances, announce, report, run, leftMs } = bench(null);
    announce("n3", 120_000);
    run(20_000);
    report(true, SILENT);
    expect([leftMs(), allowances.allowsPauses]).toEqual([100_000, true]);
    run(100_000);
    expect(leftMs()).toBe(0);
    expect(allowances.expectedPauses.expired(120_000)).toMatchObject([{ node: "n3" }]);
  });

  test("does nothing for another node, or once it is cancelled", () => {
    const { announce, report, leftMs } = bench(null);
    announce("n2", 120_000);
    announce("n3", 120_000);
    announce("n3", null);
    report(true, SILENT);
    expect(leftMs()).toBe(0);
  });

  test("is shortened only by cancelling it first", () => {
    const { announce, report, run, leftMs } = bench(null);
    announce("n3", 120_000);
    run(20_000);
    report(true, SILENT);
    announce("n3", 5_000);
    expect(leftMs()).toBe(100_000);
    announce("n3", null);
    announce("n3", 5_000);
    expect(leftMs()).toBe(5_000);
  });

  test("lets the node itself wait for quorum", () => {
    const { allowances, announce, report } = bench(null);
    announce("n1", 120_000);
    report(false);
    expect(allowances.quorumWaitLeftMs).toBe(120_000);
  });
});

describe("without fencing a node does not wait for quorum longer than the majority may", () => {
  test("not at all while a release before 0.4.0 may be the DC", () => {
    const { allowances, report } = bench("30s", { isFencing: false, featureLevel: 4 });
    report(false);
    expect(allowances.quorumWaitLeftMs).toBe(0);
  });

  test("only briefly for an announced pause", () => {
    const { allowances, announce, report } = bench(null, { isFencing: false });
    announce("n1", 120_000);
    report(false);
    expect(allowances.quorumWaitLeftMs).toBe(1_400);
  });
});
