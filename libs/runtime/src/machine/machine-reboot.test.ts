/**
 * These tests must never use the real reboot command or sysrq file. The `means` function creates
 * fakes of both.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import {
  type RebootMeans,
  rebootMachine,
  resetMachine,
  sysrqOf,
  whyShared,
} from "./machine-reboot.ts";

let dir = "";
beforeEach(() => void (dir = mkdtempSync(join(tmpdir(), "quorate-reboot-"))));
afterEach(() => rmSync(dir, { recursive: true }));

function means(script: string | null): RebootMeans & { readonly sysrq: string } {
  const given = { command: join(dir, "reboot"), sysrq: join(dir, "sysrq") };
  writeFileSync(given.sysrq, "");
  if (script !== null) writeFileSync(given.command, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return given;
}

test("first runs the reboot command, with --force --force", async () => {
  const said = join(dir, "said");
  await rebootMachine(means(`echo "$@ $(wc -c < ${join(dir, "sysrq")})" > ${said}`), 60_000);
  expect(readFileSync(said, "utf8")).toMatch(/^--force --force +0\n$/);
});

test.each([
  { name: "is missing", script: null },
  { name: "fails", script: "exit 1" },
  { name: "hangs", script: "exec /bin/sleep 600" },
])("falls back to sysrq if the command $name", async ({ script }) => {
  const given = means(script);
  await rebootMachine(given, script?.includes("sleep") ? 100 : 60_000);
  expect(readFileSync(given.sysrq, "utf8")).toBe("b");
});

test("fails if sysrq cannot be written", async () => {
  const { command } = means("exit 1");
  const sysrq = join(dir, "none", "sysrq");
  await expect(rebootMachine({ command, sysrq })).rejects.toThrow("ENOENT");
});

test("never uses sysrq in a container", async () => {
  const link = join(dir, "pid");
  symlinkSync("pid:[4026532811]", link);
  expect(await sysrqOf(link)).toBeNull();
  const { command } = means("exit 1");
  await expect(rebootMachine({ command, sysrq: null })).rejects.toThrow("did not stop");
});

test("a reset triggers sysrq first, and runs no command", async () => {
  const given = means(`echo ran > ${join(dir, "said")}`);
  await resetMachine(given);
  expect([readFileSync(given.sysrq, "utf8"), existsSync(join(dir, "said"))]).toEqual(["b", false]);
});

test.each([
  { name: "in a container", sysrq: null, want: /in a container, and .* did not stop/ },
  { name: "if sysrq cannot be written", sysrq: "none", want: /ENOENT.*, and .* did not stop/ },
])("a reset runs the reboot command $name", async ({ sysrq, want }) => {
  const { command } = means(`echo "$@" > ${join(dir, "said")}`);
  const given = { command, sysrq: sysrq === null ? null : join(dir, sysrq) };
  await expect(resetMachine(given, 60_000)).rejects.toThrow(want);
  expect(readFileSync(join(dir, "said"), "utf8")).toBe("--force --force\n");
});

test.each([
  { name: "separate machines", servers: ["10.0.0.1", "10.0.0.2"], own: "net:[1]", want: null },
  { name: "a single node", servers: ["127.0.0.1"], own: "net:[1]", want: null },
  { name: "loopback", servers: ["127.0.0.1", "[::1]"], own: "net:[1]", want: /loopback/ },
  { name: "a namespace", servers: ["10.0.0.1", "10.0.0.2"], own: "net:[2]", want: /namespace/ },
])("detects a shared machine: $name", async ({ servers, own, want }) => {
  const networks = [join(dir, "own"), join(dir, "machine")] as const;
  symlinkSync(own, networks[0]);
  symlinkSync("net:[1]", networks[1]);
  const config = { nats: { servers: servers.map((host) => `nats://${host}:4222`) } };
  const why = await whyShared(config, networks);
  if (want === null) expect(why).toBeNull();
  else expect(why).toMatch(want);
});
