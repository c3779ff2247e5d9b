import { expect, test } from "vitest";
import { renderDrillPlan } from "./render-drill.ts";

const nodes = ["n1", "n2", "n3"].map((node) => {
  const movable = node === "n1" ? ["web"] : [];
  return { node, movable, services: [...movable, "ping"], levels: [], starts: [], quarantine: "" };
});

test.each([
  [6, "  6 restarts in all, according to a simulation"],
  [undefined, "  roughly 9 restarts in all (not simulated)"],
])("the plan says how many restarts the drill makes: %s", (restarts, line) => {
  expect(renderDrillPlan({ turns: [], obstacles: [], restarts }, nodes)).toContain(line);
});
