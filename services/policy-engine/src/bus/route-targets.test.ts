import { expect, test } from "vitest";
import { lacksBus } from "./route-targets.ts";

test.each([
  { name: "the default", want: false },
  { name: "servers with qualified names", server: "n2.example.com", want: false },
  { name: "external servers", server: "bus.example.com", want: true },
  { name: "link-local addresses", address: "fe80::2%eth1", want: true },
  { name: "no NATS link", natsLink: false, want: true },
])("with $name, the second link lacks the bus: $want", (given) => {
  const { server = "10.0.0.2", address = "10.1.0.2", natsLink = true, want } = given;
  const links = [
    { name: "lan", addresses: { n1: "10.0.0.1", n2: "10.0.0.2" } },
    { name: "san", addresses: { n1: "10.1.0.1", n2: address } },
  ];
  const config = {
    node: "n1",
    nodes: [{ name: "n2", address: "10.0.0.2" }],
    nats: { servers: [`nats://${server}:4222`] },
    membership: { natsLink, links },
  };
  expect(["lan", "san", "nats"].map((link) => lacksBus(config, "n2", link))).toEqual([
    false,
    want,
    false,
  ]);
});
