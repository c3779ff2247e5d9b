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
import { type OwnerProof, createOwnerProof } from "./local-user-auth.ts";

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

test("authenticates the caller as the owner of the directory", async () => {
  const { folder, proof } = proofs.ask();
  make(folder);
  expect(proofs.userOf(proof)).toBeNull();
  expect(await proofs.prove(proof)).toMatchObject({ name: userInfo().username });
  expect(proofs.userOf(proof)?.name).toBe(userInfo().username);
  expect(readdirSync(place)).toEqual([]);
});

// Skipped without root
test.skipIf(process.getuid?.() !== 0)("resolves another user's name and groups", async () => {
  const { folder, proof } = proofs.ask();
  make(folder);
  chownSync(folder, 65_534, 65_534);
  expect(await proofs.prove(proof)).toEqual({ name: "nobody", groups: ["nogroup"] });
});

test.each([
  { name: "missing", harm: () => undefined, why: /was not created/ },
  {
    name: "open to other users",
    harm: (folder: string) => make(folder, 0o755),
    why: /not a new directory/,
  },
  {
    name: "a symbolic link",
    harm: (folder: string) => {
      make(join(place, "other"));
      symlinkSync(join(place, "other"), folder);
    },
    why: /not a new directory/,
  },
])("rejects an invalid directory: $name", async ({ harm, why }) => {
  const { folder, proof } = proofs.ask();
  harm(folder);
  await expect(proofs.prove(proof)).rejects.toMatchObject({
    code: "QUORATE_FORBIDDEN",
    message: expect.stringMatching(why),
  });
  expect(proofs.userOf(proof)).toBeNull();
});

test("rejects an older directory that was renamed", async () => {
  make(join(place, "old"));
  await new Promise((resolve) => setTimeout(resolve, 200));
  const { folder, proof } = proofs.ask();
  renameSync(join(place, "old"), folder);
  await expect(proofs.prove(proof)).rejects.toThrow(/not a new directory/);
});

test("a challenge must be issued, is used once, and expires", async () => {
  let nowMs = 0;
  const clock = { nowMs: () => nowMs, wallMs: () => Date.now() };
  const own = createOwnerProof({ place, clock });
  await expect(own.prove("made up")).rejects.toThrow(/challenge is unknown/);
  const late = own.ask();
  make(late.folder);
  nowMs = 31_000;
  await expect(own.prove(late.proof)).rejects.toThrow(/has expired/);
  const { folder, proof } = own.ask();
  make(folder);
  await own.prove(proof);
  await expect(own.prove(proof)).rejects.toThrow(/challenge is unknown/);
  nowMs += 13 * 3_600_000;
  expect(own.userOf(proof)).toBeNull();
});
