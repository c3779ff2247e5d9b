import { expect, test } from "vitest";
import { parseXml } from "../xml/parse-xml.ts";
import { serializeXml } from "../xml/serialize-xml.ts";
import { maskSecrets, secretValues } from "./mask-secrets.ts";

function documentOf(resources, status = "") {
  const parsed = parseXml(
    `<cib><configuration><nodes/><resources>${resources}</resources></configuration><status>${status}</status></cib>`,
  );
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  return parsed.value;
}

const set = (id, name, value = "s3cret") =>
  `<instance_attributes id="${id}"><nvpair id="${id}-p" name="${name}" value="${value}"/></instance_attributes>`;
const privateParameters = ({ attributes }) => new Set(attributes.type === "A" ? ["licence"] : []);

test.each([
  ["its own parameter", `<primitive id="a" type="A">${set("s", "licence")}</primitive>`],
  ["from its group", `<group id="g">${set("s", "licence")}<primitive id="a" type="A"/></group>`],
  [
    "with the agent in its template",
    `<template id="t" type="A"/><primitive id="a" template="t">${set("s", "licence")}</primitive>`,
  ],
  [
    "in an operation",
    `<primitive id="a" type="A"><operations><op id="o">${set("s", "licence")}</op></operations></primitive>`,
  ],
  [
    "from the set of another resource",
    `<primitive id="b" type="B">${set("s", "licence")}</primitive><primitive id="a" type="A"><instance_attributes id-ref="s"/></primitive>`,
  ],
  [
    "from a pair with another name",
    `<primitive id="b" type="B">${set("s", "other")}</primitive><primitive id="a" type="A"><instance_attributes id="i"><nvpair id-ref="s-p" name="licence"/></instance_attributes></primitive>`,
  ],
  [
    "in the options of a bundle",
    `<bundle id="u"><docker options="-e DB_PASSWORD=s3cret"/></bundle>`,
  ],
])("a resource's secret is masked: %s", (_name, resources) => {
  const root = documentOf(resources);
  expect(serializeXml(maskSecrets(root, { privateParameters }))).not.toContain("s3cret");
  expect(secretValues(root, { privateParameters })).toEqual(["s3cret"]);
});

test("a tree without secrets is returned unchanged", () => {
  const root = documentOf(`<primitive id="b" type="B">${set("s", "licence")}</primitive>`);
  expect(maskSecrets(root, { privateParameters })).toBe(root);
});

test("the parameter digests of a resource with a secret are masked", () => {
  const history = (id) =>
    `<lrm_resource id="${id}"><lrm_rsc_op id="${id}-op" op-digest="hash-of-${id}"/></lrm_resource>`;
  const root = documentOf(
    `<primitive id="db">${set("s", "password")}</primitive><primitive id="ip">${set("t", "ip")}</primitive>`,
    history("db:1") + history("ip") + history("deleted"),
  );
  expect(serializeXml(maskSecrets(root)).match(/hash-of-\w+/g)).toEqual(["hash-of-ip"]);
});
