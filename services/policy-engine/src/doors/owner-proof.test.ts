import {
  chmodSync,
  chownSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { systemClock } from "@quorate/runtime";
import { afterEach, beforeEach, expect, test } from "vitest";
import { type OwnerProof, createOwnerProof } from "./owner-proof.ts";

let place: string;
let proofs: OwnerProof;
beforeEach(() => {
  place = mkdtempSync(join(tmpdir(), "quorate-proof-"));
  proofs = createOwnerProof({ place, clock: systemClock });
});
afterEach(() => rmSync(place, { recursive: true }));

const make = (folder: string, mode = 0o700): void => {
  mkdirSync(folder);
  chmodSync(folder, mode);
};

test("whoever makes the folder is the user that he is", async () => {
  const { folder, proof } = proofs.ask();
  make(folder);
  expect(proofs.userOf(proof)).toBeNull();
  expect(await proofs.prove(proof)).toMatchObject({ name: userInfo().username });
  expect(proofs.userOf(proof)?.name).toBe(userInfo().username);
  expect(readdirSync(place)).toEqual([]);
});

test.skipIf(process.getuid?.() !== 0)("another user is known with his groups", async () => {
  const { folder, proof } = proofs.ask();
  make(folder);
  chownSync(folder, 65_534, 65_534);
  expect(await proofs.prove(proof)).toEqual({ name: "nobody", groups: ["nogroup"] });
});

test.each([
  { name: "none", harm: () => undefined, why: /was not made/ },
  {
    name: "one that others can open",
    harm: (folder: string) => make(folder, 0o755),
    why: /no new folder/,
  },
  {
    name: "a link",
    harm: (folder: string) => {
      make(join(place, "other"));
      symlinkSync(join(place, "other"), folder);
    },
    why: /no new folder/,
  },
])("a folder that is $name proves nothing", async ({ harm, why }) => {
  const { folder, proof } = proofs.ask();
  harm(folder);
  await expect(proofs.prove(proof)).rejects.toMatchObject({
    code: "QUORATE_FORBIDDEN",
    message: expect.stringMatching(why),
  });
  expect(proofs.userOf(proof)).toBeNull();
});

test("one that was there before and got the name proves nothing", async () => {
  make(join(place, "old"));
  await new Promise((resolve) => setTimeout(resolve, 200));
  const { folder, proof } = proofs.ask();
  renameSync(join(place, "old"), folder);
  await expect(proofs.prove(proof)).rejects.toThrow(/no new folder/);
});

test("a proof counts once asked for, once, and for a while", async () => {
  let nowMs = 0;
  const clock = { nowMs: () => nowMs, wallMs: () => Date.now() };
  const own = createOwnerProof({ place, clock });
  await expect(own.prove("made up")).rejects.toThrow(/nobody was asked/);
  const late = own.ask();
  make(late.folder);
  nowMs = 31_000;
  await expect(own.prove(late.proof)).rejects.toThrow(/too long ago/);
  const { folder, proof } = own.ask();
  make(folder);
  await own.prove(proof);
  await expect(own.prove(proof)).rejects.toThrow(/nobody was asked/);
  nowMs += 13 * 3_600_000;
  expect(own.userOf(proof)).toBeNull();
});
