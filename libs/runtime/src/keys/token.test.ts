/** Tests join and login tokens, and the error for each kind of invalid token. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { type AddressInfo, createServer as createTcpServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createServer } from "node:tls";
import { afterAll, expect, test } from "vitest";
import type { KeyRing } from "./key-ring.ts";
import { pinnedAuthority } from "./verify-pinned-ca.ts";
import { tlsFilesOf, writeTlsFiles } from "./tls-files.ts";
import { type TokenContent, checkToken, makeToken, readToken } from "./token.ts";

const dir = mkdtempSync(join(tmpdir(), "quorate-token-"));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

const [OLD, NEW] = ["the old key, long enough", "the new key, long enough"];
const RING: KeyRing = { key: OLD, former: null };
const NOW = new Date("2026-12-21T12:00:00Z");
const JOIN: TokenContent = { purpose: "join", expiresAt: new Date("2026-12-21T13:00:00Z") };

const problem = (step: () => unknown): string => {
  try {
    step();
    return "";
  } catch (error) {
    return (error as Error).message;
  }
};
const check = (token: string, ring = RING, now = NOW) =>
  checkToken(ring, token, { purpose: "join", now });

test("a token is one alphanumeric word, and carries its purpose", () => {
  const token = makeToken({ ...JOIN, ring: RING });
  expect(token).toMatch(/^[A-Za-z0-9]{60,70}$/);
  expect(check(` ${token}\n`)).toMatchObject({ ...JOIN, name: "" });
  const login: TokenContent = { ...JOIN, purpose: "login", name: "jörg from sales" };
  const another = makeToken({ ...login, ring: RING });
  expect(checkToken(RING, another, { purpose: "login", now: NOW })).toMatchObject(login);
  expect(problem(() => check(another))).toMatch(/is for `quorate login`, not for `quorate join`/);
});

test("distinguishes mistyped or truncated, expired and foreign tokens", () => {
  const token = makeToken({ ...JOIN, ring: RING });
  const wrong = [
    token.slice(1),
    token.slice(0, -1),
    `${token}x`,
    `${token.slice(0, 20)}${token[20] === "x" ? "y" : "x"}${token.slice(21)}`,
    token.toLowerCase(),
    `--${token}`,
    "",
    "x",
    "x".repeat(100_000),
  ];
  for (const one of wrong) expect(problem(() => readToken(one))).toMatch(/mistyped or incomplete/);
  expect(problem(() => check(token, RING, JOIN.expiresAt))).toBe(
    "the token expired at 2026-12-21 13:00:00 UTC (it is 2026-12-21 13:00:00 UTC on this machine): create a new one",
  );
  expect(problem(() => check(token, { key: NEW, former: null }))).toMatch(
    /issued by another cluster/,
  );
});

test("tokens are valid on every node during a key rotation", () => {
  const rings: KeyRing[] = [RING, { key: NEW, former: OLD }];
  for (const maker of rings) {
    const token = makeToken({ ...JOIN, ring: maker });
    for (const ring of rings) expect(check(token, ring).purpose).toBe("join");
  }
});

test("trusts only the cluster that issued the token, and sends nothing before that", async () => {
  const received: Buffer[] = [];
  const serve = async (cluster: string, key: string): Promise<string> => {
    const paths = { data: join(dir, cluster) };
    const ring = { key, former: null };
    await writeTlsFiles({ paths, ring, cluster, node: "n", addresses: [], now: new Date() });
    const pem = readFileSync(tlsFilesOf(paths).certFile);
    const server = createServer({ cert: pem, key: pem, ALPNProtocols: ["h2"] });
    server.on("secureConnection", (socket) => socket.on("data", (data) => received.push(data)));
    return listen(server);
  };
  const listen = async (server: ReturnType<typeof createTcpServer>): Promise<string> => {
    await new Promise<void>((resolve) => void server.listen(0, "127.0.0.1", resolve));
    server.unref();
    return `127.0.0.1:${(server.address() as AddressInfo).port}`;
  };
  const token = readToken(makeToken({ ...JOIN, ring: RING }));
  const ca = await pinnedAuthority(await serve("ours", OLD), token);
  expect(readFileSync(tlsFilesOf({ data: join(dir, "ours") }).certFile, "utf8")).toContain(ca);

  const refused = async (address: string): Promise<string> =>
    pinnedAuthority(address, token, 500).then(
      () => "trusted",
      (error: Error) => error.message.replace(address, "ADDRESS"),
    );
  expect(await refused(await serve("theirs", NEW))).toMatch(/does not belong to the cluster/);
  const plain = createTcpServer((socket) => socket.end("SSH-2.0-OpenSSH_9.2\r\n"));
  const silent = createTcpServer((socket) => socket.on("error", () => undefined));
  expect(await refused(await listen(plain))).toBe(
    "ADDRESS: does not speak TLS: is the port right?",
  );
  expect(await refused(await listen(silent))).toBe("ADDRESS: no answer within 0.5 s");
  const closed = createTcpServer();
  const address = await listen(closed);
  await new Promise((resolve) => closed.close(resolve));
  expect(await refused(address)).toBe("ADDRESS: nothing listens there (ECONNREFUSED)");
  expect(Buffer.concat(received).toString()).toBe("");
});
