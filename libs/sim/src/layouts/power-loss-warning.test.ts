/** The warning about BMCs that lose their power with their nodes. */
import { blocksWork, verdictOf } from "@quorate/health";
import { expect, test } from "vitest";
import { conditionsOn } from "../checks/conditions.ts";
import { LayoutWorld } from "./layout-world.ts";
import type { Device, Layout, Located } from "./layout.ts";

const located = (name: string): Located => ({ name, room: "room", isLabelled: false });
const device = (kind: Device["kind"], ...targets: string[]): Device => {
  return { ...located(`${kind}-${targets[0]}`), kind, targets, bannedFrom: [] };
};
const BMCS = [device("bmc", "n1"), device("bmc", "n2")];
const POWERMAN = [device("powerman", "n1"), device("powerman", "n2")];
const WATCHDOGS = {
  watchdog: "hardware",
  properties: { "stonith-watchdog-timeout": "-1" },
} as const;
const PAIR = { witness: null, properties: { "two-node": "true" } };

/** Two nodes with their BMCs, and a witness. */
function warningsOf(changes: Partial<Layout>) {
  const world = new LayoutWorld({
    seed: 1,
    workers: ["n1", "n2"].map(located),
    witness: located("n3"),
    devices: BMCS,
    hasLevels: true,
    watchdog: null,
    properties: {},
    capacity: null,
    services: [],
    lose: [],
    ...changes,
  });
  for (const node of world.nodes.values()) node.powerOn();
  world.run(6_000);
  return conditionsOn(world.nodes.get("n1")!).filter(({ text }) => /power loss/i.test(text));
}

test.each<[string, Partial<Layout>, string[]]>([
  ["only BMCs", {}, ["power-loss"]],
  ["powered-by-target", { devices: POWERMAN }, ["power-loss"]],
  ["a PDU as second level", { devices: [...BMCS, device("pdu", "n1", "n2")] }, []],
  ["watchdogs", WATCHDOGS, []],
  ["no witness", { ...PAIR, devices: POWERMAN }, ["two-node-gap"]],
])("the warnings with %s", (_, changes, want) => {
  expect(warningsOf(changes).map(({ kind }) => kind)).toEqual(want);
});

test("it holds no work", () => {
  const warning = warningsOf({})[0]!;
  expect(blocksWork(warning)).toBe(false);
  expect(verdictOf([warning])).toBe("warning");
});
