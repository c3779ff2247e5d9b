import { type AdvisedOperation, type XmlElement, parseCib } from "@quorate/cib";
import { type ChangeMode, changeConfiguration, withAdvisedOperations } from "@quorate/operations";
import { expect, test } from "vitest";
import { printConfiguration } from "./print/print-configuration.ts";
import { readStatements } from "./read/read-statements.ts";

const action = (name: string, timeoutS: number, more = {}): AdvisedOperation => ({
  name,
  timeoutMs: timeoutS * 1_000,
  intervalMs: null,
  role: null,
  depth: 0,
  ...more,
});
const ADVICE = [
  action("start", 60),
  action("stop", 40),
  action("monitor", 30, { intervalMs: 10_000 }),
  action("monitor", 90, { intervalMs: 60_000, depth: 10 }),
  action("meta-data", 5),
];

function cib(resources = "", defaults = ""): XmlElement {
  const parsed =
    parseCib(`<cib admin_epoch="0" epoch="0" num_updates="0" validate-with="pacemaker-3.9">
    <configuration><crm_config/><nodes/><resources>${resources}</resources><constraints/>${defaults}
    </configuration><status/></cib>`);
  if (!parsed.ok) throw new Error(parsed.error.issues.map(({ message }) => message).join("\n"));
  return parsed.value.cib.root;
}

function applied(before: XmlElement, text: string, mode: ChangeMode = "create"): XmlElement {
  const changed = changeConfiguration(before, readStatements(text).statements, mode);
  if (!changed.ok) throw new Error(changed.error.issues.map(({ message }) => message).join("\n"));
  return withAdvisedOperations(before, changed.value, () => ADVICE);
}

const operations = (root: XmlElement): string[] =>
  printConfiguration(root, ["web"])
    .text.split(/\s*\\?\n\s*/)
    .filter((line) => line.startsWith("op "))
    .map((line) => line.slice(3));

const ALL = ["monitor interval=10s timeout=30s", "start timeout=60s", "stop timeout=40s"];

test.each([
  { text: "", want: ALL },
  {
    text: "op monitor interval=5s timeout=7s op stop timeout=99",
    want: ["monitor interval=5s timeout=7s", "start timeout=60s", "stop timeout=99"],
  },
  { text: "op monitor interval=5s", want: ["monitor interval=5s timeout=30s", ...ALL.slice(1)] },
])(
  "a new resource gets the advised operations that its definition omits: $text",
  ({ text, want }) => {
    expect(operations(applied(cib(), `primitive web nginx ${text}`)).toSorted()).toEqual(want);
  },
);

test("a longer timeout in op_defaults replaces the agent's advice", () => {
  const defaults = `<op_defaults><meta_attributes id="d"><nvpair id="t" name="timeout" value="10min"/></meta_attributes></op_defaults>`;
  expect(operations(applied(cib("", defaults), "primitive web nginx"))).toEqual([
    "monitor interval=10s",
  ]);
});

test.each(["update", "replace"] as const)(
  "applying the same text again changes nothing: %s",
  (mode) => {
    const text = "primitive web nginx params port=1";
    const first = applied(cib(), text, mode);
    expect(applied(first, text, mode)).toEqual(first);
    expect(operations(applied(first, "primitive web nginx params port=2", mode))).toHaveLength(3);
  },
);

test("an existing resource gets no advised operations, even if it is redefined", () => {
  const old = cib(`<primitive id="web" class="ocf" provider="heartbeat" type="nginx"/>`);
  expect(operations(applied(old, "primitive other nginx"))).toEqual([]);
  expect(operations(applied(old, "primitive web nginx params port=2", "update"))).toEqual([]);
});
