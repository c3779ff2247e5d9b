/** One power supply of a node is switched off, and the device of the other one fails. */
import { Prng } from "@quorate/core";
import { expect, test } from "vitest";
import { HANG } from "./directed/plug-scenarios.ts";
import { Stage } from "./directed/stage.ts";
import { groupsOn } from "./faults/two-node-script.ts";
import { devicePlan } from "./world/fence-device-wiring.ts";

test.each(["off", "reboot"])("the next attempt to %s trusts the first plug's off", (action) => {
  const plan = devicePlan({ layout: "pair", action, initialNodes: [], prng: new Prng(1) });
  // The plugs are never read, so only the fencing sees their "on"
  const stage = new Stage({ plan }, ({ power }) => {
    for (const id of ["left", "right"]) power.fail(id, "login");
  });
  const { power } = stage.world;
  stage.node("n1").pause(HANG);
  stage.run(1_000);
  power.heal("left");
  const isLeftOff = () =>
    power.commands.some(({ device, action: sent }) => device === "left" && sent === "off");
  stage.await("left is not switched off", 30_000, isLeftOff);
  stage.run(15_000);
  power.heal("right");
  const hasMoved = () => stage.nodes.slice(1).some((node) => groupsOn(node) > 0);
  expect(() => stage.await("g0 has not moved", 40_000, hasMoved)).not.toThrow();
});
