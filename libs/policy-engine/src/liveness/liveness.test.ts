import { describe, expect, test } from "vitest";
import { QuorumLoss } from "./quorum-loss.ts";
import { LivenessBench, SILENT, cibWith } from "../testbed/liveness-bench.ts";

const UNHEARD = { ...SILENT, majoritySuspects: false, suspectedBy: ["n1"] };
const STALLED = { progress: { policyEngineAgeMs: 0, executorAgeMs: 0, diskWaitMs: 2_000 } };
const STARTING = { progress: { policyEngineAgeMs: 0, executorAgeMs: null } };

function bench(tolerance, options = {}) {
  const made = new LivenessBench({
    ...options,
    ...(tolerance === null ? {} : { "pause-tolerance": tolerance }),
  });
  const { liveness } = made;
  return Object.assign(made, {
    ask: () => liveness.onRequest("n3", 5_000),
    leftMs: () => liveness.of("n3")?.leftMs ?? null,
    /** The time left and the hold, as in "9600" or "60000 outage". */
    record: () => `${liveness.of("n3")?.leftMs} ${liveness.of("n3")?.hold ?? ""}`.trim(),
    outage: (durationMs, n3) => {
      made.see(UNHEARD, { hasQuorum: false });
      made.run(durationMs);
      made.see(n3);
    },
  });
}

describe("a silent node", () => {
  test("is condemned at once without the property", () => {
    const b = bench(null);
    b.see(SILENT);
    expect(b.liveness.isCondemned("n3")).toBe(true);
  });

  test("is waited for until it has been silent for the tolerance and two heartbeats", () => {
    const b = bench("10s");
    b.see(SILENT);
    expect(b.record()).toBe("9600");
    b.run(9_550);
    expect([b.leftMs(), b.liveness.isCondemned("n3")]).toEqual([50, false]);
    b.run(50);
    expect(b.liveness.isCondemned("n3")).toBe(true);
  });

  test("gets the whole tolerance again after a round trip", () => {
    const b = bench("10s");
    b.ask();
    b.see(SILENT);
    b.run(8_000);
    b.see({});
    b.liveness.onAnswer("n3");
    expect(b.leftMs()).toBe(null);
    b.see(SILENT);
    expect(b.leftMs()).toBe(9_600);
  });

  test("has the command dead time to answer when it resumes at the last moment", () => {
    const b = bench("10s");
    b.ask();
    b.see(SILENT);
    b.run(9_500);
    b.see({});
    expect(b.record()).toBe("5000 pause");
  });

  test("is condemned if heartbeats come and go without a round trip", () => {
    const b = bench("10s");
    b.ask();
    while (!b.liveness.isCondemned("n3") && b.nowMs < 60_000) {
      b.see(b.nowMs % 4_000 < 3_000 ? SILENT : {});
      b.run(100);
    }
    expect(b.nowMs).toBe(14_600);
  });

  test("is not charged for the time in which this node was paused", () => {
    const b = bench("10s");
    b.see(SILENT);
    b.jump(30_000);
    expect(b.leftMs()).toBe(9_100);
  });

  test("is no longer waited for once it is known to be off, until it is heard again", () => {
    const b = bench("10s");
    b.ask();
    b.see(SILENT);
    b.liveness.setEvidence("n3", "powered off");
    expect(b.liveness.of("n3")).toMatchObject({ leftMs: 0, endedBy: "powered off" });
    b.see({});
    b.see(SILENT);
    expect(b.liveness.of("n3")).toMatchObject({ leftMs: 9_600, endedBy: null });
  });

  test("gets no more time for a disk stall that it reported before", () => {
    const b = bench("10s");
    b.ask();
    b.see(STALLED);
    b.run(30_000);
    b.see(SILENT);
    expect(b.record()).toBe("9600");
  });

  test("is not condemned by an old report, or if it has sent a packet since", () => {
    const b = bench(null);
    b.see(SILENT);
    b.hasSentSinceReport = true;
    expect(b.liveness.isCondemned("n3")).toBe(false);
    Object.assign(b, { hasSentSinceReport: false, isReporting: false });
    b.run(1_500);
    expect(b.liveness.isCondemned("n3")).toBe(true);
    b.run(50);
    expect(b.liveness.isCondemned("n3")).toBe(false);
  });
});

