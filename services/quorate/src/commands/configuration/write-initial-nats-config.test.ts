import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createCli } from "@quorate/cli";
import { Command } from "commander";
import { afterEach, beforeEach, expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { addConfigCommands } from "./config.ts";

const ADDRESSES = { node1: "10.77.0.1", node2: "10.77.0.2" };
const NODES = Object.entries(ADDRESSES).map(([name, address]) => ({ name, address }));

let directory = "";
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-prepare-"));
  mkdirSync(join(directory, "keys"));
  writeFileSync(join(directory, "keys", "cluster.key"), `${"5a".repeat(32)}\n`, { mode: 0o600 });
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

async function prepare(more: object): Promise<string> {
  const data = join(directory, "data");
  const paths = { data, keyFile: join(directory, "keys", "cluster.key") };
  const file = join(directory, "quorate.yaml");
  writeFileSync(file, JSON.stringify({ cluster: "web", node: "node2", paths, ...more }));
  let out = "";
  const environment = fakeCliEnvironment({
    env: { QUORATE_CONFIG: file },
    write: (text: string) => void (out += text),
  });
  const program = new Command().exitOverride();
  addConfigCommands(
    program,
    createCli(environment, () => undefined),
  );
  await program.parseAsync(["config", "prepare"], { from: "user" });
  return out.replaceAll(directory, "DIR");
}

test("writes the nats-server files for a node of a new cluster", async () => {
  const links = [{ name: "udp:lan", addresses: ADDRESSES }];
  const said = await prepare({ secure: true, initialNetwork: { nodes: NODES, links } });
  expect(said).toBe("nats-server of node2 can start with DIR/data/nats-server.conf\n");
  const config = readFileSync(join(directory, "data", "nats-server.conf"), "utf8");
  expect(config).toContain('"nats-route://10.77.0.1:6222"');
  expect(statSync(join(directory, "data", "tls", "node.pem")).mode & 0o777).toBe(0o600);
});

test("writes nothing if nats-server is configured manually", async () => {
  const nats = { servers: ["nats://10.77.0.2:4222"] };
  expect(await prepare({ nodes: NODES, nats })).toContain(
    "you must write nats-server.conf yourself",
  );
  expect(() => statSync(join(directory, "data"))).toThrow("ENOENT");
});
