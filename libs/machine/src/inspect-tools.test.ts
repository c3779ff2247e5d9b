import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runProcess } from "@quorate/runtime";
import { afterEach, beforeEach, expect, test } from "vitest";
import { wrongToolFacts } from "./inspect-tools.ts";
import { createInspector } from "./read-only-command-runner.ts";

const QUORATE = join(import.meta.dirname, "../../../bin/quorate");

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "quorate-tools-"));
  for (const folder of ["usr/sbin", "t"]) mkdirSync(join(root, folder), { recursive: true });
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

/** `dumps` has the output of `drbdadm dump` by its argument. */
async function wrongTools(
  type: string,
  script: string,
  dumps: Readonly<Record<string, string>> = {},
): Promise<readonly string[]> {
  writeFileSync(join(root, "t", type), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const run: typeof runProcess = (options) =>
    runProcess({ ...options, command: "printf", args: ["%s", dumps[options.args[1]!] ?? ""] });
  const agent = { name: `ocf:t:${type}`, standard: "ocf", provider: "t", type };
  const resource = { resource: "r", parameters: { drbd_resource: "r0" }, isCloned: false };
  const need = { ...agent, ...resource, onlyOn: null, notOn: [] };
  const places = { resourceAgents: [root], root };
  const found = await wrongToolFacts(createInspector(run, 60_000), [need], places);
  return found.map(({ path, isThere }) => `${path} ${isThere ? "foreign" : "missing"}`);
}

test("finds the tools that an agent calls in /usr/sbin, unless they are Quorate's", async () => {
  writeFileSync(join(root, "usr/sbin/crm_mon"), "Pacemaker's");
  symlinkSync(QUORATE, join(root, "usr/sbin/cibadmin"));
  const script = `ATTRDUP=/usr/sbin/attrd_updater
# /usr/sbin/crm_node
/usr/sbin/crm_mon -1; /usr/sbin/cibadmin -Q; $HA_SBIN_DIR/crm_master -D`;
  expect(await wrongTools("Disks", script)).toEqual([
    "/usr/sbin/attrd_updater missing",
    "/usr/sbin/crm_mon foreign",
  ]);
});

test("finds the tools of DRBD's fence handler, also of an inherited one", async () => {
  const section = (name: string, handler: string): string =>
    `${name} {\n    handlers {\n        fence-peer       /usr/lib/drbd/${handler};\n    }\n}\n`;
  const own = section("resource r0", "stonith_admin-fence-peer.sh");
  const all = section("common", "crm-fence-peer.9.sh");
  expect(await wrongTools("drbd", "", { r0: own, all })).toEqual([
    "/usr/sbin/stonith_admin missing",
  ]);
  expect(await wrongTools("drbd", "", { all })).toHaveLength(2);
  expect(await wrongTools("drbd", "", { all: own })).toEqual([]);
});
