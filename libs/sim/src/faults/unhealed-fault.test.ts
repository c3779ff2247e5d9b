import { expect, test } from "vitest";
import { NO_EXTRAS, type ScenarioOptions, runScenario } from "../scenario.ts";
import { Recipients } from "../checks/event-delivery.ts";
import { during, replace } from "./patch-methods.ts";

const QUIET: ScenarioOptions = {
  seed: 1,
  profile: "stalls",
  nodes: 3,
  fencing: { layout: "one" },
  ...NO_EXTRAS,
};
const UNFENCEABLE: ScenarioOptions = { ...QUIET, lastingFault: "power-loss-with-fence-device" };

test("the service returns while a node stays dead, with production timeouts", () => {
  const result = runScenario({ ...QUIET, production: true, lastingFault: "power-loss" });
  expect(result).toMatchObject({ violation: null, standing: "served" });
});

test("an alarm is accepted if the dead node cannot be fenced", () => {
  expect(runScenario(UNFENCEABLE)).toMatchObject({ violation: null, standing: "alarmed" });
});

test("the same run fails if no recipient gets the alarm", () => {
  const silence = replace(Recipients, "deliver", () => () => ({ kind: "delivered" }));
  during(silence, () => expect(runScenario(UNFENCEABLE).violation).toMatch(/^no alarm: g\d-fs/));
});
