/** The faults of a database's copies show in the health and in its status, and some hold work. */
import { type CopyFacts, type ServerFacts, blocksWork, verdictOf } from "@quorate/health";
import { DEFAULT_RUN_OPTIONS, databaseStatuses } from "@quorate/policy-engine";
import { expect, test } from "vitest";
import { conditionsOn } from "./checks/conditions.ts";
import { promotable } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

const TYPO: Partial<ServerFacts> = {
  startFaults: ["a.conf line 3: unknown setting"],
  synchronousNames: [],
  accessRules: null,
  login: null,
  standbys: [],
};
const KEPT = [{ path: "/db.lost-1", bytes: 2e9 }];

function storage(lowPath: string | null): CopyFacts {
  return { storage: { freePercent: 5, lowPath, kept: KEPT } };
}

function database() {
  const resources = promotable("db").replace("Simulated", "pgsqlms");
  const site = new ScriptedSite({ nodes: 3, resources, world: { seed: 1 } });
  site.need("the primary", () => site.on("db", "promoted").length === 1);
  site.run(5_000);
  const conditions = () => conditionsOn(site.nodes[0]!).filter(({ resource }) => resource !== null);
  return {
    site,
    facts: site.world.copies.facts,
    faults: site.world.copies.faults,
    conditions,
    shown: () => conditions().map((one) => `${one.severity} ${one.kind} ${one.node}`),
  };
}

test("a typo on all nodes holds a reboot, and outlasts a failed check and a change of DC", () => {
  const { site, facts, faults, conditions } = database();
  const nodes = () =>
    conditions().flatMap(({ kind, node }) => (kind === "database-fault" ? node : []));
  for (const node of site.world.names) facts.set(node, { server: TYPO });
  const options = { ...DEFAULT_RUN_OPTIONS, settleMs: 0 };
  site.send({
    kind: "rolling",
    change: { kind: "start", runKind: "reboot", nodes: ["n3"], options },
  });
  site.run(20_000);
  const { isDrained, activity } = site.dc!.engine!.replica.run!.turn!;
  expect([isDrained, activity]).toEqual([false, expect.stringContaining("a.conf line 3")]);
  expect(nodes()).toEqual(["n1", "n2", "n3"]);
  faults.set("n2", "hang");
  site.lead(site.nodes.find((node) => node !== site.dc)!);
  site.run(30_000);
  expect(nodes()).toEqual(["n1", "n2", "n3"]);
  faults.clear();
  for (const node of site.world.names) facts.set(node, { isExempt: true });
  site.run(30_000);
  expect(nodes()).toEqual([]);
});

test("kept data informs, and becomes the advice when a stopped copy's disk fills up", () => {
  const { site, facts, conditions, shown } = database();
  facts.set("n2", storage(null));
  site.run(20_000);
  expect([shown(), verdictOf(conditions())]).toEqual([["info kept-data n2"], "ok"]);
  site.meta("db", { "target-role": "Stopped" });
  site.need("the stop", () => site.on("db").length === 0);
  facts.set("n2", storage("/db"));
  site.run(20_000);
  expect(shown()).toEqual(["warning database-space n2", "info kept-data n2"]);
  expect(conditions()[0]!.remedy).toContain("/db.lost-1 (2 GB)");
  expect(conditions().some(blocksWork)).toBe(false);
  site.attribute("n2", "db-no-room", "0");
  site.run(5_000);
  expect(shown()).toEqual(["critical database-space n2", "info kept-data n2"]);
  expect(conditions()[0]!.text).toMatch(/disk of db on n2 is FULL.*db\.lost-1/);
});

test("a change of the free space alone writes nothing to the log", () => {
  const { site, facts } = database();
  facts.set("n2", storage("/db"));
  site.run(30_000);
  const { cib } = site.dc!.engine!.replica;
  facts.set("n2", { storage: { freePercent: 1, lowPath: "/db", kept: KEPT } });
  site.run(30_000);
  expect(site.dc!.engine!.replica.cib).toBe(cib);
});

test("the status shows the progress of a rewind", () => {
  const { site } = database();
  site.attribute("n2", "db-rejoin", "rewind 40");
  site.run(1_000);
  const [status] = databaseStatuses(site.dc!.engine!.replica, { copies: [], inspected: [] }, 0);
  expect(status!.copies[1]).toMatchObject({ node: "n2", role: "rewinding", percent: 40 });
});

test("the status advises a new copy only after a failed start", () => {
  const { site } = database();
  const [primary] = site.on("db", "promoted");
  const node = site.world.names.find((name) => name !== primary)!;
  const id = { resource: "db-clone", primitive: "db" };
  const copies = [{ ...id, node: primary, state: "current", cause: "" }];
  const inspected = [{ ...id, node, ...storage(null), faults: [] }];
  const remedies = () =>
    databaseStatuses(site.dc!.engine!.replica, { copies, inspected }, 0)[0]!.notes.map(
      ({ remedy }) => remedy,
    );
  site.attribute(node, "standby", "on");
  site.need("the stop", () => !site.on("db").includes(node));
  expect(remedies()).toEqual([expect.stringMatching(/^For the reason: quorate why \S+$/)]);
  site.exitCode = ({ task }) => (task === "start" ? 1 : null);
  site.attribute(node, "standby", null);
  site.run(10_000);
  expect(remedies()).toEqual([expect.stringContaining(`quorate database recopy db ${node}`)]);
});

test("segments that wait for the archive become a warning late, and a gap at once", () => {
  const { site, conditions, shown } = database();
  site.attribute("n2", "db-archive", "pending:3");
  site.run(10_000);
  expect(shown()).toEqual(["info wal-archive n2"]);
  site.run(600_000);
  expect(shown()).toEqual(["warning wal-archive n2"]);
  site.attribute("n2", "db-archive", null);
  site.attribute("n3", "db-archive", "gap:000000010000000000000007");
  site.run(5_000);
  expect(shown()).toEqual(["warning wal-archive n3"]);
  expect(conditions()[0]!.text).toMatch(/0007\. Take a new base backup/);
});