describe("after quorum has returned", () => {
  test("a node that is not back yet gets the time of a cold start", () => {
    const b = bench(null);
    b.outage(30_000, SILENT);
    expect(b.record()).toBe("60000 outage");
    b.run(60_000);
    expect(b.liveness.isCondemned("n3")).toBe(true);
  });

  test("the hold lasts while any voter still suspects the node", () => {
    const b = bench(null);
    b.outage(30_000, { suspectedBy: ["n2"] });
    b.see(SILENT);
    expect(b.leftMs()).toBe(60_000);
  });

  test("further outages suspend the hold and do not renew it", () => {
    const b = bench(null);
    b.outage(30_000, SILENT);
    b.run(20_000);
    b.outage(30_000, UNHEARD);
    b.see(SILENT);
    expect(b.leftMs()).toBe(40_000);
  });

  test("the hold remains if a longer tolerance is removed meanwhile", () => {
    const b = bench("90s");
    b.outage(50, UNHEARD);
    b.run(1_000);
    b.replica.cib = cibWith({});
    b.see(SILENT);
    expect(b.leftMs()).toBe(59_000);
  });

  test("a node that has returned once gets no hold", () => {
    const b = bench(null);
    b.outage(30_000, {});
    b.see(SILENT);
    expect(b.leftMs()).toBe(0);
  });

  test("an executor is waited for until its first answer", () => {
    const b = bench(null);
    b.outage(30_000, {});
    b.ask();
    expect(b.record()).toBe("60000 outage");
    b.liveness.onAnswer("n3");
    b.ask();
    expect(b.record()).toBe("5000");
  });
});

describe("after an election during which heartbeats have passed", () => {
  function elected(durationMs) {
    const b = bench(null);
    b.liveness.onRaftStatus({ leader: null });
    b.run(durationMs);
    b.liveness.onRaftStatus({ leader: "n1" });
    return b;
  }

  test.each([
    [20_000, "60000 outage"],
    [4_000, "5000"],
  ])("that took %i ms, an executor has the record %s", (durationMs, want) => {
    const b = elected(durationMs);
    b.ask();
    expect(b.record()).toBe(want);
  });

  test("a node that falls silent only then gets no hold", () => {
    const b = elected(20_000);
    b.see(SILENT);
    expect(b.leftMs()).toBe(0);
  });

  test.each([2_000, 20_000])("the leader whose crash has caused %i ms of it gets no hold", (ms) => {
    const b = bench(null);
    b.see(SILENT);
    b.liveness.onRaftStatus({ leader: null });
    b.run(ms);
    b.liveness.onRaftStatus({ leader: "n1" });
    b.run(50);
    expect(b.liveness.isCondemned("n3")).toBe(true);
  });

  test.each([
    { cut: ["n2", "n3"], want: 20_000 },
    { cut: ["n3"], want: null },
  ])("a bus that fails to $cut is an outage only without a majority", ({ cut, want }) => {
    const loss = new QuorumLoss();
    const peers = ["n2", "n3"].map((node) => {
      const links = [{ link: "nats", up: !cut.includes(node), silentMs: 9_000 }];
      return { node, state: "alive", links, mutual: true, suspectedBy: [] };
    });
    loss.onLeaderLost();
    loss.onReport({ connectedQuorum: true, peers }, 0, 60_000);
    loss.advance(20_000);
    loss.onLeader({ peers }, 20_000, 5_000);
    expect(loss.awaitedSinceMs("n3", false)).toBe(want);
  });

  test("a silent node is awaited if a link has failed meanwhile", () => {
    const loss = new QuorumLoss();
    const links = [{ link: "udp:lan", up: false, silentMs: 9_000 }];
    const peers = [
      { node: "n2", state: "alive", links, mutual: true, suspectedBy: [] },
      { node: "n3", ...SILENT, links },
    ];
    loss.onLeaderLost();
    loss.onReport({ connectedQuorum: true, peers }, 0, 60_000);
    loss.advance(20_000);
    loss.onLeader({ peers }, 20_000, 5_000);
    expect(loss.awaitedSinceMs("n3", true)).toBe(20_000);
  });
});

