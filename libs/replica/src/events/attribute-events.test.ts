import { parseCib } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import { expect, test } from "vitest";
import { applyCommand } from "../apply/apply.ts";
import { createReplica } from "../state/replica.ts";

const SOME = `<select><select_attributes><attribute id="p" name="pingd"/></select_attributes></select>`;
const ALL = `<select><select_attributes/></select>`;

/** Applies the attribute changes in order, and returns the event messages. */
function output(select: string, changes: readonly string[], featureLevel = 4): readonly string[] {
  const text = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/>
    <nodes><node id="a" uname="a"/></nodes><resources/><constraints/>
    <alerts><alert id="x" path="/x">${select}</alert></alerts></configuration><status>
    <node_state id="a" uname="a" in_ccm="true" crmd="online" join="member" expected="member"/>
    </status></cib>`;
  const parsed = parseCib(text);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  const replica = createReplica(["a"] as NodeName[], parsed.value.cib);
  replica.featureLevel = featureLevel;
  return changes.flatMap((change, at) => {
    const [name = "", value = null] = change.split("=");
    const about = { node: "a" as NodeName, name, value, requestId: `q${at}`, atMs: at };
    const { events } = applyCommand(replica, at + 1, { kind: "attribute", ...about });
    return events.map(({ message }) => message);
  });
}

const CHANGES = ["pingd=1", "pingd=1", "pingd=0", "load=3", "#problems=x", "pingd"];

test.each([
  { name: "no alert selects them", select: "", want: [] },
  {
    name: "an alert selects one attribute",
    select: SOME,
    want: ["pingd of a is 1", "pingd of a is 0", "attribute pingd of a was removed"],
  },
  {
    name: "an alert selects all attributes",
    select: ALL,
    want: [
      "pingd of a is 1",
      "pingd of a is 0",
      "load of a is 3",
      "attribute pingd of a was removed",
    ],
  },
])("attribute change events when $name", ({ select, want }) => {
  expect(output(select, CHANGES)).toEqual(want);
});

test("below feature level 4 attribute changes raise no events", () => {
  expect(output(ALL, CHANGES, 3)).toEqual([]);
});

test("node health raises events from feature level 6 on", () => {
  expect(output(ALL, ["#health-disk=red"], 5)).toEqual([]);
  expect(output(ALL, ["#health-disk=red"], 6)).toEqual(["#health-disk of a is red"]);
});
