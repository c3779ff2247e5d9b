import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type KeyRing, importedSecrets } from "@quorate/runtime";
import { expect, onTestFinished, test } from "vitest";
import { watchWeakKey } from "./weak-key-watch.ts";

/** Earlier releases' keys for a cluster named linux-ha, from `crc` and the paper's example. */
const OF_CRC = "dcc5d82ec9a6b2889ff81ef724d52bb275407ae35a84c3079770a899d094d59d";
const OF_PAPER = "6d281614a35062ccb7d70ebc5727ec1523f6236f99079b47a77bacaef22eb677";
const GOOD = importedSecrets("a secret that nobody has published", "linux-ha");

async function watch(key: string, nats: object = { passwordFile: null }) {
  const ring: { ring: KeyRing } = { ring: { key, former: null } };
  const bus = { isLoaded: true, acceptsFormer: false, fault: null };
  const config = { cluster: "linux-ha", paths: { keyFile: "/key" }, nats } as never;
  const find = await watchWeakKey({ config, ring, busConfig: { keyStatus: () => bus } });
  return { ring, bus, which: () => find()?.which ?? null };
}

const keyFrom = (secret: string): string => importedSecrets(secret, "linux-ha")("cluster key");

test.each([
  { name: "no secret", key: OF_CRC, want: "current" },
  { name: "the paper", key: OF_PAPER, want: "current" },
  { name: "Heartbeat's sample", key: keyFrom("Hello!"), want: "current" },
  {
    name: "our example",
    key: keyFrom("0f8e5b1c7a9d42638be07f15c4a6d2903e7b8c51"),
    want: "current",
  },
  { name: "a file with a line end", key: keyFrom("secret\n"), want: "current" },
  { name: "the paper's example", key: "dcdebc13c41977eac8cca0023266a8b16d234262", want: "current" },
  { name: "a good secret", key: GOOD("cluster key"), want: null },
])("the key of $name: $want", async ({ key, want }) => {
  expect((await watch(key)).which()).toBe(want);
});

test("a replaced key counts until nats-server refuses it, and a later rotation does not", async () => {
  const { ring, bus, which } = await watch(OF_CRC);
  const key = GOOD("cluster key");
  ring.ring = { key, former: OF_CRC };
  bus.acceptsFormer = true;
  expect(which()).toBe("previous");
  ring.ring = { key, former: null };
  expect(which()).toBe("previous");
  bus.acceptsFormer = false;
  expect(which()).toBeNull();
  ring.ring = { key: "the next key", former: key };
  bus.acceptsFormer = true;
  expect(which()).toBeNull();
});

test.each([
  {
    name: "imported",
    password: importedSecrets("", "linux-ha")("nats password"),
    want: "password",
  },
  { name: "the placeholder", password: "CHANGE-ME", want: "password" },
  { name: "beside a certificate", password: "CHANGE-ME", tls: { certFile: "/pem" }, want: null },
  { name: "good", password: GOOD("nats password"), want: null },
])("a password outlasts the key: $name", async ({ password, tls, want }) => {
  const directory = mkdtempSync(join(tmpdir(), "quorate-password-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const passwordFile = join(directory, "nats.password");
  writeFileSync(passwordFile, `${password}\n`);
  expect((await watch(GOOD("cluster key"), { passwordFile, tls })).which()).toBe(want);
});
