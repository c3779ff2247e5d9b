import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import {
  KERNEL_BOOT_ID,
  isLastingFileSystem,
  readMachineIdentity,
} from "./read-machine-identity.ts";

const UUID = "4c4c4544-0042-3510-8054-b7c04f563432";
const MACHINE_ID = "5d1f0c6e8a7b4c2d9e3f1a2b3c4d5e6f";

// A tmpfs, as under the `/etc` of a stateless node
const dir = mkdtempSync("/dev/shm/quorate-machine-");
afterAll(() => rmSync(dir, { recursive: true, force: true }));

function read(uuid: string | null, given: { bootId?: string; isOnDisk?: boolean } = {}) {
  const files = { firmware: join(dir, "product_uuid"), machineId: join(dir, "machine-id") };
  if (uuid === null) rmSync(files.firmware, { force: true });
  else writeFileSync(files.firmware, `${uuid}\n`);
  writeFileSync(files.machineId, `${MACHINE_ID}\n`);
  const isLasting = given.isOnDisk === true ? async () => true : isLastingFileSystem;
  return readMachineIdentity({ ...files, bootId: given.bootId ?? KERNEL_BOOT_ID }, isLasting);
}

test("the ids are hashed, and the hashes never change between releases", async () => {
  expect(await read(UUID, { isOnDisk: true })).toMatchInlineSnapshot(`
    {
      "firmware": "f0c2c3be31e40c7d",
      "machineId": "c11402c9f62926ce",
    }
  `);
});

test("neither the byte order nor the case of a UUID matters", async () => {
  const known = await read(UUID);
  expect(await read("44454C4C-4200-1035-8054-B7C04F563432")).toEqual(known);
  expect(await read(UUID.replace(/2$/, "3"))).not.toEqual(known);
});

test.each([
  "00000000-0000-0000-0000-000000000000",
  "FFFFFFFF-FFFF-FFFF-FFFF-FFFFFFFFFFFF",
  "03000200-0400-0500-0006-000700080009",
  "00020003-0004-0005-0006-000700080009",
  "Not Settable",
  null,
])("the UUID %s is left out", async (uuid) => {
  expect(Object.keys((await read(uuid, { isOnDisk: true }))!)).toEqual(["machineId"]);
});

test("the machine id of a stateless node or a container is left out", async () => {
  expect(await read(null)).toBeNull();
  expect(await read(null, { isOnDisk: true, bootId: "/run/quorate-life/boot-id" })).toBeNull();
});
