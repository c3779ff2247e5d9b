import { parseXml } from "@quorate/cib";
import { expect, test } from "vitest";
import { type AlertRecipient, alertRecipients, alertRoute } from "./alert-recipients.ts";

const read = (alerts: string): readonly AlertRecipient[] => {
  const parsed = parseXml(`<configuration><alerts>${alerts}</alerts></configuration>`);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  return alertRecipients(parsed.value);
};

const pairs = (kind: string, id: string, values: Readonly<Record<string, string>>): string => {
  const inner = Object.entries(values).map(
    ([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`,
  );
  return `<${kind}_attributes id="${id}">${inner.join("")}</${kind}_attributes>`;
};

test("treats an alert without recipients as one recipient with Pacemaker's defaults", () => {
  expect(read(`<alert id="log" path="/usr/local/bin/log.sh"/>`)).toEqual([
    {
      name: "alerts/log",
      path: "/usr/local/bin/log.sh",
      value: "",
      timeoutMs: 30_000,
      timestampFormat: "%H:%M:%S.%06N",
      parameters: {},
      kinds: ["node", "fencing", "resource"],
      attributes: null,
    },
  ]);
});

test("lets a recipient's settings override those of its alert", () => {
  const alert = `<alert id="mail" path="/x">
    ${pairs("meta", "m", { timeout: "15s", "timestamp-format": "%s" })}
    ${pairs("instance", "i", { email_sender: "ha@example.org", debug: "no" })}
    <recipient id="ada" value="ada@example.org">
      ${pairs("meta", "am", { "timestamp-format": "%c" })}
      ${pairs("instance", "ai", { debug: "yes" })}
    </recipient>
    <recipient id="bob" value="bob@example.org"/>
  </alert>`;
  const seen = read(alert).map(({ name, value, timeoutMs, timestampFormat, parameters }) => [
    name,
    value,
    timeoutMs,
    timestampFormat,
    parameters,
  ]);
  const sender = { email_sender: "ha@example.org" };
  expect(seen).toEqual([
    ["alerts/mail/ada", "ada@example.org", 15_000, "%c", { ...sender, debug: "yes" }],
    ["alerts/mail/bob", "bob@example.org", 15_000, "%s", { ...sender, debug: "no" }],
  ]);
});

test.each([
  { select: "", want: ["node", "fencing", "resource"], names: null },
  { select: "<select/>", want: ["node", "fencing", "resource"], names: null },
  { select: "<select><select_fencing/><select_nodes/></select>", want: ["node", "fencing"] },
  { select: "<select><select_attributes/></select>", want: ["attribute"] },
  {
    select: `<select><select_attributes><attribute id="a" name="pingd"/></select_attributes></select>`,
    want: ["attribute"],
    names: ["pingd"],
  },
])("$select selects $want", ({ select, want, names = null }) => {
  const [one] = read(`<alert id="a" path="/x">${select}</alert>`);
  expect([one?.kinds, one?.attributes]).toEqual([want, names]);
});

test("disabling an alert disables all its recipients; disabling a recipient affects only that one", () => {
  const off = pairs("meta", "off", { enabled: "false" });
  const on = pairs("meta", "on", { enabled: "true" });
  const kinds = (alerts: string): readonly number[] => read(alerts).map((one) => one.kinds.length);
  const recipients = `<recipient id="r" value="1">${on}</recipient><recipient id="s" value="2"/>`;
  expect(kinds(`<alert id="a" path="/x">${off}${recipients}</alert>`)).toEqual([0, 0]);
  const one = `<recipient id="r" value="1">${off}</recipient><recipient id="s" value="2"/>`;
  expect(kinds(`<alert id="a" path="/x">${one}</alert>`)).toEqual([0, 3]);
});

test("resolves id-ref, skips sets with rules, and prefers the higher score", () => {
  const alerts = `<alert id="a" path="/x">
      <meta_attributes id="night" score="9"><rule id="r" score="1"/>
        <nvpair id="n" name="timeout" value="1s"/></meta_attributes>
      <meta_attributes id="low" score="1"><nvpair id="l" name="timeout" value="2s"/></meta_attributes>
      <meta_attributes id="high" score="2"><nvpair id="h" name="timeout" value="3s"/></meta_attributes>
    </alert>
    <alert id="b" path="/x"><meta_attributes id-ref="low"/></alert>`;
  expect(read(alerts).map(({ timeoutMs }) => timeoutMs)).toEqual([3_000, 2_000]);
});

test("routes the event types that the alert selects", () => {
  const [one] = read(`<alert id="a" path="/x"><select><select_nodes/></select></alert>`);
  expect(alertRoute(one!)).toEqual({
    name: "alerts/a",
    match: ["node.up", "node.left", "node.lost", "fencing.started"],
    severityMin: "info",
  });
});
