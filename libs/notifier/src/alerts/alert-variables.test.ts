import { type ClusterEvent, EVENT_CATALOGUE, type EventType } from "@quorate/core";
import { expect, test } from "vitest";
import { ALERT_KINDS, type AlertRecipient, EVENTS_OF_ALERTS } from "./alert-recipients.ts";
import { alertVariables } from "./alert-variables.ts";

const RECIPIENT: AlertRecipient = {
  name: "alerts/file/log",
  path: "/x",
  value: "/var/log/alerts",
  timeoutMs: 30_000,
  timestampFormat: "%Y-%m-%d,%H:%M:%S.%01N",
  parameters: {},
  kinds: ALERT_KINDS,
  attributes: null,
};
const CONTEXT = {
  node: "node1",
  offsetMinutes: 60,
  nodeId: (name: string): string => (name === "node2" ? "2" : ""),
};

/** Builds an event from the catalogue's example for its type. */
const example = (type: EventType, data: Readonly<Record<string, string>> = {}): ClusterEvent => {
  const { severity, example: one } = EVENT_CATALOGUE[type];
  const { node, resource, message } = { node: null, resource: null, ...one };
  const place = { index: 812, ordinal: 3, atMs: Date.parse("2027-01-04T02:30:26.492Z") };
  return { ...place, type, severity, node, resource, message, data: { ...one.data, ...data } };
};

const variables = (event: ClusterEvent, recipient = RECIPIENT): Readonly<Record<string, string>> =>
  alertVariables(event, recipient, CONTEXT) ?? {};

/** Returns the event's variables, except for those common to all alerts. */
const own = (event: ClusterEvent): Readonly<Record<string, string>> => {
  const common = /^CRM_alert_(?:recipient|version|timestamp.*|node_sequence)$/;
  const some = Object.entries(variables(event)).filter(
    ([name]) => name.startsWith("CRM_alert_") && !common.test(name),
  );
  return Object.fromEntries(some.map(([name, value]) => [name.replace("CRM_alert_", ""), value]));
};

test("sets the recipient and the timestamp under both variable prefixes", () => {
  const common = {
    recipient: "/var/log/alerts",
    version: "2.1.5",
    node_sequence: "8120003",
    timestamp: "2027-01-04,03:30:26.4",
    timestamp_epoch: "1799029826",
    timestamp_usec: "492000",
    kind: "node",
    node: "node2",
    nodeid: "2",
    desc: "lost",
  };
  const both = Object.entries(common).flatMap(([name, value]) => [
    [`CRM_alert_${name}`, value],
    [`CRM_notify_${name}`, value],
  ]);
  expect(variables(example("node.lost"))).toEqual(Object.fromEntries(both));
});

const fencing = { kind: "fencing", node: "node2", task: "st_notify_fence" };
const resource = { kind: "resource", interval: "0", rc: "0", target_rc: "0", status: "0" };

test.each([
  { event: example("node.up"), want: { kind: "node", node: "node2", nodeid: "2", desc: "member" } },
  { event: example("node.left"), want: { kind: "node", node: "node2", nodeid: "2", desc: "lost" } },
  {
    event: example("fencing.succeeded"),
    want: {
      ...fencing,
      rc: "0",
      desc: "Operation reboot of node2 by node1 for quorate@node1: OK (ref=19.1.node2.1797893426000)",
    },
  },
  {
    event: example("fencing.failed", { outcome: "failed" }),
    want: {
      ...fencing,
      rc: "-201",
      desc: "Operation reboot of node2 by node1 for quorate@node1: Error (pdu plug 2: off: no answer) (ref=19.1.node2.1797893426000)",
    },
  },
  { event: example("fencing.failed"), want: { rc: "-62" } },
  {
    event: example("fencing.confirmed"),
    want: { ...fencing, desc: "Operation off of node2 by a human for root: OK (ref=812.3)" },
  },
  {
    event: example("resource.started"),
    want: { ...resource, node: "node1", rsc: "web-ip", task: "start", desc: "ok", exec_time: "52" },
  },
  { event: example("resource.migrated"), want: { ...resource, task: "migrate_from" } },
  {
    event: example("resource.failed", { execMs: "31" }),
    want: {
      kind: "resource",
      node: "node2",
      rsc: "web-server",
      task: "monitor",
      interval: "5000",
      rc: "7",
      target_rc: "0",
      status: "0",
      desc: "not running",
      exec_time: "31",
    },
  },
  {
    event: example("resource.failed", { status: "timeout", rc: "1" }),
    want: { status: "2", rc: "1", desc: "Timed Out" },
  },
])("$event.type gives $want", ({ event, want }) => expect(own(event)).toMatchObject(want));

test("reports a test event as a membership alert for the local node", () => {
  const want = { kind: "node", node: "node1", desc: "member" };
  expect(own(example("notifier.test"))).toMatchObject(want);
});

test("omits variables that do not apply", () => {
  expect(Object.keys(own(example("node.lost")))).toEqual(["kind", "node", "nodeid", "desc"]);
});

test("produces variables for exactly the event types that belong to an alert kind", () => {
  const told = Object.values(EVENTS_OF_ALERTS).flat();
  const types = Object.keys(EVENT_CATALOGUE) as EventType[];
  const speaking: readonly string[] = types.filter(
    (type) => alertVariables(example(type, { member: "true" }), RECIPIENT, CONTEXT) !== null,
  );
  expect(speaking.filter((type) => type !== "notifier.test").toSorted()).toEqual(told.toSorted());
});

test("reports only the selected attributes", () => {
  const event = example("node.attribute-changed", { name: "pingd", value: "0" });
  expect(own(event)).toMatchObject({ attribute_name: "pingd", attribute_value: "0" });
  expect(variables(event, { ...RECIPIENT, attributes: ["standby"] })).toEqual({});
  expect(variables(event, { ...RECIPIENT, attributes: ["pingd"] })).not.toEqual({});
});

test("passes agent parameters without a prefix and lets them override other variables", () => {
  const parameters = { trap_community: "ha", CRM_alert_version: "9" };
  expect(variables(example("node.lost"), { ...RECIPIENT, parameters })).toMatchObject(parameters);
});

test("a member that is fenced is reported as lost, and a lost node is not reported again", () => {
  const ofMember = variables(example("fencing.started", { member: "true" }));
  expect(ofMember).toMatchObject({ CRM_alert_kind: "node", CRM_alert_desc: "lost" });
  expect(alertVariables(example("fencing.started"), RECIPIENT, CONTEXT)).toBeNull();
});
