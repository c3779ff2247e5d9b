import { expect, test } from "vitest";
import { LeadershipTransfer } from "./leadership-transfer.ts";

/** The DC is a, and its path to b is broken. Only c could take over. */
function brokenPath() {
  const effects = [];
  const transfer = new LeadershipTransfer({
    session: "s",
    replica: { unreached: new Map(), view: { members: [] } },
    rules: { admitProgressMs: 1_000 },
    emit: (effect) => effects.push(effect),
  });
  const progress = { executorAgeMs: 0 };
  const peer = { state: "alive", majoritySuspects: false, links: [], suspectedBy: [], progress };
  const isLost = (nowMs, { c = {}, heardBy = ["a", "c"], silent = ["b"] }) => {
    const peers = [
      { ...peer, node: "b", mutual: false, heardBy },
      { ...peer, node: "c", mutual: true, ...c },
    ];
    const uncommandable = new Map(silent.map((node) => [node, "no answer"]));
    const input = { report: { node: "a", peers }, uncommandable, unreached: [], missing: [] };
    return transfer.consider(input, { nowMs, wallMs: nowMs }).has("b");
  };
  return { effects, isLost };
}

const NO_MEMBERSHIP = { c: { links: [{ up: false }] }, heardBy: ["a"] };
const NO_EXECUTOR = { c: { progress: { executorAgeMs: null } }, silent: ["b", "c"] };

test.each([
  ["does not reach it either", 0, { heardBy: ["a"] }],
  ["does not answer", 10, { silent: ["b", "c"] }],
  ["restarts its membership service", 23, NO_MEMBERSHIP],
  ["restarts its executor", 30, NO_EXECUTOR],
])("if the only successor %s, an unreachable node is lost in second %i", (_, want, fault) => {
  const { effects, isLost } = brokenPath();
  expect([...Array(60).keys()].find((second) => isLost(second * 1_000, fault))).toBe(want);
  expect(effects).toEqual([]);
});

test("the transfer begins once the successor has restarted", () => {
  const { effects, isLost } = brokenPath();
  expect([isLost(0, NO_MEMBERSHIP), isLost(14_000, NO_MEMBERSHIP)]).toEqual([false, false]);
  expect([isLost(14_100, { heardBy: ["a"] }), isLost(14_200, {})]).toEqual([false, false]);
  expect(effects).toMatchObject([{ kind: "propose", command: { node: "b" } }]);
});
