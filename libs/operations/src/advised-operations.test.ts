import {
  type AdvisedOperation,
  type XmlElement,
  child,
  findById,
  parseCib,
  parseXml,
} from "@quorate/cib";
import { expect, test } from "vitest";
import { withAdvisedOperations } from "./advised-operations.ts";
import { changeConfiguration } from "./change-configuration.ts";
import type { ChangeMode } from "./statement.ts";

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
  const statement = { kind: "define", element: parseXml(text).value, word: { text, place: null } };
  const changed = changeConfiguration(before, [statement], mode);
  if (!changed.ok) throw new Error(changed.error.issues.map(({ message }) => message).join("\n"));
  return withAdvisedOperations(before, changed.value, () => ADVICE, {
    redefined: new Set([statement.element.attributes.id]),
    isExact: false,
  });
}

const nginx = (id: string, content = ""): string =>
  `<primitive id="${id}" class="ocf" provider="heartbeat" type="nginx">${content}</primitive>`;
const onPort = (port: number): string =>
  nginx("web", `<instance_attributes><nvpair name="port" value="${port}"/></instance_attributes>`);

/** The operations of `web`, without their ids and intervals of zero. */
function operations(root: XmlElement): string[] {
  return (child(findById(root, "web"), "operations")?.children ?? []).map(({ attributes }) => {
    const pairs = Object.entries(attributes).map((pair) => pair.join("="));
    const shown = pairs.filter((pair) => !/^(id=|name=|interval=0s?$)/.test(pair));
    return [attributes.name, ...shown.toSorted()].join(" ");
  });
}

const ALL = ["monitor interval=10s timeout=30s", "start timeout=60s", "stop timeout=40s"];

test.each([
  { text: "", want: ALL },
  {
    text: `<op name="monitor" interval="5s" timeout="7s"/><op name="stop" interval="0" timeout="99"/>`,
    want: ["monitor interval=5s timeout=7s", "start timeout=60s", "stop timeout=99"],
  },
  {
    text: `<op name="monitor" interval="5s"/>`,
    want: ["monitor interval=5s timeout=30s", ...ALL.slice(1)],
  },
])(
  "a new resource gets the advised operations that its definition omits: $text",
  ({ text, want }) => {
    expect(
      operations(
        applied(cib(), nginx("web", text && `<operations>${text}</operations>`)),
      ).toSorted(),
    ).toEqual(want);
  },
);

test("a longer timeout in op_defaults replaces the agent's advice", () => {
  const defaults = `<op_defaults><meta_attributes id="d"><nvpair id="t" name="timeout" value="10min"/></meta_attributes></op_defaults>`;
  expect(operations(applied(cib("", defaults), nginx("web")))).toEqual(["monitor interval=10s"]);
});

test.each(["update", "replace"] as const)(
  "applying the same text again changes nothing: %s",
  (mode) => {
    const text = onPort(1);
    const first = applied(cib(), text, mode);
    expect(applied(first, text, mode)).toEqual(first);
    expect(operations(applied(first, onPort(2), mode))).toHaveLength(3);
  },
);

test("an existing resource gets no advised operations, even if it is redefined", () => {
  const old = cib(`<primitive id="web" class="ocf" provider="heartbeat" type="nginx"/>`);
  expect(operations(applied(old, nginx("other")))).toEqual([]);
  expect(operations(applied(old, onPort(2), "update"))).toEqual([]);
});
