import { secretReferences } from "@quorate/core";
import { expect, test } from "vitest";
import { parseXml } from "../xml/parse-xml.ts";
import { secretErrors, secretUses } from "./secret-parameters.ts";

const set = (name, value = "secret:db", tag = "instance_attributes") =>
  `<${tag} id="s"><nvpair id="p" name="${name}" value="${value}"/></${tag}>`;

function primitive(agent, inner = "") {
  const [provider, type] = agent.split(":");
  return `<primitive id="a" class="ocf" provider="${provider}" type="${type}">${inner}</primitive>`;
}

const rootOf = (resources, more = "") =>
  parseXml(`<cib><configuration><resources>${resources}</resources>${more}</configuration></cib>`)
    .value;

test.each([
  ["heartbeat:mysql", "test_passwd", "secret:db", "resolved"],
  ["site:app", "url", "secret:db", "resolved"],
  ["quorate:mariadb", "replication_passwd", "secret:db", "resolved"],
  ["quorate:mariadb", "datadir", "secret:db", "refused"],
  ["heartbeat:Filesystem", "options", "secret:db", "refused"],
  ["heartbeat:LVM-activate", "vgname", "secret:db", "refused"],
  ["site:app", "device", "secret:db", "refused"],
  ["site:app", "ip", "secret:db", "refused"],
  ["site:app", "pidfile", "secret:db", "refused"],
  ["site:app", "quorate_watch", "secret:db", "refused"],
  ["heartbeat:Filesystem", "device", "secret:/export", "literal"],
  ["site:app", "url", "secret:../keys/cluster.key", "literal"],
])("%s %s=%s is %s", (agent, parameter, value, want) => {
  const root = rootOf(primitive(agent, set(parameter, value)));
  const [provider, type] = agent.split(":");
  const call = { agent: { class: "ocf", provider, type }, parameters: { [parameter]: value } };
  const resolved = Number(want === "resolved");
  expect([secretReferences(call).length, secretUses(root).length]).toEqual([resolved, resolved]);
  expect(secretErrors(root, 10).map(({ message }) => message)).toEqual(
    want === "refused" ? [expect.stringContaining(`${parameter} cannot be a secret`)] : [],
  );
});

test.each([
  [`<group id="g">${set("device")}${primitive("site:app")}</group>`, ""],
  [primitive("site:app"), `<rsc_defaults>${set("device")}</rsc_defaults>`],
  [
    `<template id="t" class="ocf" provider="heartbeat" type="ZFS"/><primitive id="a" template="t">${set("pool")}</primitive>`,
    "",
  ],
])("an inherited parameter or agent is refused too (%#)", (resources, more) => {
  expect(secretErrors(rootOf(resources, more), 10)).toHaveLength(1);
});

test("a meta attribute names no secret", () => {
  const root = rootOf(primitive("site:app", set("password", "secret:db", "meta_attributes")));
  expect(secretUses(root)).toEqual([]);
});
