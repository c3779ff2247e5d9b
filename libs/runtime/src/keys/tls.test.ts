import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, type Socket, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Client, type ServiceDefinition, makeClientConstructor } from "@grpc/grpc-js";
import { afterAll, describe, expect, test } from "vitest";
import { freePorts } from "@quorate/fixtures/free-ports";
import { findNatsServer, startNatsServer } from "@quorate/fixtures/nats-server";
import type { TlsFiles } from "../bus/bus-link.ts";
import { connectBus } from "../bus/bus.ts";
import { silentLogger } from "../logger.ts";
import {
  type RpcCertificates,
  type UnaryMethod,
  createRpcClient,
  unaryCall,
} from "../rpc/rpc-client.ts";
import { rpcHandler, serveRpc } from "../rpc/rpc-server.ts";
import { authorityCertificate, issueCertificate } from "./certificates.ts";
import { authorityKey } from "./derived-keys.ts";

const dir = mkdtempSync(join(tmpdir(), "quorate-tls-"));
const openssl = (...args: string[]): void =>
  void execFileSync("openssl", args, { stdio: "ignore", cwd: dir });
const hasOpenssl = (() => {
  try {
    openssl("version");
    return true;
  } catch {
    return false;
  }
})();
afterAll(() => rmSync(dir, { recursive: true, force: true }));

/** Issues a node certificate signed by the named CA, and returns the file paths. */
function issue(authority: string, node: string): TlsFiles {
  const key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes"];
  try {
    openssl("x509", "-in", `${authority}.pem`, "-noout");
  } catch {
    openssl(
      "req",
      "-x509",
      ...key,
      "-keyout",
      `${authority}.key`,
      "-out",
      `${authority}.pem`,
      "-days",
      "2",
      "-subj",
      `/CN=${authority}`,
    );
  }
  writeFileSync(join(dir, "ext"), "subjectAltName=IP:127.0.0.1,DNS:localhost\n");
  openssl("req", ...key, "-keyout", `${node}.key`, "-out", `${node}.csr`, "-subj", `/CN=${node}`);
  openssl(
    "x509",
    "-req",
    "-in",
    `${node}.csr`,
    "-CA",
    `${authority}.pem`,
    "-CAkey",
    `${authority}.key`,
    "-CAcreateserial",
    "-days",
    "2",
    "-extfile",
    "ext",
    "-out",
    `${node}.pem`,
  );
  return {
    caFile: join(dir, `${authority}.pem`),
    certFile: join(dir, `${node}.pem`),
    keyFile: join(dir, `${node}.key`),
  };
}

function read({ caFile, certFile, keyFile }: TlsFiles): RpcCertificates {
  return {
    ca: readFileSync(caFile),
    certificate: readFileSync(certFile),
    key: readFileSync(keyFile),
  };
}

// Skipped without openssl
describe.runIf(hasOpenssl)("mutual TLS", () => {
  const ours = hasOpenssl ? issue("ours", "node1") : null;
  const theirs = hasOpenssl ? issue("theirs", "stranger") : null;
  const files = ours as TlsFiles;
  const strange = { ...(theirs as TlsFiles), caFile: files?.caFile ?? "" };

  test("rpc: accepts our certificate, but no missing or foreign one, or another address", async () => {
    const text = (value: string): Buffer => Buffer.from(value);
    const definition: ServiceDefinition = {
      ask: {
        path: "/t.T/Ask",
        requestStream: false,
        responseStream: false,
        requestSerialize: text,
        requestDeserialize: String,
        responseSerialize: text,
        responseDeserialize: String,
      },
    };
    const TestClient = makeClientConstructor(definition, "t.T") as unknown as new (
      ...args: ConstructorParameters<typeof Client>
    ) => Client & { ask: UnaryMethod<string, string> };
    const server = await serveRpc({
      addresses: ["127.0.0.1:0", "127.0.0.2:0"],
      services: [{ definition, implementation: { ask: rpcHandler((request: string) => request) } }],
      tls: files,
      log: silentLogger,
    });
    const outcomes: string[] = [];
    // The certificate names only the first address
    const [named, unnamed] = server.addresses;
    for (const [address, tls] of [[named, files], [named], [named, strange], [unnamed, files]]) {
      const client = createRpcClient(TestClient, address, tls && read(tls));
      outcomes.push(
        await unaryCall(client, "ask", "hi", 60_000).catch((error: { code: string }) => error.code),
      );
      client.close();
    }
    await server.close(0);
    expect(outcomes).toEqual(["hi", ...Array(3).fill("QUORATE_DISCONNECTED")]);
  });

  test("bus: servers and clients connect with our certificate, but not with a missing or foreign one", async () => {
    const binary = await findNatsServer(join(import.meta.dirname, "../../../../.cache"));
    const ports = await freePorts(4);
    const server = (index: number) =>
      startNatsServer({
        binary,
        dir: join(dir, `s${index}`),
        name: `s${index}`,
        cluster: "t",
        listen: `127.0.0.1:${ports[index]}`,
        clusterListen: `127.0.0.1:${ports[index + 2]}`,
        routes: ports.slice(2).map((port) => `127.0.0.1:${port}`),
        storeDir: join(dir, `s${index}`),
        jetStream: false,
        tls: files,
      });
    const servers = [await server(0), await server(1)];
    const bus = (index: number, tls?: TlsFiles) =>
      connectBus({
        servers: [servers[index]?.url ?? ""],
        name: "t",
        log: silentLogger,
        ...(tls === undefined ? {} : { tls }),
      });
    const buses = [await bus(0, files), await bus(1, files), await bus(0), await bus(0, strange)];
    const [first, second, none, stranger] = buses;
    let received = 0;
    second?.subscribe("x", () => void (received += 1));
    await expect
      .poll(() => {
        first?.publish("x", new Uint8Array());
        return received;
      })
      .toBeGreaterThan(0);
    expect([none?.connected(), stranger?.connected()]).toEqual([false, false]);
    for (const each of buses) await each.close();
    for (const each of servers) await each.stop();
  });
});

