import { expect, test } from "vitest";
import { listIncidents } from "../incident-reader.ts";

/** Each row is `SECOND TYPE NODE RESOURCE`, the facts, and the row that began its incident. */
function incidentsOf(rows) {
  const events = rows.map(([line, data = {}, began], index) => {
    const [second, type, node = null, resource = null] = line.split(" ");
    const incident = began === undefined ? {} : { incident: `${began}.0` };
    return { index, ordinal: 0, atMs: second * 1e3, type, node, resource, data, ...incident };
  });
  return listIncidents({
    listEvents: async () => ({ events: events.toReversed(), nextPage: null }),
  });
}

const RESTORED = { durationMs: "90000", policy: "stop" };
const OUTAGE = [
  ["101 node.lost e", { reason: "silent on nats for 91000 ms" }, 0],
  ["12 resource.stopped a web", { reason: "no-quorum" }],
  ["100 quorum.restored a", RESTORED],
  ["100 quorum.restored b", RESTORED],
  ["102 fencing.succeeded e", {}, 0],
  ["103 resource.started b db", {}, 0],
  ["103 group.failover-completed b db", { from: "e" }, 0],
];

test("a period without quorum is one incident, from its beginning", async () => {
  const later = ["500 node.lost b", { reason: "silent on nats for 900 ms" }, 8];
  expect(await incidentsOf([...OUTAGE, ["104 resource.started a web"], later])).toMatchObject([
    { title: "b was lost" },
    {
      atMs: 10_000,
      title: "a, b had no quorum, and e was lost",
      outcome: { label: "Services were down", tone: "warning" },
      resources: ["web", "db"],
    },
  ]);
});

test("it stays critical until each service runs again", async () => {
  expect(await incidentsOf(OUTAGE)).toMatchObject([
    { outcome: { label: "web was not restarted" } },
  ]);
});

test("a period that ended before the policy applied is no incident", async () => {
  expect(await incidentsOf([["9 quorum.restored a", { ...RESTORED, policy: "" }]])).toEqual([]);
});
