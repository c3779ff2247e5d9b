/** Builds a JWT account user as `nsc` would. Source: NATS, "In depth JWT guide". */
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { nkeys } from "@nats-io/transport-node";
import { expect, onTestFinished, test } from "vitest";
import { freePorts } from "@quorate/fixtures/free-ports";
import { findNatsServer, runNatsServer } from "@quorate/fixtures/nats-server";
import { createExternalNats } from "./external-nats.ts";

type Key = ReturnType<typeof nkeys.createUser>;

const encoded = (value: object | Uint8Array): string =>
  Buffer.from(value instanceof Uint8Array ? value : JSON.stringify(value)).toString("base64url");

function token(issuer: Key, subject: Key, nats: object): string {
  const keys = { iss: issuer.getPublicKey(), sub: subject.getPublicKey() };
  const claims = { jti: "1", iat: 1, name: "test", ...keys, nats: { version: 2, ...nats } };
  const text = `${encoded({ typ: "JWT", alg: "ed25519-nkey" })}.${encoded(claims)}`;
  return `${text}.${encoded(issuer.sign(new TextEncoder().encode(text)))}`;
}

test("publishing succeeds only with a user's valid credentials", async () => {
  const binary = await findNatsServer(join(import.meta.dirname, "../../../../.cache"));
  const dir = mkdtempSync(join(tmpdir(), "quorate-other-nats-"));
  const [port = 0] = await freePorts(1);
  const [operator, account, user] = [
    nkeys.createOperator(),
    nkeys.createAccount(),
    nkeys.createUser(),
  ];
  const free = { subs: -1, data: -1, payload: -1 };
  const limits = { ...free, imports: -1, exports: -1, wildcards: true, conn: -1, leaf: -1 };
  const accountToken = token(operator, account, { type: "account", limits });
  const lines = [
    `listen: "127.0.0.1:${port}"`,
    `operator: ${token(operator, operator, { type: "operator" })}`,
    "resolver: MEMORY",
    `resolver_preload: { ${account.getPublicKey()}: ${accountToken} }`,
  ];
  const file = join(dir, "server.conf");
  writeFileSync(file, `${lines.join("\n")}\n`);
  const creds = (own: Key): string => `-----BEGIN NATS USER JWT-----
${token(account, own, { type: "user", pub: {}, sub: {}, ...free })}
------END NATS USER JWT------

-----BEGIN USER NKEY SEED-----
${new TextDecoder().decode(user.getSeed())}
------END USER NKEY SEED------
`;
  const server = await runNatsServer({
    binary,
    file,
    dir,
    name: "jwt",
    listen: `127.0.0.1:${port}`,
  });
  const message = { subject: "a", msgId: "1", payload: new Uint8Array(), timeoutMs: 5_000 };
  const open = (text: string): ReturnType<typeof createExternalNats> =>
    createExternalNats({
      name: "t",
      servers: [server.url],
      isStored: false,
      inbox: "",
      creds: text,
    });
  const [good, bad] = [open(creds(user)), open(creds(nkeys.createUser()))];
  try {
    await good.publish(message);
    await expect(bad.publish(message)).rejects.toMatchObject({ code: "QUORATE_DISCONNECTED" });
  } finally {
    await good.close();
    await bad.close();
    await server.kill();
    rmSync(dir, { recursive: true });
  }
});

test("a publish fails when its connection closes, without waiting for the timeout", async () => {
  const binary = await findNatsServer(join(import.meta.dirname, "../../../../.cache"));
  const dir = mkdtempSync(join(tmpdir(), "quorate-other-nats-"));
  const [port = 0] = await freePorts(1);
  const [file, listen] = [join(dir, "server.conf"), `127.0.0.1:${port}`];
  writeFileSync(file, `listen: "${listen}"\n`);
  const server = await runNatsServer({ binary, file, dir, name: "plain", listen });
  const nats = createExternalNats({ name: "t", servers: [server.url], isStored: false });
  onTestFinished(async () => {
    await nats.close();
    await server.kill();
    rmSync(dir, { recursive: true });
  });
  const message = { subject: "a", msgId: "1", payload: new Uint8Array(), timeoutMs: 20_000 };
  await nats.publish(message);
  process.kill(server.pid, "SIGSTOP");
  // The threads stop some time after the signal, and until then they could confirm the message
  const threads = (): string[] => globSync(`/proc/${server.pid}/task/*/status`);
  const isStopped = (status: string): boolean => readFileSync(status, "utf8").includes("(stopped)");
  await expect.poll(() => threads().every(isStopped), { timeout: 20_000 }).toBe(true);
  const outcome = nats.publish(message).catch((error) => error);
  await nextTurn();
  await server.kill();
  expect(await outcome).toMatchObject({ code: "QUORATE_DISCONNECTED" });
});