describe("an executor that does not answer", () => {
  test.each([
    { tolerance: null, n3: {}, want: "5000" },
    { tolerance: "10s", n3: {}, want: "10200" },
    { tolerance: "10s", n3: STARTING, want: "25000 restart" },
    { tolerance: "10s", n3: STALLED, want: "120000 disk" },
  ])("with a tolerance of $tolerance gets $want", ({ tolerance, n3, want }) => {
    const b = bench(tolerance);
    b.see(n3);
    b.run(200_000); // nobody asks
    b.ask();
    expect(b.record()).toBe(want);
  });

  test("has time to answer once its disk is back", () => {
    const b = bench(null);
    b.ask();
    b.see(STALLED);
    b.run(60_000);
    b.see({});
    expect(b.record()).toBe("5000 disk");
  });

  test("gets each hold only once", () => {
    const b = bench(null);
    b.ask();
    while (!b.liveness.isCondemned("n3") && b.nowMs < 600_000) {
      b.see([STALLED, STARTING, {}][(b.nowMs / 1_000) % 3]);
      b.run(1_000);
    }
    expect(b.nowMs).toBe(120_000);
  });

  test("gets neither the tolerance nor an announced pause after a reboot", () => {
    const b = bench("5min");
    b.announce("n3", 600_000);
    b.see({ ...STARTING, bootId: "new" });
    expect(b.record()).toBe("25000 restart");
  });

  test("gets the whole tolerance for the claim that follows its admission", () => {
    const b = bench("30s");
    const { view } = b.replica;
    b.replica.view = { ...view, members: view.members.slice(0, 2) };
    b.run(35_000);
    b.replica.view = view;
    b.ask();
    expect(b.record()).toBe("30200");
  });

  test("continues its count in this DC's next term, unless it has answered another DC", () => {
    const b = bench("10s");
    const runTerm = () => {
      b.ask();
      const leftMs = b.leftMs();
      b.run(4_000);
      b.liveness.suspendRequests();
      b.run(60_000);
      return [leftMs, b.leftMs()];
    };
    expect([runTerm(), runTerm()]).toEqual([
      [10_200, null],
      [6_200, null],
    ]);
    b.liveness.withdrawRequests("n3");
    expect(runTerm()).toEqual([10_200, null]);
  });

  test("is condemned without a request if it reports that it hangs", () => {
    const b = bench(null);
    b.see({ progress: { policyEngineAgeMs: 9_000, executorAgeMs: 5_000 } });
    expect(b.leftMs()).toBe(null);
    b.see({ progress: { policyEngineAgeMs: 1, executorAgeMs: 5_001 } });
    expect(b.liveness.isCondemned("n3")).toBe(true);
  });
});

test.each([
  { tolerance: null, waitMs: 0 },
  { tolerance: "10s", waitMs: 9_600 },
])("without quorum a node waits as long as its peers wait for it: $tolerance", (row) => {
  const b = bench(row.tolerance);
  b.see({}, { hasQuorum: false });
  expect(b.liveness.quorumWaitLeftMs).toBe(row.waitMs);
});

