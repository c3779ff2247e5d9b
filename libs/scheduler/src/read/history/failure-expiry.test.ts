import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { NOW } from "../../../conformance/generator-state.ts";
import { primitive, sketchCib } from "../../../conformance/sketch-cib.ts";
import { schedule } from "../../schedule.ts";

test("a failure that its node has dated later than the DC is looked at again when it expires", () => {
  const failedAt = NOW - 1000;
  const xml = sketchCib({
    resources: [primitive("a", "failure-timeout=30s")],
    nodes: { n1: "a:start=1" },
    attributes: { n1: `fail-count-a#start_0=1 last-failure-a#start_0=${failedAt - 3}` },
  }).replace('id="a_start_0"', 'id="a_last_failure_0"');
  const { graph } = schedule(parseCib(xml).value.cib, (failedAt + 28) * 1000);
  expect(graph.recheckAtMs).toBe((failedAt + 30) * 1000);
});
