import { describe, expect, test } from "vitest";
import { applyCommand } from "@quorate/replica";
import { LivenessBench, RULES, SILENT } from "../../testbed/liveness-bench.ts";
import { proposeView, viewDiffers } from "./view-policy.ts";

const UNSEEN = { state: "pending", bootId: null, mutual: false, progress: null, links: [] };
const HEARD = [
  { link: "nats", silentMs: 80, up: true },
  { link: "udp:san", silentMs: 3, up: true },
];
const MEMBER = "member boot-n3";
const SILENCE = "lost: silent on nats for 612 ms; suspected by n1, n2";
const NOT_SEEN = "lost: not seen within 60000 ms of the start (initial-dead-time)";
const NOT_READY = "lost: it sent heartbeats, but was not ready for commands within 60000 ms";

/** With `record`, n3 is outside the view, and its node record has these changes. */
function cluster({ record, options, n3 = {}, n2 } = {}) {
  const bench = new LivenessBench(options);
  const { replica } = bench;
  if (record !== undefined) {
    replica.view = { ...replica.view, members: replica.view.members.slice(0, 2) };
    replica.nodes.set("n3", { ...replica.nodes.get("n3"), ...record });
  }
  bench.see(n3, { n2 });
  return bench;
}

function propose({ replica, report, liveness }, input) {
  const none = { answered: new Map(), contradicted: new Set(), closed: new Set() };
  const known = { replica, report, liveness, storeOf: () => "known", ownView: true, rules: RULES };
  return proposeView({ ...none, ...known, ...input });
}

/** Returns the verdict for n3: "member BOOT", "lost: REASON", "candidate", "awaited" or "out". */
function verdict(bench, input = {}) {
  const { members, gone, awaited, candidates } = propose(bench, input);
  expect(members[0]).toEqual({ node: "n1", bootId: "boot-n1" });
  const member = members.find(({ node }) => node === "n3");
  if (member !== undefined) return `member ${member.bootId}`;
  if (gone[0] !== undefined) return `${gone[0].how}: ${gone[0].reason}`;
  if (candidates.length > 0) return "candidate";
  return awaited.includes("n3") ? "awaited" : "out";
}

describe("a member of the view", () => {
  test.each([
    ["that is reachable stays", {}, MEMBER],
    ["that a majority suspects is lost, with the evidence", SILENT, SILENCE],
    [
      "that a majority cannot reach is lost, even if the DC can",
      { majoritySuspects: true, suspectedBy: ["n2", "n4"], links: HEARD },
      "lost: not heard by a majority (n2, n4); n1 received a heartbeat 3 ms ago on udp:san",
    ],
    [
      "that never sent this DC a heartbeat is lost when a majority suspects it",
      { ...UNSEEN, ...SILENT, links: [{ link: "nats", silentMs: null, up: false }] },
      "lost: silent on nats since n1 started listening; suspected by n1, n2",
    ],
    ["that only this node suspects stays", { state: "suspected", suspectedBy: ["n1"] }, MEMBER],
    ["that is reachable one way only stays", { mutual: false }, MEMBER],
    ["that is leaving stays until it has left", { state: "leaving", bootId: "new" }, MEMBER],
    ["that has rebooted and is ready is admitted", { bootId: "new" }, "member new"],
    ["that has rebooted and is not ready stays", { bootId: "new", mutual: false }, MEMBER],
    ["that is unseen since membership restarted stays", UNSEEN, MEMBER],
  ])("%s", (_, n3, want) => expect(verdict(cluster({ n3 }))).toBe(want));

  test("is lost when its executor has not answered for the command dead time", () => {
    const bench = cluster();
    bench.liveness.onRequest("n3", 5_000);
    bench.run(4_950);
    expect(verdict(bench)).toBe(MEMBER);
    bench.run(50);
    expect(verdict(bench)).toBe("lost: its executor did not answer for 5000 ms");
  });

  test("is lost if it has rebooted and never becomes ready", () => {
    const progress = { policyEngineAgeMs: null, executorAgeMs: 1 };
    const bench = cluster({ n3: { bootId: "new", progress } });
    bench.run(25_000);
    expect(verdict(bench)).toMatch(/^lost: it sent heartbeats, but was not ready/);
  });

  test("has its silence reported with the time since membership's report", () => {
    const bench = cluster({ n3: SILENT });
    bench.isReporting = false;
    bench.run(300);
    expect(verdict(bench)).toBe("lost: silent on nats for 912 ms; suspected by n1, n2");
  });

  test("is not affected by a fence intent for another node with the same boot id", () => {
    const bench = cluster();
    bench.replica.fencedBootIds.add("boot-n3 n2");
    expect(verdict(bench)).toBe(MEMBER);
  });

  test("is removed at once after a fence intent, and stays out", () => {
    const [inside, outside] = [cluster(), cluster({ record: { condition: "fencing" } })];
    for (const { replica } of [inside, outside]) replica.fencedBootIds.add("boot-n3 n3");
    const answered = new Map([["n3", "boot-n3"]]);
    expect(verdict(inside)).toBe("lost: it is being fenced");
    expect(verdict(outside, { answered })).toBe("out");
  });

  test.each([
    ["stays", { state: "suspected", suspectedBy: ["n1"] }, MEMBER],
    ["is lost when a majority suspects it", SILENT, SILENCE],
  ])("whose previous, fenced boot is the last that this DC has seen %s", (_, n3, want) => {
    const bench = cluster({ n3: { ...n3, bootId: "old" } });
    bench.replica.fencedBootIds.add("old n3");
    expect(verdict(bench, { ownView: false })).toBe(want);
  });
});

