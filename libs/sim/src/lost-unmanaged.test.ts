/** An unmanaged resource that goes down with its node is an outage, and no intended stop. */
import { verdictOf } from "@quorate/health";
import { expect, test } from "vitest";
import { conditionsOn } from "./checks/conditions.ts";
import { pairs, prefer, primitive } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

const UNMANAGE = (site: ScriptedSite) => site.meta("db", { "is-managed": false });
const property = (values: object) => (site: ScriptedSite) =>
  site.modify(
    "crm_config",
    `<crm_config>${pairs("cluster_property_set", "more", values)}</crm_config>`,
  );

function lose(prepare: (site: ScriptedSite) => void = UNMANAGE): ScriptedSite {
  const site = new ScriptedSite({ resources: primitive("db"), constraints: prefer("db", "n1", 9) });
  site.run(20_000);
  site.lead(site.node("n1"));
  prepare(site);
  site.run(5_000);
  site.node("n1").powerOff();
  site.run(30_000);
  // Under maintenance-mode nothing is fenced, so only the new boot proves the loss
  if (!site.node("n1").powered) site.node("n1").powerOn();
  site.run(30_000);
  return site;
}

const lostOn = (site: ScriptedSite) =>
  conditionsOn(site.node("n2")).filter(({ kind }) => kind === "resource-lost");

test.each<[string, (site: ScriptedSite) => void]>([
  ["unmanaged", UNMANAGE],
  ["in maintenance", (site) => site.meta("db", { maintenance: true })],
  ["under maintenance-mode", property({ "maintenance-mode": true })],
])(
  "a resource that is %s and lost with the DC is critical, also after the reboot",
  (_, prepare) => {
    const found = lostOn(lose(prepare));
    expect(found.map(({ summary }) => summary)).toEqual([
      expect.stringContaining("db went down with n1"),
    ]);
    expect(verdictOf(found)).toBe("critical");
  },
);

test.each<[string, (site: ScriptedSite) => void]>([
  ["managing it again", (site) => site.meta("db", { "is-managed": true })],
  ["disabling it", (site) => site.meta("db", { "target-role": "Stopped" })],
  ["a cleanup", (site) => site.cleanup("db")],
])("%s ends the condition", (_, act) => {
  const site = lose();
  act(site);
  site.run(20_000);
  expect(lostOn(site)).toEqual([]);
});

test("a resource that had been stopped before is not reported", () => {
  const site = lose((one) => {
    one.meta("db", { "target-role": "Stopped" });
    one.run(5_000);
    one.meta("db", { "is-managed": false, "target-role": "Started" });
  });
  expect([site.on("db"), lostOn(site)]).toEqual([[], []]);
});
