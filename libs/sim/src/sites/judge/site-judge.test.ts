import { readFileSync, readdirSync } from "node:fs";
import { parseXml } from "@quorate/cib";
import { assert } from "@quorate/core";
import { expect, test } from "vitest";
import { EARLY_STARTS, EARLY_STOPS } from "./pacemaker-exceptions.ts";
import { SiteJudge } from "./site-judge.ts";

const CONFIGURATION = `<configuration><crm_config/><resources>
  <clone id="dbs">
    <meta_attributes><nvpair name="promotable" value="true"/></meta_attributes>
    <primitive id="db" provider="p"/>
  </clone>
  <group id="g"><primitive id="disk" provider="p"/><primitive id="app" provider="p"/></group>
  <primitive id="ip" provider="p"><operations><op name="monitor" interval="4s"/></operations></primitive>
</resources><constraints>
  <rsc_order first="dbs" first-action="promote" then="g" then-action="start"/>
  <rsc_colocation rsc="ip" with-rsc="g" score="INFINITY"/>
</constraints></configuration>`;
const UP = "start db n1, start db n2, promote db n1, start disk n1, start app n1";

/** Each event is `TASK RESOURCE NODE [RC]`, `off NODE` or `harmless`. Returns the first objection. */
function verdictOf(events: string, constraint = ""): string {
  const objections: string[] = [];
  let nowMs = 0;
  const judge = new SiteJudge({
    provider: "p",
    hasFaults: false,
    now: () => nowMs,
    isWrittenOff: () => false,
    onFatalFailure() {},
    onViolation: ({ message }) => objections.push(message),
  });
  const parsed = parseXml(CONFIGURATION.replace("<constraints>", `$&${constraint}`));
  assert(parsed.ok, "the configuration is well-formed");
  judge.onConfiguration(parsed.value);
  for (const event of events.split(", ")) {
    nowMs += 100;
    const [task = "", resource = "", node = "", rc = "0"] = event.split(" ");
    const intervalMs = task === "monitor" ? 4_000 : 0;
    const call = { task, resource, node, intervalMs, target: null, orderedAtMs: nowMs };
    if (task === "harmless") judge.forbidStops();
    else if (task === "off") {
      judge.onSwitchOff(resource);
      judge.onPowerLoss(resource);
    } else {
      judge.onBegin(call);
      judge.onEnd(call, Number(rc));
    }
  }
  nowMs += 1_000;
  return objections[0] ?? judge.whyUnsettled();
}

test.each([
  [`${UP}, start ip n1, monitor ip n1`, /^$/],
  [`${UP}, start ip n2, stop ip n2 1, off n2, start ip n1, monitor ip n1`, /^$/],
  ["start ip n1, start ip n2", /one copy too many/],
  ["start ip n1, stop ip n1 1, start ip n2", /one copy too many/],
  [`${UP}, promote db n2`, /one promotion too many/],
  ["start db n1, start disk n1", /order: start of disk on n1 before db is promoted/],
  [`${UP}, stop disk n1`, /order: stop of disk on n1 while app is started/],
  [`${UP}, stop app n1, start app n2`, /colocation: start of app on n2/],
  [`${UP}, start ip n2`, /colocation: ip is started on n2 without disk/],
  [`${UP}, off n2`, /a healthy node is switched off: n2/],
  [`${UP}, harmless, stop app n1`, /harmless commands caused the stop of app/],
  [UP, /ip is started nowhere/],
  [`${UP}, start ip n1`, /ip on n1 lacks its monitor/],
])("%s: %s", (events, want) => {
  expect(verdictOf(events)).toMatch(want);
});

test("a demotion under a dependent is an offence only with a colocation, as in Pacemaker", () => {
  const events = `${UP}, demote db n1`;
  const tie = '<rsc_colocation rsc="g" with-rsc="dbs" with-rsc-role="Promoted" score="INFINITY"/>';
  expect(verdictOf(events, tie)).toMatch(/order: demote of db on n1 while disk is started/);
  expect(verdictOf(events)).toBe("db is promoted nowhere");
});

test("the judge imports no code of the product", () => {
  const folder = new URL(".", import.meta.url);
  const imported = readdirSync(folder)
    .filter((name) => !name.endsWith(".test.ts"))
    .map((name) => readFileSync(new URL(name, folder), "utf8"))
    .flatMap((text) => [...text.matchAll(/^import (?!type )[^;]* from "(?!\.\/)(.*)";/gm)]);
  expect(imported.map(([, path]) => path)).toEqual(["../../checks/violation.ts"]);
});

test("every exception has its input for crm_simulate", () => {
  const inputs = readdirSync(new URL("../../../testdata/pacemaker", import.meta.url));
  for (const name of Object.keys({ ...EARLY_STARTS, ...EARLY_STOPS }))
    expect(inputs).toContain(`${name}.xml`);
});
