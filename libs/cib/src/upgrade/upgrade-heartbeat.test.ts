import { describe, expect, test } from "vitest";
import { parseCib } from "../cib.ts";
import { readNvpairs, setsByPrecedence } from "../nvpair.ts";
import type { LoadedCib, XmlElement } from "../types.ts";
import { attribute, child, descendants } from "../xml/element.ts";

interface Old {
  readonly options?: string;
  readonly resources?: string;
  readonly status?: string;
}

function load({ options = "", resources = "", status = "" }: Old): LoadedCib {
  const result = parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0" have_quorum="true">
    <configuration><crm_config>${options}</crm_config><nodes/>
    <resources>${resources}</resources><constraints/></configuration>
    <status>${status}</status></cib>`);
  if (!result.ok) throw new Error(JSON.stringify(result.error));
  return result.value;
}

function find({ cib }: LoadedCib, id: string): XmlElement {
  const found = [...descendants(cib.root)].find((element) => attribute(element, "id") === id);
  if (found === undefined) throw new Error(`no element ${id}`);
  return found;
}

/** Returns the effective value under the current precedence rules. */
function valueOf(parent: XmlElement, setName: string, name: string): string | undefined {
  const sets = setsByPrecedence(parent, setName).map((set) => readNvpairs(set).get(name));
  return sets.find((value) => value !== undefined);
}

/** Builds a set in Heartbeat 2.0 syntax. */
function set(
  name: string,
  id: string,
  [option, value]: readonly [string, string],
  score = "",
): string {
  const scored = score === "" ? "" : ` score="${score}"`;
  const pair = `<nvpair id="${id}-1" name="${option}" value="${value}"/>`;
  return `<${name} id="${id}"${scored}><attributes>${pair}</attributes></${name}>`;
}

describe("the upgrade preserves the precedence of Heartbeat 2 attribute sets", () => {
  test.each([
    { what: "the last set wins among equal scores", scores: ["", "", ""], want: "c" },
    { what: "the highest score wins", scores: ["5", "9", ""], want: "b" },
    { what: "the last set wins among the highest scores", scores: ["5", "5", "1"], want: "b" },
  ])("$what", ({ scores, want }) => {
    const sets = (name: string, option: string): string =>
      ["a", "b", "c"].map((id, at) => set(name, id, [option, id], scores[at])).join("");
    const parameters = sets("instance_attributes", "device");
    const resources = `<primitive id="disk" class="lsb" type="disk">${parameters}</primitive>`;
    expect(valueOf(find(load({ resources }), "disk"), "instance_attributes", "device")).toBe(want);
    const { cib } = load({ options: sets("cluster_property_set", "site-name") });
    const config = child(child(cib.root, "configuration")!, "crm_config")!;
    expect(valueOf(config, "cluster_property_set", "site-name")).toBe(want);
  });

  // In Heartbeat 2, an XML attribute overrode a meta-attribute, which overrode a parameter, in any
  // document order
  test.each([
    { xml: "", meta: true, want: "2" },
    { xml: `resource_stickiness="3"`, meta: true, want: "3" },
    { xml: `resource_stickiness="3"`, meta: false, want: "3" },
    { xml: "", meta: false, want: "1" },
  ])(
    "stickiness as a parameter, as a meta-attribute ($meta) and as $xml",
    ({ xml, meta, want }) => {
      const parameter = set("instance_attributes", "p", ["resource_stickiness", "1"]);
      const own = meta ? set("meta_attributes", "m", ["resource_stickiness", "2"]) : "";
      for (const sets of [parameter + own, own + parameter]) {
        const resources = `<primitive id="disk" class="lsb" type="disk" ${xml}>${sets}</primitive>`;
        const disk = find(load({ resources }), "disk");
        expect(valueOf(disk, "meta_attributes", "resource-stickiness")).toBe(want);
      }
    },
  );

  test("an XML attribute overrides a set with a score", () => {
    const scored = set("meta_attributes", "m", ["is_managed", "true"], "7");
    const resources = `<group id="g" is_managed="false">${scored}
      <primitive id="disk" class="lsb" type="disk"/></group>`;
    expect(valueOf(find(load({ resources }), "g"), "meta_attributes", "is-managed")).toBe("false");
  });
});

describe("the provider of an agent", () => {
  test.each([
    { given: `class="ocf"`, want: "heartbeat" },
    { given: `class="ocf" provider="site"`, want: "site" },
    { given: `class="lsb"`, want: null },
    { given: `class="lsb" provider="heartbeat"`, want: null },
  ])("$given: $want", ({ given, want }) => {
    const resources = `<group id="g"><primitive id="web" ${given} type="apache"/></group>`;
    expect(attribute(find(load({ resources }), "web"), "provider")).toBe(want);
  });

  test("the operation history gets the same provider as the configuration", () => {
    const status = `<node_state id="u1" uname="n1"><lrm id="u1"><lrm_resources>
      <lrm_resource id="web" class="ocf" type="apache"/></lrm_resources></lrm></node_state>`;
    expect(attribute(find(load({ status }), "web"), "provider")).toBe("heartbeat");
  });
});
