/** Tests the validation of resources against their agents' metadata. */
import { expect, test } from "vitest";
import type { XmlElement } from "../types.ts";
import { parseXml } from "../xml/parse-xml.ts";
import { type AgentFacts, agentWarnings, changedResources, resourcesOf } from "./agent-warnings.ts";

const parameter = (name: string, more: object = {}): object => ({
  name,
  required: false,
  default: null,
  deprecated: false,
  obsoletes: null,
  ...more,
});
const MOUNT = {
  kind: "known",
  parameters: [
    parameter("device", { required: true }),
    parameter("directory", { required: true, obsoletes: "dir_old" }),
    parameter("dir_old", { required: true, deprecated: true }),
    parameter("fstype", { required: true, default: "ext4" }),
    parameter("cidr_netmask"),
    parameter("tries", { type: "integer" }),
    parameter("pin_password", { type: "integer" }),
  ],
} as unknown as AgentFacts;
const ABSENT: AgentFacts = { kind: "absent", similar: "ocf:test:mount" };

function documentOf(resources: string): XmlElement {
  const parsed = parseXml(`<cib><configuration><resources>${resources}</resources>
    <constraints/></configuration></cib>`);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  return parsed.value;
}

const set = (...pairs: readonly string[]): string =>
  `<instance_attributes id="i">${pairs.map((name) => `<nvpair name="${name}" value="1"/>`).join("")}</instance_attributes>`;
const disk = (inside: string, more = `class="ocf" provider="test" type="mount"`): string =>
  `<primitive id="disk" ${more}>${inside}</primitive>`;

function warningsOf(resources: string, facts: AgentFacts | null = MOUNT): readonly string[] {
  const root = documentOf(resources);
  return agentWarnings(root, resourcesOf(root), () => facts).map(({ message }) => message);
}

test.each([
  { name: "accepts valid parameters", resources: disk(set("device", "directory")), want: [] },
  {
    name: "accepts uuid_is_shared only for the agent that the executor guards",
    resources: ["heartbeat", "site"]
      .map((provider) =>
        disk(
          set("device", "directory", "uuid_is_shared"),
          `class="ocf" provider="${provider}" type="Filesystem"`,
        ),
      )
      .join(""),
    want: ["disk: ocf:site:Filesystem has no parameter uuid_is_shared"],
  },
  {
    name: "reports a misspelt required parameter once",
    resources: disk(set("device", "directroy", "directroy")),
    want: ["disk: ocf:test:mount has no parameter directroy; did you mean directory?"],
  },
  {
    name: "reports wrong values without revealing secrets",
    resources: disk(
      set("device", "directory").replace(
        "</",
        `<nvpair name="tries" value="a few"/><nvpair name="pin_password" value="s3cret"/></`,
      ),
    ),
    want: [
      'disk: ocf:test:mount does not accept tries="a few": expected an integer',
      "disk: ocf:test:mount does not accept pin_password=...: expected an integer",
    ],
  },
  {
    name: "suggests the new name for a misspelt deprecated name",
    resources: disk(set("device", "dirold")),
    want: ["disk: ocf:test:mount has no parameter dirold; did you mean directory?"],
  },
  {
    name: "suggests a name for a substring, and none for an unrelated word",
    resources: disk(set("device", "directory", "netmask", "speed")),
    want: [
      "disk: ocf:test:mount has no parameter netmask; did you mean cidr_netmask?",
      "disk: ocf:test:mount has no parameter speed",
    ],
  },
  {
    name: "reports missing required parameters that have no default",
    resources: disk(""),
    want: ["disk: ocf:test:mount needs the parameters device, directory"],
  },
  { name: "accepts a deprecated name", resources: disk(set("device", "dir_old")), want: [] },
  {
    name: "accepts cluster and tracing parameters",
    resources: disk(set("device", "directory", "OCF_CHECK_LEVEL", "trace_ra", "CRM_meta_timeout")),
    want: [],
  },
  {
    name: "inherits from a template, which may be incomplete",
    resources: `<template id="t" class="ocf" provider="test" type="mount">${set("device")}</template>
      ${disk(set("directory"), `template="t"`)}`,
    want: [],
  },
  {
    name: "inherits from the enclosing group",
    resources: `<group id="g">${set("device")}${disk(set("directory"))}</group>`,
    want: [],
  },
  {
    name: "follows id-ref on sets and pairs",
    resources: `${disk(`<instance_attributes id-ref="shared"/><instance_attributes id="own"><nvpair id-ref="dir"/></instance_attributes>`)}
      <primitive id="other"><instance_attributes id="shared"><nvpair name="device" value="1"/><nvpair id="dir" name="directory" value="1"/></instance_attributes></primitive>`,
    want: [],
  },
  {
    name: "reports nothing as missing if a reference dangles",
    resources: disk(`<instance_attributes id-ref="nowhere"/>`),
    want: [],
  },
])("parameters: $name", ({ resources, want }) => {
  expect(warningsOf(resources)).toEqual(want);
});

test("warns about a missing agent, but not about one without metadata", () => {
  const reported =
    "disk: ocf:test:mount is not installed on this machine; did you mean ocf:test:mount?";
  expect(warningsOf(disk(""), ABSENT)).toEqual([reported]);
  expect(warningsOf(disk(set("speed")), null)).toEqual([]);
});

test("changedResources finds new and modified resources, and users of a modified template", () => {
  const template = (more: string): string => `<template id="t" type="mount">${more}</template>`;
  const user = `<primitive id="user" template="t"/>`;
  const same = `<primitive id="same" type="mount"/>`;
  const idsOf = (before: string, after: string): readonly (string | undefined)[] =>
    changedResources(documentOf(before), documentOf(after)).map(
      ({ attributes }) => attributes["id"],
    );
  expect(idsOf(template("") + user + same, template("") + same + user)).toEqual([]);
  expect(idsOf(same, `<group id="g">${disk("")}${same}</group>`)).toEqual(["disk"]);
  expect(idsOf(disk(""), disk(set("device")))).toEqual(["disk"]);
  expect(idsOf(template("") + user + same, template(set("a")) + user + same)).toEqual([
    "t",
    "user",
  ]);
});
