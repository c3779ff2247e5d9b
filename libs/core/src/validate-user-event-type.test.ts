import { expect, test } from "vitest";
import { alarmTypeError } from "./validate-user-event-type.ts";

test.each([
  "resource.alarm",
  "resource.too-slow",
  "node.too-hot",
  "group.late",
  "pvfs2.failover",
  "fs-instance-alarm",
  "Störung.platte",
  "x:y_z.1",
])("%s may be raised by users", (type) => expect(alarmTypeError(type)).toBeNull());

test.each([
  "fencing.succeeded",
  "fencing.anything",
  "Fencing.Succeeded",
  "node.lost",
  "node.votes",
  "node.up",
  "dc.elected",
  "quorum.view",
  "resource.started",
  "resource.failed",
  "group.failover-completed",
  "transition.completed",
  "cib.changed",
  "notifier.dead-letter",
  "policy.undecided",
])("%s is reserved for the cluster", (type) =>
  expect(alarmTypeError(type)).toMatch(/reserved for the cluster: use resource\.alarm/),
);

test.each([
  { name: "a space", type: "a b", want: /^invalid event type "a b":/ },
  { name: "a line break", type: "a\nb", want: /^invalid event type "a\\nb":/ },
  { name: "an empty string", type: "", want: /^invalid event type/ },
  { name: "an empty part", type: "a..b", want: /^invalid event type/ },
  { name: "a wildcard", type: "a.>", want: /^invalid event type/ },
  { name: "a right-to-left override", type: "a\u202Eb", want: /^invalid event type/ },
  {
    name: "far too long",
    type: "x".repeat(700_000),
    want: /^.{0,90}… *" has 700000 characters; the limit is 200$/,
  },
])("rejects an invalid type: $name", ({ type, want }) =>
  expect(alarmTypeError(type)).toMatch(want),
);
