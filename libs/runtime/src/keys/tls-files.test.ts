/** Tests the nodes' self-issued certificates, including trust at each step of a key rotation. */
import { X509Certificate, createPublicKey } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TLSSocket, connect, createServer } from "node:tls";
import { afterAll, expect, test } from "vitest";
import { issueCertificate } from "./certificates.ts";
import { authorityKey, natsLogin, pinOf } from "./derived-keys.ts";
import type { KeyRing } from "./key-ring.ts";
import { tlsFilesOf, writeTlsFiles } from "./tls-files.ts";

const dir = mkdtempSync(join(tmpdir(), "quorate-tls-files-"));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

const [OLD, NEW] = ["the old key, long enough", "the new key, long enough"];
const NOW = new Date();
const DAY_MS = 86_400_000;

type Keys = KeyRing & { readonly retired?: string };

function write(node: string, ring: Keys, more: { addresses?: string[]; days?: number } = {}) {
  const { addresses = ["10.77.0.1", "fd00::1", "fe80::1%eth0"], days = 0 } = more;
  const now = new Date(NOW.getTime() + days * DAY_MS);
  const paths = { data: join(dir, node) };
  const { retired = null } = ring;
  return writeTlsFiles({ paths, ring, retired, cluster: "web", node, addresses, now });
}

function filesOf(node: string) {
  const { caFile, certFile } = tlsFilesOf({ data: join(dir, node) });
  return { ca: readFileSync(caFile, "utf8"), own: readFileSync(certFile, "utf8") };
}

/** Performs a mutual TLS handshake. Returns null on success, otherwise the error. */
async function handshake(client: string, server: string): Promise<string | null> {
  const [one, other] = [filesOf(client), filesOf(server)];
  const tls = { requestCert: true, rejectUnauthorized: true };
  const listener = createServer({ ...tls, ca: other.ca, cert: other.own, key: other.own });
  listener.on("secureConnection", (socket: TLSSocket) => socket.end("hello"));
  await new Promise<void>((resolve) => void listener.listen(0, "127.0.0.1", resolve));
  const { port } = listener.address() as AddressInfo;
  const host = "127.0.0.1";
  try {
    return await new Promise((resolve) => {
      const socket = connect({ host, port, ca: one.ca, cert: one.own, key: one.own });
      socket.on("data", () => resolve(null));
      socket.on("error", ({ message }) => resolve(message));
      socket.on("close", () => resolve("closed"));
    });
  } finally {
    listener.close();
  }
}

test("the CA key depends only on the cluster key, and each purpose has its own secret", () => {
  const pin = (key: string): string => pinOf(createPublicKey(authorityKey(key))).toString("hex");
  // Changing these values would lock out every existing cluster.
  expect(pin("0123456789abcdef")).toMatchInlineSnapshot(
    `"70aada54d8abce32f5a855dd0d75c81234fce7529a7c49ddc98ba17963cec2e1"`,
  );
  expect(natsLogin("0123456789abcdef", "executor")).toMatchInlineSnapshot(`
    {
      "password": "d41a155148e412cfc3be6ed4e317a20884279a31adf7778a4d954e324056ac89",
      "user": "executor-887f4140",
    }
  `);
  expect(pin(OLD)).not.toBe(pin(NEW));
  const passwords = ["executor", "membership"].map((name) => natsLogin(OLD, name).password);
  expect(new Set(passwords).size).toBe(2);
});

test("nodes accept each other at every step of a key rotation, and reject other keys", async () => {
  const steps: readonly (readonly Keys[])[] = [
    [
      { key: OLD, former: null },
      { key: OLD, former: null },
    ],
    [
      { key: NEW, former: OLD },
      { key: OLD, former: null },
    ],
    [
      { key: NEW, former: OLD },
      { key: NEW, former: OLD },
    ],
    [
      { key: NEW, former: null, retired: OLD },
      { key: NEW, former: OLD },
    ],
    [
      { key: NEW, former: null },
      { key: NEW, former: null },
    ],
  ];
  for (const [one, other] of steps) {
    await write("a", one!);
    await write("b", other!);
    expect([await handshake("a", "b"), await handshake("b", "a")]).toEqual([null, null]);
  }
  await write("stranger", { key: OLD, former: null });
  const refused = "self-signed certificate in certificate chain";
  expect([await handshake("stranger", "a"), await handshake("a", "stranger")]).toEqual([
    refused,
    refused,
  ]);
});

