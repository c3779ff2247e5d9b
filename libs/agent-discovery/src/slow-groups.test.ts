import { type XmlElement, makeElement } from "@quorate/cib";
import { parseUnitStatuses } from "@quorate/ocf";
import { expect, test } from "vitest";
import type { ServiceUnit } from "./service-units.ts";
import { slowGroupWarnings } from "./slow-groups.ts";

function service(id: string, properties: string): [string, ServiceUnit] {
  const output = `${properties}\nId=${id}\nLoadState=loaded\nActiveState=inactive\n`;
  const unit = parseUnitStatuses([id], output)!.get(id)!;
  return [`systemd:${id}`, { unit, related: [], script: null }];
}

const UNITS = new Map([
  service("db", "TimeoutStopUSec=5min"),
  service("queue", "TimeoutStopUSec=5min"),
  service("cache", "TimeoutStopUSec=2min"),
  service("endless", "TimeoutStopUSec=infinity"),
  service("web", "TimeoutStopUSec=1min 30s"),
  service("script", "TimeoutStopUSec=5min\nSourcePath=/etc/init.d/script"),
]);

function cibWith(members: string): XmlElement {
  const primitives = members
    .split(" ")
    .map((id) => makeElement("primitive", { id, class: "systemd", type: id }));
  const resources = makeElement("resources", {}, [makeElement("group", { id: "g" }, primitives)]);
  return makeElement("cib", {}, [makeElement("configuration", {}, [resources])]);
}

test.each([
  { before: "db web", after: "db web queue", want: ["g: db, queue stop in turn"] },
  { before: "db web queue", after: "db queue", want: [] },
  { before: "db", after: "db cache web unknown", want: [] },
  { before: "db", after: "db script", want: [] },
  { before: "web", after: "web endless", want: [] }, // it has a warning of its own
])("the group $before becomes $after", async ({ before, after, want }) => {
  const change = { before: cibWith(before), after: cibWith(after) };
  const issues = await slowGroupWarnings(change, async () => UNITS);
  expect(issues.map(({ message }) => message.split(", and ")[0])).toEqual(want);
});
