/** A copy that is not current shows in the health, and holds rolling work but no recovery. */
import { Prng } from "@quorate/core";
import { verdictOf } from "@quorate/health";
import { DEFAULT_RUN_OPTIONS, recordedCopies } from "@quorate/policy-engine";
import { expect, test } from "vitest";
import { conditionsOn } from "./checks/conditions.ts";
import { promotable } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";
import type { CopyFault } from "./world/replicated-copies.ts";

const SEEDS = process.env["QUORATE_TEST_ALL_SEEDS"] === "1" ? 60 : 4;
const FAULTS: readonly CopyFault[] = ["resync", "hang", 10_000];

function database({ nodes = 3, seed = 1, agent = "drbd" } = {}) {
  const resources = promotable("db").replace("Simulated", agent);
  const site = new ScriptedSite({ nodes, resources, world: { seed } });
  site.need("the primary", () => site.on("db", "promoted").length === 1);
  site.run(20_000);
  const primary = site.node(site.on("db", "promoted")[0]!);
  return {
    site,
    primary,
    standby: site.nodes.findLast((node) => node !== primary)!.name,
    faults: site.world.copies.faults,
    verdicts: () => [...new Set(site.nodes.map((node) => verdictOf(conditionsOn(node))))],
    alerts: () =>
      site.world.recipients.received.flatMap(({ sink, event }) =>
        sink === "everything" && event.data["problem"] === "replication" ? event.type : [],
      ),
    run: () => site.dc?.engine?.replica.run,
    reboot: (names = site.world.names): void => {
      const options = { ...DEFAULT_RUN_OPTIONS, settleMs: 0 };
      const change = { kind: "start", runKind: "reboot", nodes: names, options } as const;
      site.send({ kind: "rolling", change });
    },
  };
}

test.each(FAULTS)("the fault %s raises one alert, across a change of DC", (fault) => {
  const { site, standby, faults, verdicts, alerts } = database();
  faults.set(standby, fault);
  site.run(140_000);
  expect([verdicts(), alerts()]).toEqual([["warning"], ["cluster.problem"]]);
  site.lead(site.nodes.find((node) => node !== site.dc)!);
  expect(site.within(60_000, () => verdicts().includes("ok"), 1_000)).toBe(false);
  faults.clear();
  site.run(80_000);
  expect([verdicts(), alerts()]).toEqual([["ok"], ["cluster.problem", "cluster.problem-ended"]]);
});

test.each(FAULTS)("the fault %s, not yet recorded, holds a reboot until accepted", (fault) => {
  const { site, primary, standby, faults, run, reboot } = database({ nodes: 2 });
  faults.set(standby, fault);
  reboot([primary.name]);
  expect(site.within(60_000, () => run()?.turn?.isDrained === true)).toBe(false);
  expect(run()?.turn?.activity).toContain(`quorate health accept replication ${standby}`);
  const text = JSON.stringify([{ kind: "replication", subject: standby, by: "a", untilMs: null }]);
  site.send({ kind: "document", name: "accepted-conditions", expected: 0, text });
  site.need("the drain", () => run()?.turn?.isDrained === true);
});

test("a copy without a login is not checked, and holds nothing", () => {
  const { site, primary, standby, faults, verdicts, run, reboot } = database();
  faults.set(standby, "no-login");
  site.run(20_000);
  expect(verdicts()).toEqual(["ok"]);
  const conditions = conditionsOn(primary).filter(({ kind }) => kind === "replication");
  expect(conditions).toMatchObject([{ reason: "unchecked", node: standby }]);
  reboot();
  site.need("the drain", () => run()?.turn?.isDrained === true);
});

test("no fault of replication delays a failover", () => {
  const failoverMs = (agent: string, fault: CopyFault): number => {
    const { site, primary, faults } = database({ agent });
    for (const { name } of site.nodes) faults.set(name, fault);
    site.run(70_000);
    primary.powerOff();
    const isRecovered = () => site.on("db", "promoted").some((name) => name !== primary.name);
    const lostMs = site.now;
    site.need("the promotion", isRecovered);
    return site.now - lostMs;
  };
  // The margin covers the phase of the heartbeats
  const limitMs = failoverMs("Simulated", 0) + 1_000;
  for (const fault of FAULTS) expect(failoverMs("drbd", fault)).toBeLessThan(limitMs);
});

