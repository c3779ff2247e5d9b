import { expect, test } from "vitest";
import { parseCib } from "../cib.ts";
import { parseWord } from "../values.ts";
import { attribute, descendants } from "../xml/element.ts";
import { clusterValue, readClusterOption, readMeta, readOperationOption } from "./read-option.ts";

const cib = (options: string, resources = "", constraints = ""): string =>
  `<cib admin_epoch="0" epoch="0" num_updates="0" validate-with="pacemaker-3.9"><configuration>
    <crm_config><cluster_property_set id="o">${options}</cluster_property_set></crm_config><nodes/>
    <resources>${resources}</resources><constraints>${constraints}</constraints>
  </configuration><status/></cib>`;

function loaded(text: string) {
  const parsed = parseCib(text);
  if (!parsed.ok) throw new Error(parsed.error.issues.map(({ message }) => message).join("\n"));
  return parsed.value;
}

test.each([
  { name: "no-quorum-policy", text: "Freeze", want: "freeze" },
  { name: "no-quorum-policy", text: "STOP", want: "stop" },
  { name: "no-quorum-policy", text: "frozen", want: "stop" },
  { name: "no-quorum-policy", text: null, want: "stop" },
  { name: "maintenance-mode", text: "True", want: true },
  { name: "symmetric-cluster", text: "OFF", want: false },
  { name: "symmetric-cluster", text: "perhaps", want: true },
  { name: "stonith-timeout", text: " 10 s", want: 10_000 },
  { name: "stonith-timeout", text: "soon", want: 60_000 },
  { name: "stonith-watchdog-timeout", text: "30 seconds", want: 30_000 },
  { name: "stonith-watchdog-timeout", text: "-1", want: -1 },
  { name: "batch-limit", text: "many", want: 0 },
] as const)("$name=$text means $want", ({ name, text, want }) =>
  expect(readClusterOption(name, text)).toBe(want),
);

test.each([
  { name: "is-managed", text: "No", want: false },
  { name: "is-managed", text: "never", want: true },
  { name: "target-role", text: "STOPPED", want: "Stopped" },
  { name: "target-role", text: "gone", want: null },
  { name: "migration-threshold", text: "-5", want: 1 },
  { name: "failure-timeout", text: " 10 s", want: 10_000 },
  { name: "clone-max", text: "-2", want: 0 },
] as const)("meta-attribute $name=$text means $want", ({ name, text, want }) =>
  expect(readMeta(name, text)).toBe(want),
);

test.each([
  { name: "enabled", text: "False", want: false },
  { name: "on-fail", text: "Block", want: "block" },
  { name: "on-fail", text: "nothing", want: "nothing" },
  { name: "timeout", text: "PT5S", want: 20_000 },
  { name: "start-delay", text: "99999999", want: 2 ** 31 - 1 },
] as const)("operation option $name=$text means $want", ({ name, text, want }) =>
  expect(readOperationOption(name, text)).toBe(want),
);

test("#default cancels a value from a higher-precedence set, but not from a lower one", () => {
  const pair = (id: string, value: string): string =>
    `<nvpair id="${id}" name="no-quorum-policy" value="${value}"/>`;
  const first = `${pair("a", "#default")}</cluster_property_set><cluster_property_set id="p" score="-1">`;
  expect(clusterValue(loaded(cib(first + pair("b", "Suicide"))).cib, "no-quorum-policy")).toBe(
    "suicide",
  );
  const last = `${pair("a", "freeze")}</cluster_property_set><cluster_property_set id="p" score="-1">`;
  expect(clusterValue(loaded(cib(last + pair("b", "#DEFAULT"))).cib, "no-quorum-policy")).toBe(
    "stop",
  );
});

test("enum values get their canonical spelling, and an option's newer name wins", () => {
  expect(parseWord("MASTER", ["Promoted", "Master"])).toBe("Master");
  const older = `<nvpair id="a" name="stonith-action" value="Reboot"/>`;
  const newer = `<nvpair id="b" name="fencing-action" value="Off"/>`;
  expect(clusterValue(loaded(cib(older)).cib, "stonith-action")).toBe("reboot");
  expect(clusterValue(loaded(cib(older + newer)).cib, "stonith-action")).toBe("off");
});

test("attribute values in another letter case are normalized", () => {
  const op = `<op id="m" name="monitor" interval="10s" on-fail="Block" role="master" enabled="True"/>`;
  const resources = `<primitive id="r" class="OCF" provider="x" type="Dummy"><operations>${op}</operations></primitive>`;
  const order = `<rsc_order id="q" first="r" then="r" kind="mandatory" first-action="START"/>`;
  const { cib: read, issues } = loaded(cib("", resources, order));
  const own = [...descendants(read.root)].find((element) => element.name === "op")!;
  expect(["on-fail", "role", "enabled"].map((name) => attribute(own, name))).toEqual([
    "block",
    "Master",
    "true",
  ]);
  expect(issues.filter(({ severity }) => severity === "error")).toEqual([]);
});

test("an unknown enum value is still an error", () => {
  const op = `<op id="m" name="monitor" interval="10s" on-fail="Blocked"/>`;
  const resources = `<primitive id="r" class="ocf" provider="x" type="Dummy"><operations>${op}</operations></primitive>`;
  expect(parseCib(cib("", resources)).ok).toBe(false);
});
