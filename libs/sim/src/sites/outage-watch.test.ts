/**
 * The judge of outages accepts the product's alarms, and detects their sabotage during a script.
 */
import { ProblemReporter } from "@quorate/policy-engine";
import { describe, expect, test } from "vitest";
import { type Undo, during, replace } from "../faults/patch-methods.ts";
import { calmWorld } from "./calm-run.ts";
import { SiteWorkload } from "./site-workload.ts";
import type { Site, SiteResource } from "./site.ts";

type Case = Pick<Site, "resources" | "constraints" | "script">;

const RUN_MS = 45_000;
const APP: SiteResource = { id: "app", agent: "Service" };
const DISK: SiteResource = { id: "disk", agent: "Disk" };
const SLOW: SiteResource = { ...DISK, workMs: 3_000_000 };
const GROUP: SiteResource = { id: "web", kind: "group", members: [DISK, APP] };
const DATABASE: SiteResource = {
  id: "db-clone",
  kind: "clone",
  members: [{ id: "db", agent: "Database" }],
  meta: { promotable: "true" },
};
const OVERLOAD = ["5000 set-attribute n1 high", "5000 set-attribute n2 high"];

/** Like a ping rule, it reacts to a measurement. */
function loadRule(id: string): string {
  const expression = `<expression id='e-${id}' attribute='load' operation='eq' value='high'/>`;
  const rule = `<rule id='r-${id}' score='-INFINITY'>${expression}</rule>`;
  return `<rsc_location id='load-${id}' rsc='${id}'>${rule}</rsc_location>`;
}

/** Returns the number of outages with an alarm. Nothing is repaired. */
function run(given: Case): number {
  const site: Site = { kind: "scripted", nodes: 2, ...given };
  const world = calmWorld(site, 1, null);
  const workload = new SiteWorkload(world, site);
  for (const node of world.nodes.values()) node.powerOn();
  world.run(3_000);
  workload.play(RUN_MS);
  world.run(RUN_MS);
  return workload.outages.counts.alarmed;
}

function silence(...ids: readonly string[]): Undo {
  return replace(
    ProblemReporter,
    "onDecision",
    (original) =>
      function (this: ProblemReporter, outlook) {
        const shortfalls = outlook.shortfalls.filter(({ resource }) => !ids.includes(resource!));
        original.call(this, { ...outlook, shortfalls });
      },
  );
}

describe.each([
  {
    name: "above an unmanaged disk whose node has crashed",
    resources: [GROUP],
    constraints: ["<rsc_location id='home' rsc='web' node='n1' score='500'/>"],
    script: ["3000 unmanage disk", "5000 power-cut n1"],
    down: ["app is started"],
  },
  {
    name: "beside an unrelated slow start",
    resources: [SLOW, APP],
    constraints: [loadRule("app")],
    script: OVERLOAD,
    down: ["app is started"],
  },
  {
    name: "of a primary, if the remaining copy is banned from promotion",
    resources: [DATABASE, APP],
    constraints: [
      "<rsc_colocation id='c' rsc='app' with-rsc='db-clone' with-rsc-role='Promoted' score='INFINITY'/>",
      "<rsc_location id='reports' rsc='db-clone' role='Promoted' node='n2' score='-INFINITY'/>",
      loadRule("db-clone"),
    ],
    script: ["5000 set-attribute n1 high"],
    down: ["db is promoted", "app is started"],
  },
  {
    name: "beside the alarm of another service",
    resources: [DISK, APP],
    constraints: [loadRule("disk"), loadRule("app")],
    script: OVERLOAD,
    down: ["app is started", "disk is started"],
  },
  {
    name: "beside a ban and a disabled resource",
    resources: [DISK, APP],
    constraints: [loadRule("app")],
    script: ["1000 disable disk", "2000 ban app n2", "5000 set-attribute n1 high"],
    down: ["app is started"],
  },
])("an outage $name", ({ down, ...site }) => {
  test("has its alarm", () => expect(run(site)).toBe(down.length));

  test("is detected without it", () => {
    during(silence("app", "web", "db-clone"), () =>
      expect(() => run(site)).toThrow(`${down[0]} nowhere, but no alarm is open for it`),
    );
  });
});

test.each([
  { name: "has a ban and a standby", script: ["1000 ban web n1", "2000 standby n2"] },
  { name: "needs a disabled disk", script: ["1000 disable disk"] },
  {
    name: "needs a disk that was unmanaged while stopped",
    script: ["1000 disable disk", "3000 unmanage disk", "4000 enable disk"],
  },
  { name: "waits for a slow start", script: [], resources: [{ ...GROUP, members: [SLOW, APP] }] },
])("no alarm is demanded for a service that $name", ({ script, resources = [GROUP] }) => {
  during(silence("web"), () => expect(run({ resources, constraints: [], script })).toBe(0));
});
