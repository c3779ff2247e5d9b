import { type ClusterNetwork, networkText } from "@quorate/core";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { parseConfig } from "./config.ts";
import { differenceNote } from "./network-differences.ts";

const NETWORK: ClusterNetwork = {
  nodes: [
    { name: "n1", address: "10.0.0.1", witness: false },
    { name: "n2", address: "10.0.0.2", witness: false },
  ],
  links: [{ name: "lan", port: 7_694, addresses: { n1: "10.0.0.1", n2: "10.0.0.2" } }],
  ports: { nats: 4_222, routes: 6_222, control: 7_421 },
};

const data = mkdtempSync(join(tmpdir(), "quorate-differences-"));
writeFileSync(join(data, "network.json"), networkText(NETWORK));
afterAll(() => rmSync(data, { recursive: true, force: true }));

const nodes = NETWORK.nodes.map(({ name, address }) => ({ name, address }));

test.each([
  { name: "no overrides", own: {}, want: null },
  {
    name: "overrides that equal the cluster's values",
    own: {
      nodes,
      nats: { servers: ["nats://10.0.0.1:4222", "nats://10.0.0.2:4222"] },
      membership: { links: NETWORK.links },
    },
    want: null,
  },
  {
    name: "another address and a missing node",
    own: { nodes: [{ name: "n1", address: "10.0.0.9" }] },
    want: /: nodes: n1 is 10\.0\.0\.9 here, but 10\.0\.0\.1 in the cluster; n2 is missing; nats\.servers: /,
  },
  {
    name: "a link that the cluster lacks",
    own: { membership: { links: [{ name: "san", addresses: { n1: "10.1.0.1" } }] } },
    want: /membership\.links\[0\]: the cluster has no san; membership\.links: lan is missing/,
  },
  {
    name: "no encryption where the cluster has it",
    own: { secure: true, nats: { servers: ["nats://127.0.0.1:4222", "tls://10.0.0.2:4222"] } },
    want: /nats\.servers: the cluster has no nats:\/\/10\.0\.0\.1:4222; tls:\/\/10\.0\.0\.1:4222 is missing/,
  },
])("$name", ({ own, want }) => {
  const text = JSON.stringify({ cluster: "c", node: "n1", paths: { data }, ...own });
  const note = differenceNote(parseConfig({ file: "q.yaml", text, env: {} }), NETWORK);
  if (want === null) expect(note).toBeNull();
  else expect(note).toMatch(want);
});
