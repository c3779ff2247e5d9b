/** The refusals that a running test cluster cannot show, because its service would refuse first. */
import { mkdtempSync, readdirSync, rmSync, symlinkSync, unlinkSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { parseXml } from "@quorate/cib";
import { SHARED_ITEMS_LEVEL } from "@quorate/core";
import { NO_FILE } from "@quorate/policy-engine";
import { silentLogger } from "@quorate/runtime";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { filePorts } from "./file-ports.ts";
import { createFileService } from "./file-service.ts";
import { LocalFiles } from "./local-files.ts";

const top = mkdtempSync(join(tmpdir(), "quorate-files-"));
const root = parseXml("<cib><configuration/><status/></cib>").value;
const files = new LocalFiles({ cib: () => ({ root }), ownPaths: () => [join(top, "alias")] });
symlinkSync(join(top, "key"), join(top, "alias"));
const { username } = userInfo();
const FILE = { path: join(top, "x"), owner: username, group: "root", mode: 0o644, content: "" };
afterAll(async () => {
  await files.close();
  rmSync(top, { recursive: true });
});

test.each([
  [{ mode: 0o4755 }, "setuid"],
  [{ path: `${top}/a/../x` }, "absolute path"],
  [{ path: join(top, "key") }, "Quorate's own files"],
])("a node does not write %o from the log", { timeout: 60_000 }, async (change, why) => {
  const refusal = { ok: false, error: expect.stringContaining(why) };
  expect(await files.compare({ ...FILE, ...change })).toEqual(refusal);
  expect(await files.replace({ ...FILE, ...change }, NO_FILE)).toEqual(refusal);
  expect(readdirSync(top)).toEqual(["alias"]);
});

test.each([
  ["/", "etc/hosts", "network setting"],
  ["/etc/../etc//", "shadow", "who can log in"],
  ["/var/run", "x", "outlast a reboot"],
  ["/bin", "x", "installed system"],
  ["/proc/self/root/etc", "fstab", "booting"],
])("a link to %s does not make %s shareable", { timeout: 60_000 }, async (target, name, why) => {
  const link = join(top, "link");
  symlinkSync(target, link);
  onTestFinished(() => unlinkSync(link));
  expect(await files.locate(join(link, name))).toEqual({
    ok: false,
    error: expect.stringContaining(why),
  });
});

test("a node without `secure: true` writes nothing", async () => {
  const ports = filePorts({ config: { secure: false, paths: { data: top } }, files });
  const result = await new Promise((resolve) => ports.compare(FILE, resolve));
  expect(result).toEqual({ ok: false, error: expect.stringContaining("secure: true") });
});

test.each(
  ["pushFile", "shareFile", "readFile", "restoreFile"].flatMap((call) => [
    { call, secure: false, featureLevel: SHARED_ITEMS_LEVEL, why: "secure: true" },
    { call, secure: true, featureLevel: SHARED_ITEMS_LEVEL - 1, why: "feature level 10" },
  ]),
)("$call needs $why", async ({ call, secure, featureLevel, why }) => {
  const parts = { config: { secure }, engine: { replica: { featureLevel } }, log: silentLogger };
  const { implementation } = createFileService(parts);
  const incoming = { request: {}, getPath: () => call };
  const error = await new Promise((resolve) => implementation[call](incoming, resolve));
  expect(error).toMatchObject({ details: expect.stringContaining(why) });
});
