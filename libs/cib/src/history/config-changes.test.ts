import { expect, test } from "vitest";
import { maskSecrets } from "../secrets/mask-secrets.ts";
import { parseXml } from "../xml/parse-xml.ts";
import { changedPart } from "./changed-part.ts";
import { configChangeText, configChanges } from "./config-changes.ts";

function changes(before: string, after: string): string {
  const [old, next] = [before, after].map((xml) => {
    const parsed = parseXml(`<configuration>${xml}</configuration>`);
    if (!parsed.ok) throw new Error(`not XML: ${xml}`);
    return parsed.value;
  });
  const real = changedPart(old!, next!);
  const shown = { before: maskSecrets(real.before), after: maskSecrets(real.after) };
  return configChanges(real, shown).map(configChangeText).join(" | ");
}

const resources = (...all: string[]): string => `<resources>${all.join("")}</resources>`;
const primitive = (id: string, inner = ""): string =>
  `<primitive id="${id}" type="T">${inner}</primitive>`;
const set = (kind: string, name: string, value: string, id = "p"): string =>
  `<${kind} id="s-${id}"><nvpair id="${id}" name="${name}" value="${value}"/></${kind}>`;
const db = (name: string, value: string): string =>
  primitive("db", set("instance_attributes", name, value));
const monitor = (timeout: string): string =>
  resources(
    primitive("db", `<operations><op id="m" name="monitor" timeout="${timeout}"/></operations>`),
  );
const reader = primitive(
  "app",
  `<instance_attributes id="a"><nvpair id-ref="p" name="password"/></instance_attributes>`,
);
const user = (role: string): string =>
  `<acls><acl_target id="ada"><role id="${role}"/></acl_target></acls>`;

test.each([
  {
    name: "a parameter",
    before: resources(db("config", "/a"), primitive("x")),
    after: resources(db("config", "/b c"), primitive("x")),
    want: 'primitive db: config /a -> "/b c"',
  },
  {
    name: "a secret",
    before: resources(db("password", "one1")),
    after: resources(db("password", "two2")),
    want: "primitive db: password ******** -> ********",
  },
  {
    name: "a value that an unchanged resource uses as a secret",
    before: resources(db("plain", "one1"), reader),
    after: resources(db("plain", "two2"), reader),
    want: "primitive db: plain ******** -> ********",
  },
  {
    name: "a new meta-attribute",
    before: resources(primitive("db")),
    after: resources(primitive("db", set("meta_attributes", "target-role", "Stopped"))),
    want: "primitive db: meta target-role (unset) -> Stopped",
  },
  {
    name: "an operation",
    before: monitor("20s"),
    after: monitor("60s"),
    want: "primitive db: op monitor timeout 20s -> 60s",
  },
  {
    name: "a removed resource",
    before: resources(db("password", "one1")),
    after: resources(),
    want: "primitive db: removed (type=T, password=********)",
  },
  {
    name: "a resource that joins a group",
    before: resources(`<group id="g">${primitive("a")}</group>`, primitive("b")),
    after: resources(`<group id="g">${primitive("a")}${primitive("b")}</group>`),
    want: 'group g: members a -> "a b"',
  },
  {
    name: "the first property",
    before: "",
    after: `<crm_config>${set("cluster_property_set", "maintenance-mode", "true")}</crm_config>`,
    want: "property: maintenance-mode (unset) -> true",
  },
  {
    name: "a new user",
    before: "",
    after: user("observer"),
    want: "acl_target ada: added (role=observer)",
  },
  {
    name: "a user's role",
    before: user("observer"),
    after: user("operator"),
    want: "acl_target ada: role observer -> operator",
  },
  {
    name: "only the order",
    before: resources(primitive("a"), primitive("b")),
    after: resources(primitive("b"), primitive("a")),
    want: "configuration: order or ids changed",
  },
  { name: "nothing", before: monitor("20s"), after: monitor("20s"), want: "" },
])("describes $name", ({ before, after, want }) => {
  expect(changes(before, after)).toBe(want);
});

test("a value is masked if its name comes from an entry that did not change", () => {
  const withValue = (value: string): string =>
    resources(
      db("password", "x"),
      primitive(
        "app",
        `<instance_attributes id="a"><nvpair id-ref="p" value="${value}"/></instance_attributes>`,
      ),
    );
  const text = changes(withValue("secret-1"), withValue("secret-2"));
  expect(text).toContain("primitive app");
  expect(text).not.toContain("secret-");
});
