import { parseCib } from "@quorate/cib";
import { ABILITIES } from "@quorate/core";
import { expect, test } from "vitest";
import { abilitiesOf } from "./abilities.ts";

const READ = `kind="read" xpath="/cib"`;
const dummy = (id: string, content = "") =>
  `<primitive id="${id}" class="ocf" provider="heartbeat" type="Dummy">${content}</primitive>`;

function abilities(role: string, ...permissions: string[]): Record<string, string> {
  const own = permissions.map((text, at) => `<acl_permission id="p${at}" ${text}/>`).join("");
  const parsed = parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config><cluster_property_set id="o">
      <nvpair id="acl" name="enable-acl" value="true"/>
    </cluster_property_set></crm_config>
    <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
    <resources>
      ${dummy("web", `<meta_attributes id="m"><nvpair id="t" name="target-role" value="Started"/></meta_attributes>`)}
      <group id="g">${dummy("db")}</group>
    </resources>
    <constraints>
      <rsc_location id="near" rsc="web" node="n1" score="5"/>
      <rsc_location id="cli-prefer-g" rsc="g" node="n1" score="INFINITY"/>
    </constraints>
    <acls><acl_target id="eve"><role id="${role}"/></acl_target><acl_role id="own">${own}</acl_role></acls>
  </configuration><status/></cib>`);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  const found = abilitiesOf(parsed.value.cib, { kind: "user", user: { name: "eve", groups: [] } });
  return Object.fromEntries(Object.entries(found).map(([name, all]) => [name, all.join(" ")]));
}

const all = (names: readonly string[], subjects: string) =>
  Object.fromEntries(names.map((name) => [name, subjects]));

test("the built-in roles have the abilities that the manual lists", () => {
  expect(abilities("observer")).toEqual({});
  expect(abilities("operator")).toEqual({
    ...all(
      [
        "maintain-cluster",
        "standby",
        "maintain-node",
        "enable",
        "disable",
        "move",
        "ban",
        "cleanup",
      ],
      "*",
    ),
    "edit-constraint": "cli-prefer-g",
  });
  expect(abilities("administrator")).toEqual(all(ABILITIES, "*"));
});

test.each([
  {
    name: "a group and its member",
    write: `reference="g"`,
    want: {
      ...all(
        ["enable", "disable", "maintain-resource", "edit", "edit-operations", "delete"],
        "db g",
      ),
      cleanup: "g", // a reference also matches the history with that id
    },
  },
  { name: "one existing setting", write: `reference="t"`, want: { enable: "web", disable: "web" } },
  {
    name: "one node",
    write: `xpath="//node[@uname='n2']"`,
    want: all(["standby", "maintain-node"], "n2"),
  },
  {
    name: "the locations of one resource",
    write: `xpath="//rsc_location[@rsc='web']"`,
    want: { ...all(["move", "ban", "constrain"], "web"), "edit-constraint": "near" },
  },
])("a role that may write $name", ({ write, want }) => {
  expect(abilities("own", READ, `kind="write" ${write}`)).toEqual(want);
});

test("a role that may not read everything has none, and so learns no id", () => {
  const permissions = [`kind="write" xpath="/cib"`, `kind="deny" reference="db"`];
  expect(abilities("own", ...permissions)).toEqual({});
});
