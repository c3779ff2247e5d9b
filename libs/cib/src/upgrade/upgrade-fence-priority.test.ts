import { describe, expect, test } from "vitest";
import { parseCib, serializeCib } from "../cib.ts";
import { readNvpairs } from "../nvpair.ts";
import type { LoadedCib } from "../types.ts";
import { attribute, children, findById } from "../xml/element.ts";

const ATTRIBUTES = `admin_epoch="0" epoch="1" num_updates="0"`;

/** Loads a Heartbeat 2 document (or a newer one, with `schema`) that has two fence devices. */
function load({ options = "", device = "", rest = "", schema = `have_quorum="true"` }): LoadedCib {
  const result = parseCib(`<cib ${ATTRIBUTES} ${schema}><configuration>
    <crm_config><cluster_property_set id="o">${options}</cluster_property_set></crm_config><nodes/><resources>
    <primitive id="f1" class="stonith" type="external/ssh">${device}</primitive>
    <clone id="f2"><primitive id="f2-child" class="stonith" type="external/ssh"/></clone>${rest}
    </resources><constraints/></configuration><status/></cib>`);
  if (!result.ok) throw new Error(JSON.stringify(result.error));
  return result.value;
}

function priorityOf({ cib }: LoadedCib, id: string): string | undefined {
  const sets = children(findById(cib.root, id)!, "meta_attributes");
  return sets.map((set) => readNvpairs(set).get("priority")).find((value) => value !== undefined);
}

const notes = ({ issues }: LoadedCib): string[] =>
  issues
    .filter(({ message }) => message.startsWith("priority="))
    .map(({ path, message }) => `${path} ${message.replace(/:.*/, "")}`);

describe("fence devices of a Heartbeat 2 document are placed last", () => {
  test("they get the lowest priority, with a note", () => {
    const loaded = load({});
    expect([priorityOf(loaded, "f1"), priorityOf(loaded, "f2")]).toEqual(["-1", "-1"]);
    expect(notes(loaded)).toEqual(["/cib/configuration/resources priority=-1 was set for f1, f2"]);
    const again = parseCib(serializeCib(loaded.cib));
    expect(again.ok && serializeCib(again.value.cib)).toBe(serializeCib(loaded.cib));
  });

  test("their priority is lower than any negative priority", () => {
    const rest = `<primitive id="a" class="lsb" type="a" priority="-20"/>`;
    expect(priorityOf(load({ rest }), "f1")).toBe("-21");
  });

  test("a device with an explicit priority keeps it", () => {
    const own = `<meta_attributes id="m"><attributes><nvpair id="p" name="priority" value="3"/></attributes></meta_attributes>`;
    const loaded = load({ device: own });
    expect([priorityOf(loaded, "f1"), priorityOf(loaded, "f2")]).toEqual(["3", "-1"]);
  });

  test("a group that also contains other resources is unchanged", () => {
    const rest = `<group id="mixed"><primitive id="f3" class="stonith" type="external/ssh"/>
      <primitive id="a" class="lsb" type="a"/></group>`;
    expect(priorityOf(load({ rest }), "mixed")).toBeUndefined();
  });

  test("the note abbreviates a long list of devices", () => {
    const rest = Array.from(
      { length: 7 },
      (_, at) => `<primitive id="g${at}" class="stonith" type="external/ssh"/>`,
    ).join("");
    expect(notes(load({ rest }))[0]).toMatch(/f1, f2, g0, g1, g2 and 4 more$/);
  });
});

test.each([
  {
    what: "whose administrator chose another strategy",
    options: `<attributes><nvpair id="s" name="placement-strategy" value="default"/></attributes>`,
    schema: `have_quorum="true"`,
  },
  {
    what: "that is not from Heartbeat 2",
    options: `<nvpair id="s" name="placement-strategy" value="balanced"/>`,
    schema: `validate-with="pacemaker-1.2"`,
  },
])("fence devices get no priority in a document $what", (given) => {
  const loaded = load(given);
  expect(attribute(loaded.cib.root, "validate-with")).toBe("pacemaker-3.9");
  expect([priorityOf(loaded, "f1"), notes(loaded)]).toEqual([undefined, []]);
});