describe("a new DC", () => {
  const VOUCHED = { ...UNSEEN, heardBy: ["n2"] };

  test.each([
    ["awaits an unseen member", { n3: UNSEEN }, "awaited"],
    ["awaits it although it is suspected", { n3: { ...SILENT, bootId: null } }, "awaited"],
    ["awaits one that has rebooted", { n3: { bootId: "new", progress: null } }, "awaited"],
    ["keeps one that another member reaches", { n3: VOUCHED }, MEMBER],
    ["awaits it if that member has rebooted", { n3: VOUCHED, n2: { bootId: "new" } }, "awaited"],
  ])("at a cold start %s", (_, given, want) =>
    expect(verdict(cluster(given), { ownView: false })).toBe(want),
  );

  test.each([[UNSEEN], [{ bootId: "new", progress: null }]])("later keeps %o", (n3) => {
    const bench = cluster();
    bench.run(60_000);
    bench.see(n3);
    expect(verdict(bench, { ownView: false })).toBe(MEMBER);
  });

  test("counts no time without quorum towards the cold start", () => {
    const bench = cluster();
    bench.see(UNSEEN, { hasQuorum: false });
    bench.run(600_000);
    bench.see(UNSEEN);
    expect(verdict(bench, { ownView: false })).toBe("awaited");
  });
});

describe("a node that the cluster awaits", () => {
  const PENDING = { condition: "pending", bootId: null };

  test("is admitted as soon as it is ready", () =>
    expect(verdict(cluster({ record: PENDING }))).toBe(MEMBER));

  // No resource starts during the wait, so it must end
  test.each([
    ["that is never seen", UNSEEN, NOT_SEEN],
    ["whose executor never starts", { progress: { executorAgeMs: null } }, NOT_READY],
    ["that is reachable in one direction only", { mutual: false }, NOT_READY],
    ["that is shutting down", { state: "leaving" }, NOT_READY],
    ["that died before it was admitted", SILENT, SILENCE],
  ])("%s is lost after the initial dead time", (_, n3, want) => {
    for (const record of [PENDING, {}]) {
      const bench = cluster({ record, n3 });
      bench.run(59_950);
      expect(verdict(bench)).toBe("awaited");
      bench.run(50);
      expect(verdict(bench)).toBe(want);
    }
  });

  test("gets time to start its services if it boots at the last moment", () => {
    const bench = cluster({ record: {}, n3: UNSEEN });
    bench.run(59_000);
    bench.see({ bootId: "new", progress: { policyEngineAgeMs: 1, executorAgeMs: null } });
    bench.run(20_000);
    expect(verdict(bench)).toBe("awaited");
  });

  test("does not block the start by rebooting again and again", () => {
    const bench = cluster({ record: {}, n3: UNSEEN });
    while (verdict(bench) === "awaited" && bench.nowMs < 600_000) {
      bench.see({ bootId: `boot${bench.nowMs}`, progress: { executorAgeMs: null } });
      bench.run(15_000);
    }
    expect(bench.nowMs).toBe(60_000);
  });

  test("gets a longer tolerance, unless it is confirmed off", () => {
    const n3 = { ...SILENT, bootId: null };
    const bench = cluster({ record: {}, n3, options: { "pause-tolerance": "90s" } });
    bench.run(89_000);
    expect(verdict(bench)).toBe("awaited");
    bench.liveness.setEvidence("n3", "powered off");
    expect(verdict(bench)).toMatch(/^lost: .*; powered off$/);
  });
});

