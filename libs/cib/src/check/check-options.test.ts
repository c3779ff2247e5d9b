/**
 * The legal values come from Pacemaker 2.1.5's option metadata (such as `pacemaker-schedulerd
 * metadata`).
 */
import { describe, expect, test } from "vitest";
import { OPTIONS_WITHOUT_EFFECT } from "../options/obsolete-options.ts";
import { CLUSTER_OPTIONS } from "../options/option-table.ts";
import { parseXml } from "../xml/parse-xml.ts";
import { checkCib } from "./check-cib.ts";

function messages(config: string, resources = ""): string[] {
  const parsed =
    parseXml(`<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="0" num_updates="0"><configuration>
    <crm_config>${config}</crm_config><nodes/><resources>${resources}</resources><constraints/></configuration><status/></cib>`);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  return checkCib(parsed.value).map(({ severity, message }) => `${severity} ${message}`);
}

const pair = (name: string, value: string): string =>
  `<nvpair id="p" name="${name}" value="${value}"/>`;

/** Returns the messages about a cluster option's value, without the "has no effect" warning. */
function aboutCluster(name: string, value: string): string[] {
  const reported = messages(
    `<cluster_property_set id="o">${pair(name, value)}</cluster_property_set>`,
  );
  return reported.filter((message) => !message.includes("has no effect"));
}

function aboutResource(name: string, value: string): string[] {
  const set = `<meta_attributes id="m">${pair(name, value)}</meta_attributes>`;
  return messages(
    "",
    `<primitive id="a" class="ocf" provider="test" type="Dummy">${set}</primitive>`,
  );
}

/** Option names grouped by their type in Pacemaker, with valid and invalid values. */
const CLUSTER = {
  number: {
    names: [
      "batch-limit",
      "migration-limit",
      "node-action-limit",
      "node-health-base",
      "node-health-green",
      "node-health-red",
      "node-health-yellow",
      "pe-error-series-max",
      "pe-input-series-max",
      "pe-warn-series-max",
    ],
    good: ["0", "-1", "+7", "INFINITY", "+INFINITY", "-INFINITY"],
    bad: ["", "many", "infinity", "red"],
  },
  "positive number": {
    names: ["cluster-ipc-limit", "fencing-max-attempts", "stonith-max-attempts"],
    good: ["1", "10", "INFINITY"],
    bad: ["0", "-1", "-INFINITY", "often"],
  },
  time: {
    names: [
      "cluster-delay",
      "cluster-recheck-interval",
      "dc-deadtime",
      "election-timeout",
      "fencing-timeout",
      "join-finalization-timeout",
      "join-integration-timeout",
      "node-pending-timeout",
      "priority-fencing-delay",
      "shutdown-escalation",
      "shutdown-lock-limit",
      "stonith-timeout",
      "transition-delay",
    ],
    good: ["0", "60", "60s", "5min", "250ms", "2h", "PT5M"],
    bad: ["soon", "5 parsecs"],
  },
  "time of at most 10 minutes": {
    names: ["pause-tolerance"],
    good: ["0", "60", "60s", "5min", "250ms", "PT5M"],
    bad: ["soon", "5 parsecs"],
  },
  "time or negative": {
    names: ["fencing-watchdog-timeout", "stonith-watchdog-timeout"],
    good: ["0", "10s", "-1"],
    bad: ["soon"],
  },
  percentage: { names: ["load-threshold"], good: ["80%", "0%"], bad: ["80", "-1%", "most"] },
  boolean: {
    names: Object.keys(CLUSTER_OPTIONS).filter((name) => CLUSTER_OPTIONS[name]?.kind === "boolean"),
    good: ["true", "True", "on", "yes", "Y", "1", "false", "OFF", "no", "n", "0"],
    bad: ["", "maybe", "2"],
  },
} as const;

describe.each(Object.entries(CLUSTER))("cluster options of type %s", (_, { names, good, bad }) => {
  test.each(names)("%s", (name) => {
    for (const value of good) expect(aboutCluster(name, value), value).toEqual([]);
    for (const value of bad) {
      expect(aboutCluster(name, value), value).toEqual([
        expect.stringMatching(/^warning .*: expected .*; the default is used$/),
      ]);
    }
  });
});

test("every cluster option is in one of these groups, an enum, or free text", () => {
  const grouped = new Set<string>(Object.values(CLUSTER).flatMap(({ names }) => names));
  const others = Object.entries(CLUSTER_OPTIONS).filter(
    ([name, { kind }]) => !grouped.has(name) && typeof kind === "string",
  );
  expect(others.map(([, { kind }]) => kind).filter((kind) => kind !== "text")).toEqual([]);
});

describe("options without effect", () => {
  test.each([...OPTIONS_WITHOUT_EFFECT.keys()])("warns that %s has no effect", (name) => {
    expect(CLUSTER_OPTIONS).toHaveProperty(name);
    const reported = messages(
      `<cluster_property_set id="o">${pair(name, "#default")}</cluster_property_set>`,
    );
    expect(reported).toEqual([]);
    const given = messages(
      `<cluster_property_set id="o">${pair(name, "10")}</cluster_property_set>`,
    );
    expect(given).toContainEqual(
      expect.stringMatching(`^warning cluster option ${name} has no effect`),
    );
  });

  test("the warning says what Quorate does instead", () => {
    expect(
      messages(
        `<cluster_property_set id="o">${pair("fencing-max-attempts", "INFINITY")}</cluster_property_set>`,
      ),
    ).toEqual([
      "warning cluster option fencing-max-attempts has no effect: fencing is repeated until it succeeds",
    ]);
  });
});

test.each([
  { name: "migration-threshold", good: ["3", "INFINITY"], bad: "never", instead: "it counts as 0" },
  {
    name: "resource-stickiness",
    good: ["-5", "INFINITY", "-INFINITY"],
    bad: "much",
    instead: "it counts as 0",
  },
  { name: "priority", good: ["10", "-INFINITY"], bad: "high", instead: "it counts as 0" },
  { name: "clone-max", good: ["0", "3"], bad: "INFINITY", instead: "it counts as 0" },
  {
    name: "failure-timeout",
    good: ["60", "5min", "PT1H"],
    bad: "later",
    instead: "it counts as 0",
  },
  {
    name: "is-managed",
    good: ["yes", "OFF", "1"],
    bad: "sometimes",
    instead: "the default is used",
  },
  {
    name: "target-role",
    good: ["stopped", "Master", "Unpromoted"],
    bad: "gone",
    instead: "the default is used",
  },
])("meta-attribute $name", ({ name, good, bad, instead }) => {
  for (const value of good) expect(aboutResource(name, value), value).toEqual([]);
  expect(aboutResource(name, bad)).toEqual([
    expect.stringMatching(new RegExp(`^warning ${name}="${bad}": expected .*; ${instead}$`)),
  ]);
});

test.each(["stonith-watchdog-timeout", "fencing-watchdog-timeout"])("%s=-1 is accepted", (name) => {
  const set = `<cluster_property_set id="o">${pair(name, "-1")}</cluster_property_set>`;
  expect(messages(set)).toEqual([]);
});
