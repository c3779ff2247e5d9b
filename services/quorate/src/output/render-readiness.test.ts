import type { LossReadiness, NodeReadiness, Obstacle, Readiness } from "@quorate/wire";
import { expect, test } from "vitest";
import { renderReadiness } from "./render-readiness.ts";

const NOW_MS = 1_000_000_000;
const evidence = { level: "checked", atMs: NOW_MS - 180_000 } as const;
const move = { resource: "web", to: ["n3"], isPromotion: false, isNeedless: false, evidence };

function render(...rows: Partial<NodeReadiness>[]): string {
  return renderReadiness(reportOf(rows), 80).join("\n");
}

function reportOf(rows: readonly Partial<NodeReadiness>[]): Readiness {
  const nodes = rows.map((row, at): NodeReadiness => {
    const lists = { moves: [], staysDown: [], obstacles: [], uncheckedTargets: [] };
    const fencing = { state: "proven", atMs: NOW_MS - 3 * 86_400_000 } as const;
    return { node: `n${at + 1}`, verdict: "yes", maxMs: null, evidence, fencing, ...lists, ...row };
  });
  const { verdict } = nodes[0]!;
  const losses = { domains: [], asked: null, unfencedWithoutPower: [] };
  return { verdict, nodes, ...losses, warnings: [], atMs: NOW_MS, notChecked: [], unavailable: [] };
}

function failing(kind: Obstacle["kind"]): Partial<NodeReadiness> {
  const obstacle = { kind, resources: ["web"], cause: "a fault", remedy: "Repair it", evidence };
  const obstacles = [{ ...obstacle, source: "machine" } as const];
  return { verdict: "no", staysDown: ["web"], moves: [move], obstacles };
}

test("an answer names its evidence and its age", () => {
  const text = render({ moves: [{ ...move, isNeedless: true }] });
  expect(text).toContain("Weakest evidence: checked 3 min ago. Only `quorate drill` proves");
  expect(text).toContain(
    "web -> n3 (needlessly)\n  Basis: fence device proven 3 days ago; start checked 3 min ago",
  );
});

test("a cause that breaks several failovers is printed once", () => {
  const text = render(failing("placement"), failing("placement"));
  expect(text.match(/a fault/g)).toHaveLength(1);
  expect(text).toMatch(/n2 +FAILS +- +web would stay down\n {2}Cause: as for n1$/);
});

test("a resource that is down already is named above the table, once", () => {
  const text = render(failing("down"), failing("down"));
  expect(text).toMatch(/^NOT READY: down already: web\n {2}Cause: a fault\n/);
  expect(text.match(/a fault/g)).toHaveLength(1);
});

test("the verdict names the nodes on which it does not count", () => {
  const unavailable = [
    { node: "n2", state: "in standby" },
    { node: "n3", state: "offline" },
  ];
  expect(renderReadiness({ ...reportOf([{}]), unavailable }, 80).slice(0, 2)).toEqual([
    "READY: the cluster would survive the loss of any one node that is up",
    "Not counted on: n2 (in standby), n3 (offline)",
  ]);
});

test.each(["useradd --system postgres", `quorate resource update ${"x=1 ".repeat(20)}web`])(
  "the command at the end of a long remedy stays in one piece: %s",
  (command) => {
    const row = failing("placement");
    const remedy = `On n2: create it with the id that it has on the other nodes: ${command}`;
    const text = render({ ...row, obstacles: [{ ...row.obstacles![0]!, remedy }] });
    expect(text).toContain(`other nodes:\n         ${command}\n`);
  },
);

const ROOM: LossReadiness = {
  name: "room-a",
  verdict: "no",
  nodes: ["a1", "a2"],
  devices: ["bmc1", "bmc2"],
  storage: ["disk"],
  moves: [],
  maxMs: null,
  staysDown: ["web"],
  obstacles: failing("fencing").obstacles!,
  doubts: ["a1", "a2"].map((node) => ({ cause: `${node} has softdog`, remedy: "Replace it" })),
  notChecked: ["networks"],
};

test("a failure domain has a row below the nodes, or an answer of its own", () => {
  const text = (more: Partial<Readiness>): string =>
    renderReadiness({ ...reportOf([{}]), verdict: "no", ...more }, 80).join("\n");
  expect(text({ domains: [ROOM] })).toMatchInlineSnapshot(`
    "NOT READY: a failover would fail for room-a

    IF LOST  FAILOVER  AT MOST  WHAT WOULD HAPPEN
    n1       works     -        nothing would move
      Basis: fence device proven 3 days ago
    room-a   FAILS     -        web would stay down
      Lost:  a1, a2, bmc1, bmc2, the storage of disk
      Cause: a fault
      Fix:   Repair it
      Cause: a1 has softdog
      Cause: a2 has softdog
      Fix:   Replace it
      Basis: simulated

    Not checked: networks"
  `);
  expect(text({ asked: ROOM })).toMatchInlineSnapshot(`
    "NOT READY: the cluster would not recover from the loss of room-a

      Lost:  a1, a2, bmc1, bmc2, the storage of disk
      Then:  web would stay down
      Cause: a fault
      Fix:   Repair it
      Cause: a1 has softdog
      Cause: a2 has softdog
      Fix:   Replace it
      Basis: simulated

    Not checked: networks"
  `);
});

test("the headline excludes the power losses that the cluster would not survive", () => {
  expect(renderReadiness({ ...reportOf([{}]), unfencedWithoutPower: ["n1"] }, 80)[0]).toBe(
    "READY for a crash of any one node, but NOT for a power loss of n1",
  );
});

test("long causes and remedies of a loss are folded", () => {
  const text = "a room is lost, and then the witness ".repeat(4);
  const loss = { ...ROOM, name: "x".repeat(40), doubts: [{ cause: text, remedy: text }] };
  const lines = [{ asked: loss }, { domains: [loss] }].flatMap((more) =>
    renderReadiness({ ...reportOf([{}]), ...more }, 80),
  );
  expect(lines.filter(({ length }) => length > 80)).toEqual([]);
});
