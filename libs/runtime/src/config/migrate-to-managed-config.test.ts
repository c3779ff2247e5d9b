/** Tests how `quorate init --adopt` converts hand-written configuration files. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { networkText, parseNetwork } from "@quorate/core";
import { expect, test } from "vitest";
import { adoptedText, networkOfConfig } from "./migrate-to-managed-config.ts";
import { normalize } from "./lenient-parsing.ts";
import { withNetwork } from "./config-network.ts";
import { configSchema } from "./config-schema.ts";
import { parseConfigText } from "./config-source.ts";
import { parseConfig } from "./config.ts";

const PORTS = { nats: 4_222, routes: 6_222, control: 7_421 };
const EXAMPLE = join(import.meta.dirname, "..", "..", "..", "..", "deploy", "quorate.yaml");

test.each([
  { name: "the example", text: readFileSync(EXAMPLE, "utf8") },
  {
    name: "no links, keys in capitals",
    text: `Cluster: web
Node: b
Nodes: [ { name: a, address: 10.0.0.1 }, { name: b, address: 10.0.0.2, witness: true } ]
NATS: { servers: [ "nats://10.0.0.2:4222" ], user: quorate }
RPC: { listen: "127.0.0.1:7421" }
log: { level: warn } # less to read
`,
  },
])("$name: the removed keys come from the network document, and the rest is unchanged", (given) => {
  const { text } = given;
  const before = parseConfig({ file: "quorate.yaml", text, env: {} });
  const network = networkOfConfig(before, PORTS);
  expect(parseNetwork(networkText(network))).toMatchObject({ ok: true });
  const after = adoptedText(text);
  const { value, problems } = parseConfigText(after);
  expect(problems).toEqual([]);
  const whole = JSON.stringify(withNetwork(normalize(configSchema, value), network).value);
  const { nats, rpc, membership, secure, ...rest } = parseConfig({
    file: "quorate.yaml",
    text: whole,
    env: {},
  });
  const { nats: _nats, rpc: _rpc, membership: links, secure: _secure, ...same } = before;
  expect(rest).toEqual(same);
  expect(secure).toBe(true);
  expect(nats.servers[0]).toBe("tls://127.0.0.1:4222");
  expect([nats.user, rpc.listen]).toEqual(["", "0.0.0.0:7421"]);
  const all = links.links.length > 0 ? links.links : network.links;
  expect(membership).toEqual({ ...links, links: all });
  expect(after).not.toContain("nats://");
});

test("keeps comments and removes sections that become empty", () => {
  const text = `# Ours
cluster: web # the name
node: a
nodes:
  - { name: a, address: 10.0.0.1 }
membership:
  links: []
nats: { servers: [ "nats://10.0.0.1:4222" ] }

# More to read
log: { level: debug }
`;
  expect(adoptedText(text)).toBe(`# Ours
cluster: web # the name
node: a
secure: true

# More to read
log: { level: debug }
`);
});

test("nodes that join later get the timings from the adopted file", () => {
  const membership = { deadTimeMs: 10_000, commandDeadTimeMs: 10_000 };
  const nodes = [{ name: "a", address: "10.0.0.1" }];
  const file = { cluster: "c", node: "a", nodes, nats: { servers: ["nats://a:4222"] }, membership };
  const config = parseConfig({ file: "quorate.yaml", text: JSON.stringify(file), env: {} });
  const { value } = withNetwork({ cluster: "c", node: "b" }, networkOfConfig(config, PORTS));
  expect(value).toMatchObject({ membership: { beatIntervalMs: 100, ...membership } });
});