describe("an announced pause", () => {
  test("extends the wait for that node until it expires", () => {
    const b = bench(null);
    b.announce("n3", 120_000);
    b.run(20_000);
    b.see(SILENT);
    expect([b.record(), b.liveness.allowsPauses]).toEqual(["100000 announcement", true]);
    b.run(100_000);
    expect(b.leftMs()).toBe(0);
    expect(b.liveness.expectedPauses.expired(120_000)).toMatchObject([{ node: "n3" }]);
  });

  test("does nothing for another node, or once it is cancelled", () => {
    const b = bench(null);
    for (const node of ["n1", "n2", "n3"]) b.announce(node, 120_000);
    b.announce("n3", null);
    b.see(SILENT);
    expect(b.leftMs()).toBe(0);
  });

  test("is shortened only by cancelling it first", () => {
    const b = bench(null);
    b.announce("n3", 120_000);
    b.run(20_000);
    b.see(SILENT);
    b.announce("n3", 5_000);
    expect(b.leftMs()).toBe(100_000);
    b.announce("n3", null);
    b.announce("n3", 5_000);
    expect(b.leftMs()).toBe(5_000);
  });

  test("lets the node itself wait for quorum", () => {
    const b = bench(null);
    b.announce("n1", 120_000);
    b.see({}, { hasQuorum: false });
    expect(b.liveness.quorumWaitLeftMs).toBe(120_000);
  });
});

describe("without fencing a node does not wait for quorum longer than the majority may", () => {
  test("only briefly for an announced pause", () => {
    const b = bench(null, { "stonith-enabled": "false" });
    b.announce("n1", 120_000);
    b.see({}, { hasQuorum: false });
    expect(b.liveness.quorumWaitLeftMs).toBe(1_400);
  });
});

describe("one of two nodes", () => {
  const NO_BUS = {
    links: [
      { link: "nats", up: false },
      { link: "udp:a", up: true },
    ],
  };

  test.each([
    { name: "silent", n3: UNHEARD, want: "9600" },
    // A shorter wait would end within the race delay of a peer that does not hear this node
    { name: "cut off from the bus", n3: NO_BUS, want: "120000 election" },
    { name: "reachable over the bus", n3: {}, want: "120000 election" },
    { name: "unseen", n3: { state: "pending", bootId: null }, want: "60000 boot" },
  ])("gives a peer that is $name $want without a leader", ({ n3, want }) => {
    const b = bench("10s");
    b.see(n3, { hasQuorum: false });
    b.liveness.setPair("n3", false);
    expect(b.record()).toBe(want);
  });

  test("does not wait for an election after it has waited for the peer's disk", () => {
    const b = bench("10s");
    b.liveness.setPair("n3", true);
    b.ask();
    b.see(STALLED);
    b.run(100_000);
    b.liveness.setPair("n3", false);
    expect(b.leftMs()).toBe(20_000);
    // The peer can fence again, and counts from the loss of the leader
    b.see({});
    expect(b.leftMs()).toBe(120_000);
  });

  test("gives its peer time to answer after a long period without a leader", () => {
    const b = bench("10s");
    b.ask();
    b.liveness.suspendRequests();
    b.liveness.setPair("n3", false);
    b.run(200_000);
    b.liveness.setPair("n3", true);
    b.ask();
    expect(b.record()).toBe("10200");
  });

  test("waits out the pause that was announced for itself", () => {
    const b = bench("10s");
    b.announce("n1", 120_000);
    b.liveness.setPair("n3", true);
    b.see(UNHEARD, { hasQuorum: false });
    expect(b.record()).toBe("120000 announcement");
  });
});

test("an executor counts as unresponsive no later than its deadline, whatever the rounding", () => {
  for (let step = 1; step <= 50; step++) {
    const b = bench(null);
    b.run(step * 300);
    b.jump(step * 7.1);
    b.ask();
    b.run(5_000);
    const { leftMs, isUnresponsive } = b.liveness.of("n3");
    expect(leftMs > 0 || isUnresponsive, `step ${step}`).toBe(true);
  }
});