describe("a former member", () => {
  const answered = (bootId) => ({ answered: new Map([["n3", bootId]]) });

  test.each(["lost", "fenced", "left"])("that is %s needs a round trip to rejoin", (condition) => {
    const bench = cluster({ record: { condition }, n3: { bootId: "new" } });
    const verdicts = [{}, answered("boot-n3"), answered("new")].map((one) => verdict(bench, one));
    expect(verdicts).toEqual(["candidate", "candidate", "member new"]);
  });

  test.each([
    [["n1"], "out"],
    [["n1", "n5"], "member new"],
  ])("of five whose new boot is heard by %j is %s", (heardBy, want) => {
    const bench = cluster({ record: { condition: "fenced" }, n3: { bootId: "new", heardBy } });
    const { peers } = bench.report;
    peers.push({ ...peers[0], node: "n4" }, { ...peers[0], node: "n5" });
    expect(verdict(bench, answered("new"))).toBe(want);
  });

  test.each([
    ["that a majority suspects", { majoritySuspects: true, suspectedBy: ["n2", "n4"] }],
    ["that is silent", SILENT],
    ["that is unseen", UNSEEN],
    ["that is reachable one way only", { mutual: false }],
    ["whose executor is late", { progress: { policyEngineAgeMs: 1, executorAgeMs: 2_001 } }],
    ["without a policy-engine", { progress: { policyEngineAgeMs: null, executorAgeMs: 1 } }],
    ["without any progress report", { progress: null }],
  ])("%s stays out", (_, n3) =>
    expect(verdict(cluster({ record: { condition: "lost" }, n3 }), answered("boot-n3"))).toBe(
      "out",
    ),
  );

  test.each([
    ["lost", "known", "member new"],
    ["lost", "other", "out"],
    ["lost", null, "out"],
    ["fenced", "other", "member new"],
  ])("that is %s, and returns with a new boot id and a store that is %s: %s", (...row) => {
    const [condition, store, want] = row;
    const bench = cluster({ record: { condition }, n3: { bootId: "new" } });
    expect(verdict(bench, { ...answered("new"), storeOf: () => store })).toBe(want);
  });
});

test.each([
  ["the same members under the same DC", {}, "n1", false],
  ["another DC", {}, "n2", true],
  ["one member fewer", SILENT, "n1", true],
  ["a new boot id", { bootId: "new" }, "n1", true],
])("the view differs with %s, or not", (_, n3, dc, want) => {
  const bench = cluster({ n3 });
  expect(viewDiffers(propose(bench), bench.replica, dc)).toBe(want);
});

test("the view differs if a node that is out already is declared lost", () => {
  const bench = cluster({ record: {}, n3: UNSEEN });
  bench.run(60_000);
  const proposal = propose(bench);
  expect(viewDiffers(proposal, bench.replica, "n1")).toBe(true);
  applyCommand(bench.replica, 2, { kind: "view", atMs: 2, dc: "n1", ...proposal });
  expect(viewDiffers(propose(bench), bench.replica, "n1")).toBe(false);
});
