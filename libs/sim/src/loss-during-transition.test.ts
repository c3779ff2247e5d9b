import { expect, test } from "vitest";
import { promotable } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

test("a loss that ends a notification starts no promotion before the fencing", () => {
  const site = new ScriptedSite({
    resources: promotable("db", { notify: true }),
    properties: { "pause-tolerance": "0s" },
  });
  site.takesMs = ({ meta, node }) =>
    meta.notify_operation === "promote" && node === victim().name ? 10_000 : 30;
  const victim = () => site.nodes.findLast((node) => node !== site.dc);
  site.need("the notification", () =>
    site.calls.some(({ meta }) => meta.notify_operation === "promote"),
  );
  site.run(200);
  site.world.power.slowness = () => 1_000;
  site.split(victim());
  site.need("the promotion", () => site.on("db", "promoted").length > 0);
  expect(victim().powered).toBe(false);
});
