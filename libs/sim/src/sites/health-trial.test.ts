/** The judge of health detects deliberate bugs in both directions. */
import { ProblemReporter } from "@quorate/policy-engine";
import type { Shortfall } from "@quorate/health";
import { expect, test } from "vitest";
import { type Undo, during, pin, replace } from "../faults/patch-methods.ts";
import { calmWorld, runCalmly } from "./calm-run.ts";
import type { Site } from "./site.ts";

const HEALTHY: Site = {
  kind: "harmless",
  nodes: 3,
  resources: [{ id: "web", agent: "Service" }],
  constraints: [],
  script: ["1000 set-attribute n1 harmless"],
};
const INVENTED: Shortfall = {
  name: "resource-failed",
  resource: "web",
  node: null,
  id: "web",
  cause: "",
};

function reporting(shortfalls: () => readonly Shortfall[]): Undo {
  return replace(
    ProblemReporter,
    "onDecision",
    (original) =>
      function (this: ProblemReporter, outlook) {
        original.call(this, { ...outlook, shortfalls: shortfalls() });
      },
  );
}

const run = (site: Site, seed: number): string | null =>
  runCalmly(calmWorld(site, seed, null), site).violation;

test.each([
  { want: "no alarm is open", mutate: () => reporting(() => []) },
  { want: "the check on n1 says ok", mutate: () => pin(ProblemReporter, "problems", []) },
])("the judge detects an outage during which $want", ({ want, mutate }) => {
  const site: Site = { ...HEALTHY, kind: "scripted" };
  let seed = 1;
  // One seed in three ends with an outage
  const search = (): void => {
    for (; seed <= 20; seed++) run(site, seed);
  };
  during(mutate(), () => expect(search).toThrow(`web is started nowhere, but ${want}`));
  expect(run(site, seed)).toBeNull();
});

test("the judge detects an alarm after a harmless command", () => {
  expect(run(HEALTHY, 1)).toBeNull();
  const world = calmWorld(HEALTHY, 1, null);
  const isTyped = (): boolean => JSON.stringify(world.notes).includes("harmless");
  during(
    reporting(() => (isTyped() ? [INVENTED] : [])),
    () => expect(() => runCalmly(world, HEALTHY)).toThrow("harmless commands caused critical"),
  );
});
