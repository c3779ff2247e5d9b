import { expect, test } from "vitest";
import { type PlannedFault, WEB_FAULTS, describeFault } from "./fault.ts";
import { planFaults } from "./plan.ts";

const HOUR_MS = 3_600_000;
const LANES = [["kill", "power-off"], ["web"], ["mail"]];

const endMs = ({ atMs, forMs }: PlannedFault): number => atMs + forMs;

test("the plan depends only on the seed", () => {
  expect(planFaults({ seed: 7, ms: HOUR_MS })).toEqual(planFaults({ seed: 7, ms: HOUR_MS }));
  expect(planFaults({ seed: 7, ms: HOUR_MS })).not.toEqual(planFaults({ seed: 8, ms: HOUR_MS }));
});

test.each(Array.from({ length: 50 }, (_, seed) => seed))(
  "seed %i: faults of one component never overlap, and all end in time",
  (seed) => {
    const planned = planFaults({ seed, ms: 180_000 });
    expect(planned.filter((one) => endMs(one) > 180_000)).toEqual([]);
    for (const kinds of LANES) {
      const lane = planned.filter(({ fault }) => kinds.includes(fault.kind));
      expect(lane.filter((one, at) => at > 0 && one.atMs <= endMs(lane[at - 1]!))).toEqual([]);
    }
  },
);

test("a long plan contains every fault, and each description fits its line", () => {
  const faults = planFaults({ seed: 1, ms: HOUR_MS }).map(({ fault }) => fault);
  const web = new Set(faults.flatMap((fault) => (fault.kind === "web" ? fault.how : [])));
  expect([...web].toSorted()).toEqual([...WEB_FAULTS].toSorted());
  expect(new Set(faults.map(({ kind }) => kind)).size).toBe(4);
  const longest = Math.max(...faults.map((fault) => describeFault(fault).length));
  expect(longest).toBeLessThanOrEqual(60);
});
