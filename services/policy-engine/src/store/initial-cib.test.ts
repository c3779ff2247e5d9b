/** Tests bootstrap from an initial CIB, including one with a large status section. */
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { INITIAL_CIB_BYTES_MAX } from "@quorate/policy-engine";
import {
  type QuorateConfig,
  type RpcServer,
  createRpcClient,
  openStore,
  parseConfig,
  rpcHandler,
  rpcStreamHandler,
  serveRpc,
  silentLogger,
  systemClock,
  unaryCall,
} from "@quorate/runtime";
import {
  CibServiceClient,
  MembershipServiceService,
  type WatchResponseProto,
  cibSectionToProto,
  membershipReportToProto,
} from "@quorate/wire";
import { afterEach, beforeEach, expect, test } from "vitest";
import { freePorts } from "@quorate/fixtures/free-ports";
import { findNatsServer, startNatsServer } from "@quorate/fixtures/nats-server";
import { readInitialCib } from "./initial-cib.ts";
import { createPolicyEngine } from "../service.ts";

let folder: string;
let file: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-initial-"));
  file = join(folder, "cib.xml");
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const TEXT = "x".repeat(2_000);
const elements = (bytes: number, make: (id: number) => string): string =>
  Array.from({ length: Math.floor(bytes / make(100).length) }, (_, id) => make(id)).join("");

/** Writes a CIB whose configuration and status sections have about the given sizes in bytes. */
function writeCib({ configured, status }: { configured: number; status: number }): void {
  const resources = elements(
    configured,
    (id) => `<primitive id="r${id}" class="lsb" type="x" description="${TEXT}"/>`,
  );
  const failures = elements(status, (id) => `<nvpair id="f${id}" name="n${id}" value="${TEXT}"/>`);
  const document = [
    '<cib admin_epoch="0" epoch="7" num_updates="3"><configuration><crm_config/><nodes/>',
    `<resources>${resources}</resources><constraints/></configuration>`,
    '<status><node_state id="n1" uname="n1"><transient_attributes id="n1">',
    `<instance_attributes id="s">${failures}</instance_attributes>`,
    "</transient_attributes></node_state></status></cib>",
  ];
  writeFileSync(file, document.join("\n"));
}

test("the name of 2007 gets our Filesystem agent, where that is installed", async () => {
  const disk = '<primitive id="data" class="ocf" provider="external" type="Filesystem"/>';
  writeFileSync(
    file,
    `<cib admin_epoch="0" epoch="1" num_updates="0" generated="true"><configuration><resources>${disk}</resources></configuration></cib>`,
  );
  const read = (agents: string): Promise<string | null> => {
    const paths = {
      ocfAgents: [agents],
      ocfRoot: folder,
      run: folder,
      agentEnvironment: "/dev/null",
    };
    return readInitialCib(file, { config: { node: "n1", paths }, log: silentLogger });
  };
  const ours = join(import.meta.dirname, "../../../../deploy/ocf");
  expect(await read(ours)).toContain('provider="quorate"');
  expect(await read(folder)).toContain('provider="external"');
});

test("the status section is left out", async () => {
  writeCib({ configured: 3_000, status: 2_000_000 });
  const text = await readInitialCib(file);
  expect(text).toContain('<cib admin_epoch="0" epoch="7" num_updates="3"');
  expect(text).toContain('<primitive id="r0"');
  expect(text).not.toMatch(/status|nvpair/);
});

test("a document is read in UTF-16, or in the encoding that it declares", async () => {
  const text = [
    '<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/>',
    '<resources><primitive id="x" class="lsb" type="x" description="Größe"/></resources>',
    "<constraints/></configuration></cib>",
  ].join("");
  writeFileSync(file, Buffer.from(`\ufeff${text}`, "utf16le"));
  expect(await readInitialCib(file)).toContain("Größe");
  writeFileSync(file, Buffer.from(`<?xml version="1.0" encoding="ISO-8859-1"?>${text}`, "latin1"));
  expect(await readInitialCib(file)).toContain("Größe");
  writeFileSync(file, Buffer.from(text, "latin1"));
  await expect(readInitialCib(file)).rejects.toThrow(/cib\.xml:1: .* save the file as UTF-8/);
});

test("a configuration that is too large is refused with its size", async () => {
  writeCib({ configured: 1_200_000, status: 0 });
  const refused = expect(readInitialCib(file)).rejects;
  await refused.toMatchObject({
    code: "QUORATE_CONFIG_INVALID",
    message: expect.stringMatching(
      /too large: .*cib\.xml takes 1\d{6} bytes, and the limit is 782336\. .*quorate restore/,
    ),
  });
});

