import { expect, test } from "vitest";
import type { ClusterContext } from "./context-file.ts";
import { findContext, isBareHost, withPort } from "./find-context.ts";

const shop: ClusterContext = {
  cluster: "shop",
  user: "alice",
  addresses: ["10.0.0.1:7421", "[fe80::1]:7421", "Node3:9000"],
  ca: "",
  certificate: "",
  key: "",
};
const list = { present: null, contexts: { shop } };

test.each([
  { place: "shop", found: true, bare: true },
  { place: "10.0.0.1", found: true, bare: true },
  { place: "10.0.0.1:7421", found: true, bare: false },
  { place: "10.0.0.1:9000", found: false, bare: false },
  { place: "fe80::1", found: true, bare: true },
  { place: "[fe80::1]", found: true, bare: true },
  { place: "[fe80::1]:7421", found: true, bare: false },
  { place: "node3:9000", found: true, bare: false },
  { place: "10.0.0.2", found: false, bare: true },
  { place: "ipv4:10.0.0.2:1,10.0.0.3:1", found: false, bare: false },
  { place: "dns:///node2:7421", found: false, bare: false },
  { place: "toString", found: false, bare: true },
])("$place: found $found, bare host $bare", ({ place, found, bare }) => {
  expect([findContext(list, place) !== null, isBareHost(place)]).toEqual([found, bare]);
});

test("adds the default control port to an address without a port", () => {
  expect(["a", "a:1", "::1", "[::1]", "[::1]:2"].map(withPort)).toEqual([
    "a:7421",
    "a:1",
    "[::1]:7421",
    "[::1]:7421",
    "[::1]:2",
  ]);
});
