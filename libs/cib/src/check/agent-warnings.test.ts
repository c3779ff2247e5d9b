/** Resources against what their agents say of themselves. */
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
  { name: "all is right", resources: disk(set("device", "directory")), want: [] },
  {
    name: "a misspelt one that was required is told once",
    resources: disk(set("device", "directroy", "directroy")),
    want: ["disk: ocf:test:mount has no parameter directroy; did you mean directory?"],
  },
  {
    name: "a wrong value, but no secret",
    resources: disk(
      set("device", "directory").replace(
        "</",
        `<nvpair name="tries" value="a few"/><nvpair name="pin_password" value="s3cret"/></`,
      ),
    ),
    want: [
      'disk: ocf:test:mount takes no tries="a few": expected an integer',
      "disk: ocf:test:mount takes no pin_password=...: expected an integer",
    ],
  },
  {
    name: "what is like an older name means the newer one",
    resources: disk(set("device", "dirold")),
    want: ["disk: ocf:test:mount has no parameter dirold; did you mean directory?"],
  },
  {
    name: "a part of a name, and what is like no name",
    resources: disk(set("device", "directory", "netmask", "speed")),
    want: [
      "disk: ocf:test:mount has no parameter netmask; did you mean cidr_netmask?",
      "disk: ocf:test:mount has no parameter speed",
    ],
  },
  {
    name: "required ones that are missing, but for those with a default",
    resources: disk(""),
    want: ["disk: ocf:test:mount needs the parameters device, directory"],
  },
  { name: "the older name of one", resources: disk(set("device", "dir_old")), want: [] },
  {
    name: "what the manager gives, and what traces an agent",
    resources: disk(set("device", "directory", "OCF_CHECK_LEVEL", "trace_ra", "CRM_meta_timeout")),
    want: [],
  },
  {
    name: "from a template, which alone needs not have all",
    resources: `<template id="t" class="ocf" provider="test" type="mount">${set("device")}</template>
      ${disk(set("directory"), `template="t"`)}`,
    want: [],
  },
  {
    name: "from a group around it",
    resources: `<group id="g">${set("device")}${disk(set("directory"))}</group>`,
    want: [],
  },
  {
    name: "from another resource by id-ref, of a set and of a pair",
    resources: `${disk(`<instance_attributes id-ref="shared"/><instance_attributes id="own"><nvpair id-ref="dir"/></instance_attributes>`)}
      <primitive id="other"><instance_attributes id="shared"><nvpair name="device" value="1"/><nvpair id="dir" name="directory" value="1"/></instance_attributes></primitive>`,
    want: [],
  },
  {
    name: "a reference that leads nowhere: nobody knows what it would give",
    resources: disk(`<instance_attributes id-ref="nowhere"/>`),
    want: [],
  },
])("parameters: $name", ({ resources, want }) => {
  expect(warningsOf(resources)).toEqual(want);
});

test("an agent that is not here, and one of which nothing is known", () => {
  const said =
    "disk: ocf:test:mount is not installed on this machine; did you mean ocf:test:mount?";
  expect(warningsOf(disk(""), ABSENT)).toEqual([said]);
  expect(warningsOf(disk(set("speed")), null)).toEqual([]);
});

test("what changed: a new one, one that is another now, and the users of a template that is", () => {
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
