/** Tests how events are grouped into incidents. */
import { parseCib } from "@quorate/cib";
import type { ClusterEvent, NodeName } from "@quorate/core";
import { expect, test } from "vitest";
import { withIncident } from "./incidents.ts";
import { type Replica, createReplica } from "../state/replica.ts";

const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/><resources>
  <group id="web"><primitive id="ip" class="ocf" provider="x" type="y"/></group>
  <primitive id="db" class="ocf" provider="x" type="y"/></resources><constraints/></configuration><status/></cib>`;

function fresh(featureLevel = 4): Replica {
  const parsed = parseCib(CIB);
  if (!parsed.ok) throw new Error("the CIB has errors");
  const replica = createReplica(["a", "b", "c"] as NodeName[], parsed.value.cib);
  return Object.assign(replica, { featureLevel });
}

/**
 * Each line is one log entry with events `TYPE NODE/RESOURCE`, joined by `+`. Returns their
 * incident ids.
 */
function output(lines: readonly string[], replica = fresh(), minutes = 0): string {
  const incidents = lines.flatMap((line, at) =>
    line.split(" + ").map((text, ordinal) => {
      const [type = "", about = "/"] = text.split(" ");
      const [node = "", resource = ""] = about.split("/");
      const event = { index: at + 1, ordinal, type, atMs: at * minutes * 60_000 };
      const place = { node: node || null, resource: resource || null };
      if (type === "node.lost" && resource !== "") {
        replica.displaced.set(resource, { from: node as NodeName, sinceMs: event.atMs });
      }
      const whole = { ...event, ...place, severity: "info", message: "", data: {} };
      return withIncident(replica, whole as ClusterEvent).incident ?? "-";
    }),
  );
  return incidents.join(" ");
}

const FAILOVER = [
  "node.lost a/web",
  "quorum.view",
  "fencing.started a",
  "fencing.succeeded a",
  "resource.started b/ip",
  "group.failover-completed b/web",
  "node.up a",
  "node.joined a",
  "resource.started a/db",
];

test.each([
  { name: "a failover", lines: FAILOVER, want: "1.0 - 1.0 1.0 1.0 1.0 1.0 1.0 -" },
  {
    name: "two nodes lost at once",
    lines: ["node.lost a/web + node.lost b", "fencing.succeeded b", "resource.started c/ip"],
    want: "1.0 1.0 1.0 1.0",
  },
  {
    name: "another node lost later",
    lines: ["node.lost a", "node.lost b", "fencing.started a", "fencing.started b"],
    want: "1.0 2.0 1.0 2.0",
  },
  {
    name: "a resource failure and its recovery",
    lines: ["resource.failed a/ip", "resource.stopped a/ip", "resource.started a/ip"],
    want: "1.0 1.0 1.0",
  },
  {
    name: "a later failure of the same resource",
    lines: ["resource.failed a/ip", "transition.completed", "resource.failed a/ip"],
    want: "1.0 - 3.0",
  },
  {
    name: "a transition that ends before the failover does",
    lines: ["node.lost a/web", "transition.completed", "resource.started b/ip"],
    want: "1.0 - 1.0",
  },
  {
    name: "a node that is fenced on request",
    lines: ["fencing.started a", "node.lost a", "fencing.succeeded a"],
    want: "1.0 1.0 1.0",
  },
])("$name", ({ lines, want }) => {
  expect(output(lines)).toBe(want);
});

test("an incident expires after an hour, and none exists below feature level 4", () => {
  expect(output(["node.lost a", "fencing.failed a", "fencing.failed a"], fresh(), 40)).toBe(
    "1.0 1.0 -",
  );
  expect(output(FAILOVER, fresh(3))).toBe("- - - - - - - - -");
});