test("a steady lag, peaks of load and a lasting fault write nothing to the log", () => {
  const { site, primary, standby, faults } = database();
  site.run(120_000);
  const entriesOf = (work: () => void): number => {
    const { applied } = primary.engine!.replica;
    work();
    return primary.engine!.replica.applied - applied;
  };
  const load = (): void => {
    for (let step = 0; step < 20; step += 1) {
      faults.set(standby, step % 4 === 0 ? 10_000 : 2_000);
      site.run(10_000);
    }
  };
  expect(entriesOf(load)).toBe(0);
  faults.set(standby, "resync");
  site.run(100_000);
  expect(entriesOf(() => site.run(100_000))).toBe(0);
});

test("a cluster without such an agent asks no node", () => {
  const { site, run, reboot } = database({ agent: "Simulated" });
  reboot();
  site.need("the drain", () => run()?.turn?.isDrained === true);
  expect(site.world.copies.questions).toBe(0);
});

// Each copy resyncs after its node's turn, and further faults come and go at random.
test.each(Array.from({ length: SEEDS }, (_, seed) => seed))(
  "no node is drained beside a faulty copy, seed %i",
  (seed) => {
    const { site, faults, run, reboot } = database({ nodes: 2 + (seed % 2), seed });
    const prng = new Prng(seed);
    const spans = new Map<string, { knownMs: number; endMs: number }>();
    const spoil = (node: string, fault: CopyFault, unnoticedMs: number): void => {
      faults.set(node, fault);
      spans.set(node, { knownMs: site.now + unnoticedMs, endMs: site.now + prng.below(60_000) });
    };
    let drained: string | null = null;
    const step = (): boolean => {
      const { turn, state } = run() ?? {};
      if (state === undefined) return false;
      const now = turn?.isDrained === true ? turn.node : null;
      if (now !== null && drained === null)
        expect([...spans].filter(([, { knownMs }]) => knownMs < site.now)).toEqual([]);
      if (now === null && drained !== null) spoil(drained, "resync", 0);
      drained = now;
      for (const [node, { endMs }] of spans) {
        const isLeading = faults.get(node) === 10_000 && site.on("db", "promoted").includes(node);
        if (site.now < endMs && !isLeading) continue;
        spans.delete(node);
        faults.delete(node);
      }
      // A fault that begins during the last check may be missed
      const node = site.world.names[prng.below(site.nodes.length)]!;
      if (prng.below(500) === 0) spoil(node, FAULTS[prng.below(FAULTS.length)]!, 6_000);
      return state !== "running";
    };
    reboot();
    site.need("the end of the run", step, 1_800_000, 100);
    expect([run()?.state, run()?.reason, site.offs]).toEqual(["completed", "", []]);
  },
);

test("a primary whose commits wait is critical, unless that ends at once", () => {
  const { site, primary, faults, verdicts } = database({ agent: "pgsqlms" });
  faults.set(primary.name, "blocked");
  const { questions } = site.world.copies;
  site.need("a check", () => site.world.copies.questions > questions);
  site.run(1_000);
  faults.clear();
  expect(site.within(30_000, () => verdicts().join() !== "ok", 500)).toBe(false);
  faults.set(primary.name, "blocked");
  site.run(30_000);
  expect(verdicts()).toEqual(["critical"]);
  faults.clear();
  site.run(10_000);
  expect(verdicts()).toEqual(["ok"]);
});

test("every node knows how far a replica is behind", () => {
  const { site, standby, faults } = database({ agent: "pgsqlms" });
  const lags = () =>
    site.nodes.map((node) => recordedCopies(node.engine!.replica).flatMap(({ lag }) => lag ?? []));
  expect(lags()).toEqual([[], [], []]);
  faults.set(standby, 15_100);
  site.run(50_000);
  // The last reading is 3 s later than the primary's
  expect(lags()).toEqual(site.nodes.map(() => [{ unit: "bytes", amount: 12_000 }]));
});
