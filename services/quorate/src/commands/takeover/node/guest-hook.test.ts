import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { installation } from "@quorate/fixtures/installation";
import { expect, onTestFinished, test } from "vitest";
import { removeGuestHook } from "./guest-hook.ts";

test("an undo removes all that the guest agent has written, and no other hook", async () => {
  const root = mkdtempSync(join(tmpdir(), "quorate-hook-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const dir of ["etc/libvirt/hooks/qemu.d", "var/lib", "run"])
    mkdirSync(join(root, dir), { recursive: true });
  writeFileSync(join(root, "etc/libvirt/hooks/qemu.d/site"), "");
  writeFileSync(join(root, "vm.xml"), "<domain><name>undone</name></domain>");
  const files = () => readdirSync(root, { recursive: true, encoding: "utf8" }).toSorted();
  const before = files();
  const env = {
    QUORATE_GUESTS_ROOT: root,
    HA_RSCTMP: root,
    OCF_RESOURCE_INSTANCE: "vm",
    OCF_RESKEY_config: join(root, "vm.xml"),
    OCF_RESKEY_CRM_meta_on_node: "n1",
  };
  spawnSync(join(installation.root, "deploy/ocf/quorate/VirtualDomain"), ["monitor"], { env });
  expect(files()).toContain("etc/libvirt/hooks/qemu.d/quorate");
  await removeGuestHook(root);
  expect(files()).toEqual(before);
});
