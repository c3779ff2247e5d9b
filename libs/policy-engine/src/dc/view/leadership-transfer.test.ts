import { expect, test } from "vitest";
import { LivenessBench, RULES } from "../../testbed/liveness-bench.ts";
import { LeadershipTransfer } from "./leadership-transfer.ts";

/** The DC is n1, and its path to n3 is broken. Only n2 could take over. */
function brokenPath() {
  const bench = new LivenessBench();
  const { replica, liveness } = bench;
  const effects = [];
  const emit = (effect) => effects.push(effect);
  const transfer = new LeadershipTransfer({ session: "s", replica, liveness, rules: RULES, emit });
  /** Returns the second in which n3 is condemned, or null if that does not happen in time. */
  const run = (seconds, { n2 = {}, heardBy = ["n1", "n2"], silent = ["n3"] }) => {
    bench.see({ mutual: false, heardBy }, { n2 });
    for (const node of silent) liveness.onRequest(node, 5_000);
    for (let left = seconds; left > 0; left -= 1) {
      bench.run(1_000);
      const { report, nowMs } = bench;
      transfer.consider({ report, missing: [] }, { nowMs, wallMs: nowMs });
      if (liveness.isCondemned("n3")) return nowMs / 1_000;
    }
    return null;
  };
  return { effects, run, replica };
}

const NO_MEMBERSHIP = { n2: { links: [{ up: false }] }, heardBy: ["n1"] };
const NO_EXECUTOR = { n2: { progress: { executorAgeMs: null } }, silent: ["n2", "n3"] };

test.each([
  ["does not reach it either", 5, { heardBy: ["n1"] }],
  ["restarts its membership service", 30, NO_MEMBERSHIP],
  ["restarts its executor", 30, NO_EXECUTOR],
])("if the only successor %s, an unreachable node is lost in second %i", (_, want, fault) => {
  const { effects, run } = brokenPath();
  expect(run(60, fault)).toBe(want);
  expect(effects).toEqual([]);
});

test("the transfer begins once the successor has restarted", () => {
  const { effects, run } = brokenPath();
  expect([run(19, NO_MEMBERSHIP), run(1, { heardBy: ["n1"] }), run(1, {})]).toEqual([
    null,
    null,
    null,
  ]);
  expect(effects).toMatchObject([{ kind: "propose", command: { node: "n3" } }]);
});

test("the second DC that cannot reach a node does not hand over", () => {
  const { effects, run, replica } = brokenPath();
  replica.unreached.add("n3");
  expect([run(60, {}), effects]).toEqual([5, []]);
});
