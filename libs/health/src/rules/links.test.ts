import { expect, test } from "vitest";
import { linkFindings } from "./links.ts";

/** `ab` is a fault that a sees with b. */
function faults(link: string, pairs: string, busPort?: number) {
  return pairs
    .split(" ")
    .map(([node, peer]) => ({ node, peer, link, ...(busPort && { busPort }) }));
}

const ALL = "ab ac ba bc ca cb";
const OF_C = "ac bc ca cb";

test.each([
  ["a dead switch", faults("san", ALL), ["null: Link san is down between a, b and c"]],
  [
    "a pulled cable, which also breaks the routes",
    [...faults("lan", OF_C), ...faults("nats", OF_C)],
    ["c: Link lan is down from c to a and b"],
  ],
  [
    "a node that only receives nothing",
    faults("lan", "ca cb"),
    ["c: Link lan is down from c to a and b"],
  ],
  ["one broken path", faults("lan", "ab ba"), ["null: Link lan is down between a and b"]],
  [
    "two faults",
    [...faults("lan", OF_C), ...faults("san", ALL)],
    ["c: Link lan is down from c to a and b", "null: Link san is down between a, b and c"],
  ],
  [
    "a path that fails one way, and so breaks the connection back",
    [...faults("san", "ab"), ...faults("san", "ba", 4_222)],
    ["null: Link san is down between a and b"],
  ],
  [
    "a closed port",
    faults("san", ALL, 4_222),
    [
      "null: The bus cannot use link san between a, b and c, so a broken cable can get a node fenced",
    ],
  ],
  ["broken routes", faults("nats", OF_C), ["c: The nats-servers have no route from c to a and b"]],
])("reports %s", (_, given, want) => {
  expect([...linkFindings(given)].map(({ node, summary }) => `${node}: ${summary}`)).toEqual(want);
});