test("bus: accepts a certificate for the server's IP address, and rejects one for another address", async () => {
  const authority = { key: authorityKey("a cluster key"), name: "ours" };
  const caFile = join(dir, "address-ca.pem");
  writeFileSync(caFile, await authorityCertificate(authority));
  const [binary, ports] = [
    await findNatsServer(join(import.meta.dirname, "../../../../.cache")),
    await freePorts(2),
  ];
  const outcomes: boolean[] = [];
  for (const [at, address] of ["127.0.0.1", "127.0.0.2"].entries()) {
    const time = {
      notBefore: new Date(Date.now() - 1_000),
      notAfter: new Date(Date.now() + 600_000),
    };
    const hosts = { names: [], addresses: [address] };
    const { certificate, key } = await issueCertificate(authority, {
      name: "node1",
      hosts,
      ...time,
    });
    const own = join(dir, `address-${at}.pem`);
    writeFileSync(own, certificate + key);
    const tls = { caFile, certFile: own, keyFile: own };
    const server = await startNatsServer({
      binary,
      dir: join(dir, `a${at}`),
      name: `a${at}`,
      cluster: "t",
      listen: `127.0.0.1:${ports[at]}`,
      clusterListen: null,
      routes: [],
      storeDir: dir,
      jetStream: false,
      tls,
      clientCertificates: false,
    });
    const refused: string[] = [];
    const log = {
      ...silentLogger,
      warn: (fields: object): void => void refused.push(JSON.stringify(fields)),
    };
    const bus = await connectBus({
      servers: [`tls://127.0.0.1:${ports[at]}`],
      name: "t",
      log,
      tls: { caFile },
    });
    await expect.poll(() => bus.connected() || refused.length > 0).toBe(true);
    outcomes.push(bus.connected());
    await bus.close();
    await server.stop();
  }
  expect(outcomes).toEqual([true, false]);
});

/** Starts a plaintext server that records the bytes it receives. */
async function listenPlainly(
  info: object,
): Promise<{ port: number; received: () => string; close: () => void }> {
  let text = "";
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on("error", () => {});
    socket.on("data", (chunk) => void (text += chunk.toString("latin1")));
    socket.write(`INFO ${JSON.stringify(info)}\r\n`);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  const close = (): void => {
    for (const socket of sockets) socket.destroy();
    server.close();
  };
  return { port, received: () => text, close };
}

const INFO = { server_id: "x", version: "2.10.0", proto: 1, headers: true, max_payload: 1_048_576 };

test.each([
  { name: "without TLS", offer: {}, answer: "" },
  { name: "that only claims to support TLS", offer: { tls_required: true }, answer: "\x16\x03" },
])("tls:// without files: sends no password to a server $name", async ({ offer, answer }) => {
  const server = await listenPlainly({ ...INFO, auth_required: true, ...offer });
  const servers = [`tls://127.0.0.1:${server.port}`];
  const login = { user: "quorate", password: "geheim" };
  const refused: string[] = [];
  const warn = (fields: object): void => void refused.push(JSON.stringify(fields));
  const log = { ...silentLogger, warn };
  const bus = await connectBus({ servers, name: "t", log, ...login });
  const told = (): number => refused.length + server.received().length;
  await expect.poll(() => server.received().startsWith(answer) && told() > 0).toBe(true);
  const secret = expect.not.stringContaining("geheim");
  expect([bus.connected(), server.received()]).toEqual([false, secret]);
  await bus.close();
  server.close();
});
