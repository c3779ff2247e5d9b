import { expect, test } from "vitest";
import { evaluateLink } from "./evaluate-preflight.ts";

const NODES = ["a", "b", "c"];

/** `pathOf` gives the differences from a working path, such as `ab`. */
function rows(pathOf, silent = ""): string[] {
  const nodes = NODES.map((node) => {
    const peers = NODES.filter((peer) => peer !== node).map((peer) => ({
      node: peer,
      links: [
        { link: "lan", isHeard: false, closedBusPort: null },
        { link: "san", isHeard: true, closedBusPort: null, ...pathOf(node + peer) },
      ],
    }));
    return { node, peers: node === silent ? null : peers };
  });
  return evaluateLink({ name: "san", port: 7_694 }, nodes).map(
    ({ level, node, text }) => `${level} ${node}: ${text}`,
  );
}

test("a working link has no fault, whatever the other links do", () => {
  expect(rows(() => ({}))).toEqual([]);
});

test("a closed port of the bus is an error", () => {
  expect(rows((path) => (path.endsWith("c") ? { closedBusPort: 4_222 } : {}))).toEqual([
    "error a: cannot connect to the nats-server of c on link san",
    "error b: cannot connect to the nats-server of c on link san",
  ]);
});

test("a link that the bus never uses is a warning", () => {
  expect(rows((path) => ({ lacksBus: path === "ab" }))).toEqual([
    "warning a: the bus cannot use link san",
  ]);
});

test("a dead link is not reported as a closed port too", () => {
  expect(rows(() => ({ isHeard: false, closedBusPort: 4_222 }))).toEqual(
    NODES.map((node) => `error ${node}: receives no heartbeats on link san`),
  );
});

test("a node that does not answer keeps the test from passing", () => {
  expect(rows(() => ({}), "b")).toEqual(["warning b: has not tested link san"]);
});