test("rejects a document with errors, giving their positions but no warnings", async () => {
  const document = [
    '<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/>',
    '<resources><primitive id="x"/></resources>',
    '<constraints><rsc_location id="l" rsc="nobody" node="n1" score="1"/></constraints>',
    "</configuration></cib>",
  ];
  writeFileSync(file, document.join("\n"));
  const message = await readInitialCib(file).catch(String);
  expect(String(message).split("\n")).toEqual([
    expect.stringContaining("policyEngine.initialCib is not a valid CIB:"),
    expect.stringMatching(/cib\.xml:2:12: .*needs class/),
  ]);
});

function configOf(node: string, server: string): QuorateConfig {
  const dir = join(folder, node);
  mkdirSync(join(dir, "run"), { recursive: true });
  writeFileSync(join(dir, "key"), "only-for-this-test", { mode: 0o600 });
  const nodes = ["n1", "n2"].map((name, index) => ({ name, address: `127.0.0.${index + 1}` }));
  const paths = { data: join(dir, "data"), run: join(dir, "run"), keyFile: join(dir, "key") };
  const policyEngine = { tickMs: 10, initialCib: file };
  const config = { cluster: "c", node, nodes, paths, nats: { servers: [server] }, policyEngine };
  return parseConfig({ file: "quorate.yaml", text: JSON.stringify(config), env: {} });
}

/** Serves a fake membership that reports quorum and no peers. */
function serveMembership(node: string): Promise<RpcServer> {
  const report = { node, bootId: "b", session: "s", sequence: 1, connectedQuorum: true, peers: [] };
  const watch = rpcStreamHandler<unknown, WatchResponseProto>(
    (_request, stream) => void stream.send({ report: membershipReportToProto(report) }),
    { log: silentLogger, backlogMax: 1 },
  );
  const taken = rpcHandler(() => ({}), silentLogger);
  const implementation = { watch, reportProgress: taken, seed: taken, leave: taken };
  return serveRpc({
    addresses: [`unix:${join(folder, node, "run", "membership.sock")}`],
    services: [{ definition: MembershipServiceService, implementation }],
    log: silentLogger,
  });
}

test("two nodes bootstrap with the largest configuration and a large status", async () => {
  writeCib({ configured: INITIAL_CIB_BYTES_MAX - 3_000, status: 1_000_000 });
  const [port] = await freePorts(1);
  const nats = await startNatsServer({
    name: "n",
    cluster: "c",
    listen: `127.0.0.1:${port}`,
    clusterListen: null,
    routes: [],
    storeDir: join(folder, "js"),
    jetStream: false,
    binary: await findNatsServer(join(import.meta.dirname, "../../../../.cache")),
    dir: join(folder, "nats"),
  });
  const engines = ["n1", "n2"].map((node) => {
    const config = configOf(node, `nats://127.0.0.1:${port}`);
    return createPolicyEngine({ config, log: silentLogger, clock: systemClock });
  });
  const memberships = await Promise.all(["n1", "n2"].map(serveMembership));
  for (const engine of engines) await engine.start();
  const clients = ["n1", "n2"].map((node) =>
    createRpcClient(CibServiceClient, `unix:${join(folder, node, "run", "policy-engine.sock")}`),
  );
  try {
    const section = cibSectionToProto("resources");
    for (const client of clients) {
      const resources = async (): Promise<number> => {
        const asked = unaryCall(client, "query", { section, latest: true }, 60_000);
        const { xml } = await asked;
        return xml.split("<primitive").length;
      };
      await expect.poll(resources).toBeGreaterThan(300);
      const request = { section: cibSectionToProto("crm_config"), latest: true };
      const { xml } = await unaryCall(client, "query", request, 60_000);
      expect(xml).toMatch(/"cluster-name" value="c".*"pause-tolerance" value="(?:3|10|30)s"/s);
    }
  } finally {
    for (const client of clients) client.close();
    for (const engine of engines) await engine.stopIntake();
    for (const engine of engines) await engine.close();
    for (const membership of memberships) await membership.close(1_000);
    await nats.stop();
  }
});

test("nothing is stored when the document is refused", async () => {
  writeCib({ configured: 1_200_000, status: 0 });
  const config = configOf("n1", "nats://127.0.0.1:1");
  const engine = createPolicyEngine({ config, log: silentLogger, clock: systemClock });
  await expect(engine.start()).rejects.toThrow("is too large");
  await engine.close();
  const store = openStore(join(config.paths.data, "policy-engine"));
  expect([...store.range("")]).toEqual([]);
  await store.close();
  expect(existsSync(join(config.paths.data, "decisions"))).toBe(false);
});

test("a document with a masked password is refused", async () => {
  const pair = `<nvpair id="p" name="password" value="********"/>`;
  const resource = `<primitive id="a" class="ocf" provider="x" type="y"><instance_attributes id="i">${pair}</instance_attributes></primitive>`;
  writeFileSync(
    file,
    `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/><resources>${resource}</resources><constraints/></configuration></cib>`,
  );
  await expect(readInitialCib(file)).rejects.toThrow(/password contains the mask/);
});
