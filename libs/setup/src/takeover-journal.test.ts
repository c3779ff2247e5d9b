import { expect, test } from "vitest";
import {
  type Journal,
  type JournalStep,
  TAKEOVER_STEPS,
  UNDO_STEPS,
  attributesToCopy,
  beginTakeover,
  beginUndo,
  mustStartOver,
  newestJournal,
  nextStep,
  parseJournal,
  startOver,
} from "./takeover-journal.ts";

const START = beginTakeover(null, { nodes: [], maintenance: null, key: "tangerine" });
const BACK = "start-pacemaker copy-to-pacemaker release-pacemaker";

function at(step: JournalStep | null, from: Journal = START): Journal {
  return from.step === step || from.step === null ? from : at(step, nextStep(from));
}

function remaining(journal: Journal): readonly string[] {
  return journal.step === null ? [] : [journal.step, ...remaining(nextStep(journal))];
}

test("a takeover runs every step once, and then forgets the key", () => {
  expect(remaining(START)).toEqual(TAKEOVER_STEPS);
  expect(at(null)).toMatchObject({ key: "", reached: "release-quorate" });
});

test.each([
  ["hold-pacemaker", "release-pacemaker"],
  ["save-pacemaker", "release-pacemaker"],
  ["write-files", "restore-files release-pacemaker"],
  ["stop-pacemaker", `restore-files ${BACK}`],
  ["start-quorate", `stop-quorate restore-files ${BACK}`],
  ["copy-to-quorate", UNDO_STEPS.join(" ")],
  [null, UNDO_STEPS.join(" ")],
] as const)("an undo from %s runs: %s", (step, want) => {
  expect(remaining(beginUndo(at(step))).join(" ")).toBe(want);
});

test("an undo also reverts the steps that were begun before the takeover started over", () => {
  const again = nextStep(startOver(at("stop-pacemaker")));
  expect(again.step).toBe("save-pacemaker");
  expect(remaining(beginUndo(again)).join(" ")).toBe(`restore-files ${BACK}`);
});

test.each([
  ["write-files", false, true],
  ["stop-pacemaker", true, true],
  ["stop-pacemaker", false, false],
  ["start-quorate", true, false],
  [null, true, false],
] as const)("takeover at %s, Pacemaker on all nodes %s: starts over %s", (step, isAll, want) => {
  expect(mustStartOver(at(step), isAll)).toBe(want);
});

test.each([
  ["save-quorate", false, true],
  ["stop-quorate", true, true],
  ["stop-quorate", false, false],
  ["restore-files", true, false],
] as const)("undo at %s, Quorate on all nodes %s: starts over %s", (step, isAll, want) => {
  expect(mustStartOver(at(step, beginUndo(at(null))), isAll)).toBe(want);
});

test("a node that has rebooted does not get its old promotion score back", () => {
  const attributes = ["a", "b", "c"].map((node) => ({ node, name: "master-db", value: "9" }));
  const snapshot = { cib: "", attributes, bootIds: { a: "1", b: "2" } };
  expect(attributesToCopy(snapshot, { a: "1", b: "3" })).toEqual([attributes[0]]);
});

test("the newest copy counts, and a second takeover continues the revisions", () => {
  const undone = { ...at(null, beginUndo(START)), revision: 7 };
  expect(newestJournal([null, START, undone, { ...START, revision: 6 }])).toBe(undone);
  expect(beginTakeover(undone, { nodes: [], maintenance: null, key: "" }).revision).toBe(7);
});

test.each([
  [JSON.stringify(START).slice(0, -9), "it is not valid JSON"],
  ["null", "another version of Quorate wrote it"],
  [JSON.stringify({ ...START, format: 2 }), "another version of Quorate wrote it"],
  [JSON.stringify({ ...START, step: "stop-quorate" }), "it is incomplete"],
])("a damaged journal is refused without quoting it (%#)", (text, error) => {
  expect(parseJournal(text)).toEqual({ ok: false, error });
  expect(parseJournal(JSON.stringify(START))).toEqual({ ok: true, value: START });
});