test("the certificate lists all addresses, and is renewed if they change, at half-life, or if damaged", async () => {
  const ring = { key: OLD, former: null };
  const first = [
    await write("c", ring),
    await write("c", ring),
    await write("c", ring, { days: 180 }),
  ];
  expect(first).toEqual([true, false, false]);
  const { certFile } = tlsFilesOf({ data: join(dir, "c") });
  expect(statSync(certFile).mode & 0o777).toBe(0o600);
  const certificate = new X509Certificate(readFileSync(certFile));
  const addresses = ["10.77.0.1", "fd00::1", "fe80::1", "127.0.0.1", "::1"];
  expect(addresses.filter((address) => certificate.checkIP(address) === undefined)).toEqual([]);
  expect([certificate.checkHost("c"), certificate.checkIP("10.77.0.2")]).toEqual(["c", undefined]);

  expect(await write("c", ring, { days: 190 })).toBe(true);
  expect(await write("c", ring, { days: 190, addresses: ["10.77.0.1"] })).toBe(true);
  expect(await write("c", ring, { days: -10, addresses: ["10.77.0.1"] })).toBe(false);
  const text = readFileSync(certFile, "utf8");
  writeFileSync(certFile, text.slice(0, -100));
  expect(await write("c", ring, { addresses: ["10.77.0.1"], days: -10 })).toBe(true);
  expect(await write("c", ring, { addresses: ["10.77.0.1"], days: -10 })).toBe(false);
});

function isValidNow(node: string): boolean {
  const { validFromDate, validToDate } = new X509Certificate(filesOf(node).own);
  return validFromDate <= NOW && NOW <= validToDate;
}

test.each([
  { name: "nothing else changed", ring: { key: OLD, former: null }, more: {} },
  { name: "a new address", ring: { key: OLD, former: null }, more: { addresses: ["10.77.0.9"] } },
  { name: "a new key", ring: { key: NEW, former: null }, more: {} },
])("a clock that is years behind never shortens the validity: $name", async (given) => {
  const node = given.name.replaceAll(" ", "-");
  const expiry = (): string => new X509Certificate(filesOf(node).own).validTo;
  await write(node, { key: OLD, former: null });
  const before = expiry();
  await write(node, given.ring, { ...given.more, days: -3_650 });
  expect([expiry(), isValidNow(node)]).toEqual([before, true]);
  expect(await write(node, given.ring, { ...given.more, days: -3_650 })).toBe(false);
});

test("a certificate issued while the clock is years ahead stays valid after the correction", async () => {
  await write("ahead", { key: OLD, former: null }, { days: 1_000 });
  expect(isValidNow("ahead")).toBe(true);
});

test("a certificate of 0.3.0 that is not valid yet is replaced by one that covers it", async () => {
  const ring = { key: OLD, former: null };
  await write("d", ring, { addresses: [] });
  const { certificate, key } = await issueCertificate(
    { key: authorityKey(OLD), name: "any" },
    {
      name: "d",
      hosts: { names: ["d", "localhost"], addresses: ["127.0.0.1", "::1"] },
      notBefore: new Date(NOW.getTime() + 999 * DAY_MS),
      notAfter: new Date(NOW.getTime() + 1_365 * DAY_MS),
    },
  );
  writeFileSync(tlsFilesOf({ data: join(dir, "d") }).certFile, certificate + key);
  expect(await write("d", ring, { addresses: [] })).toBe(true);
  expect(isValidNow("d")).toBe(true);
  const { validTo } = new X509Certificate(filesOf("d").own);
  expect(validTo).toBe(new X509Certificate(certificate).validTo);
});
