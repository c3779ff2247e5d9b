import type { ResourceState } from "@quorate/scheduler";
import { expect, test } from "vitest";
import { pendingResources } from "./pending-resources.ts";

function resource(id: string, parent: string | null, ...runningOn: string[]): ResourceState {
  const [configId = ""] = id.split(":");
  return {
    id,
    configId,
    parent,
    runningOn,
    anonymous: id !== configId,
  } as Partial<ResourceState> as ResourceState;
}

const RESOURCES = [
  resource("db", null, "a"),
  resource("web:0", "webs", "b"),
  resource("web:1", "webs"),
  resource("web:2", "webs"),
  resource("fs:0", "g:0"),
  resource("app:0", "g:0"),
  resource("fs:1", "g:1", "c"),
  resource("app:1", "g:1"),
];

test.each([
  { given: "stop db a", want: "db Stopping a" },
  { given: "promote web b", want: "web:0 Promoting b" },
  { given: "start web a, start web c", want: "web:1 Starting a, web:2 Starting c" },
  { given: "start app c, start fs a", want: "app:1 Starting c, fs:0 Starting a" },
  { given: "start gone a", want: "" },
])("$given: $want", ({ given, want }) => {
  const operations = given.split(", ").map((line) => {
    const [task = "", id = "", node = ""] = line.split(" ");
    return { task, resource: id, node };
  });
  const found = [...pendingResources(RESOURCES, operations)];
  const lines = found.map(([id, one]) => `${id} ${one.pendingTask} ${one.pendingNode}`);
  expect(lines.join(", ")).toBe(want);
});
