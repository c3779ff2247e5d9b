/** Failures of one of two nodes at the moment when their logs or their votes change. */
import { expect, test } from "vitest";
import { prefer, primitive } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

test.each([0, 10, 20, 40, 60])(
  "the survivor takes over if its peer dies %i ms after the last stop of its shutdown",
  (afterMs) => {
    const constraints = prefer("app", "n2", 500);
    const site = new ScriptedSite({ nodes: 2, resources: primitive("app"), constraints });
    const leaving = site.node("n2");
    site.need("app", () => site.on("app")[0] === "n2");
    site.lead(leaving);
    site.takesMs = () => 1_000;
    site.attribute("n2", "shutdown", "1");
    site.need("the stop", () => site.on("app").length === 0, 10_000, 1);
    site.run(afterMs);
    leaving.powerOff();
    leaving.unplugged = true;
    site.run(45_000);
    expect(site.node("n1").engine?.twoNodes?.phase).toBe("sole-voter");
    expect(site.on("app")).toEqual(["n1"]);
  },
);
