/** Rotates the key node by node, and checks after each step that all packets still verify. */
import { mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { keepCommonKey, readKeyRing, replaceKey } from "./key-ring.ts";
import { createRingSeal } from "./key-ring-signer.ts";
import { encryptSecret, decryptSecret } from "./encrypt-secret.ts";

const dir = mkdtempSync(join(tmpdir(), "quorate-ring-"));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

const [OLD, NEW] = ["the old key, long enough", "the new key, long enough"];
const body = new TextEncoder().encode("a beat");

function nodePaths(name: string) {
  const data = join(dir, name);
  mkdirSync(data, { recursive: true });
  const paths = { data, keyFile: join(data, "cluster.key") };
  writeFileSync(paths.keyFile, `${OLD}\n`, { mode: 0o640 });
  return paths;
}

test("all nodes accept each other's packets after every step of a key rotation", async () => {
  const nodes = ["a", "b", "c"].map(nodePaths);
  for (const paths of nodes) await keepCommonKey(paths, OLD);
  const expectAllAccepted = async (): Promise<void> => {
    const seals = await Promise.all(
      nodes.map(async (paths) => createRingSeal(await readKeyRing(paths))),
    );
    for (const from of seals) {
      for (const to of seals) {
        expect(from.seal(body).map((packet) => to.open(packet)?.body)).toContainEqual(body);
      }
    }
  };
  for (const { keyFile } of nodes) {
    writeFileSync(keyFile, `${NEW}\n`);
    await expectAllAccepted();
  }
  for (const paths of nodes) {
    await keepCommonKey(paths, NEW);
    await expectAllAccepted();
  }
  const ring = await readKeyRing(nodes[0]!);
  expect(ring).toEqual({ key: NEW, former: null });
  expect(
    createRingSeal(ring).open(createRingSeal({ key: OLD, former: null }).seal(body)[0]!),
  ).toBeNull();
});

test("a node with only the previous key accepts packets from a node that already has the new key", async () => {
  const paths = nodePaths("d");
  await keepCommonKey(paths, OLD);
  await replaceKey(paths, NEW);
  expect(statSync(paths.keyFile).mode & 0o777).toBe(0o640);
  const packets = createRingSeal(await readKeyRing(paths)).seal(body);
  const old = createRingSeal({ key: OLD, former: null });
  expect(packets.map((packet) => old.open(packet)?.isCurrent ?? null)).toEqual([null, true]);
});

test("a multi-line key file is read as a single key", async () => {
  const paths = nodePaths("e");
  writeFileSync(paths.keyFile, "first line of it\nsecond line\n");
  expect(await readKeyRing(paths)).toEqual({ key: "first line of it\nsecond line", former: null });
});

test("a box hides its content, and opens only unmodified and with the same key and context", () => {
  const box = encryptSecret(OLD, "to b", Buffer.from(NEW));
  expect(Buffer.from(box).toString("latin1")).not.toContain(NEW);
  expect(Buffer.from(decryptSecret(OLD, "to b", box)!).toString()).toBe(NEW);
  const changed = Uint8Array.from(box).with(50, box[50]! ^ 1);
  const wrong = [
    decryptSecret(NEW, "to b", box),
    decryptSecret(OLD, "to c", box),
    decryptSecret(OLD, "to b", changed),
  ];
  expect([...wrong, decryptSecret(OLD, "to b", box.subarray(0, 20))]).toEqual([
    null,
    null,
    null,
    null,
  ]);
});
