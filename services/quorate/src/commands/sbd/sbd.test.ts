/** Tests `quorate sbd` on files, and the import of the sbd daemon's settings. */
import { randomBytes } from "node:crypto";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { runCli } from "../../run-cli.ts";

let directory = "";
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-sbd-"));
  for (const name of ["a", "b"]) write(name, new Uint8Array(4 << 20));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

function write(name: string, content: string | Uint8Array): void {
  writeFileSync(join(directory, name), content);
}

async function run(line: string): Promise<{ exit: number; out: string; errors: string }> {
  const said = { out: "", errors: "" };
  const environment = fakeCliEnvironment({
    cwd: directory,
    etcDirectory: directory,
    env: { QUORATE_CONFIG: join(directory, "quorate.yaml") },
    write: (text: string) => void (said.out += text),
    writeError: (text: string) => void (said.errors += text),
  });
  return { exit: await runCli(line.split(" "), environment, "1.2.3"), ...said };
}

test("creates devices, and lists the readable ones", async () => {
  expect(await run("sbd create a --watchdog-timeout 15")).toMatchObject({ exit: 0, errors: "" });
  const listed = await run("sbd list a b");
  expect(listed.exit).toBe(1);
  expect(listed.out).toContain("msgwait 30 s, watchdog 15 s, allocate 2 s, loop 1 s\n  No node");
  expect(listed.errors).toMatch(/\/b has no SBD header/);
  const { devices } = JSON.parse((await run("sbd list a b --output-as json")).out);
  expect(devices).toMatchObject([{ slots: 255, nodes: [] }, { error: expect.any(String) }]);
  expect((await run("sbd test n2 --device a")).errors).toMatch(/\/a has no slot for n2/);
});

test("overwrites data only with --force, and then writes no other device either", async () => {
  write("b", new Uint8Array(4 << 20).fill(1, 1_024, 1_025));
  expect(await run("sbd create a b")).toMatchObject({
    exit: 108,
    errors: expect.stringMatching(/b holds other data/),
  });
  expect(readFileSync(join(directory, "a"))[0]).toBe(0);
  expect((await run("sbd create a b --force")).exit).toBe(0);
  expect((await run("sbd create a")).errors).toMatch(/is an SBD device already/);
});

test.each([
  ["sbd create a a", 64, /a is given twice/],
  ["sbd create a b c d", 64, /expected 1 to 3 SBD devices, got 4/],
  ["sbd create a --msgwait 5", 64, /must be longer than the watchdog timeout of 5 s/],
  ["sbd create a --msgwait 1.5", 64, /whole seconds/],
  ["sbd create missing", 73, /missing cannot be read: no such file or directory/],
  ["sbd create small", 73, /it is smaller than \d+ bytes/],
  ["sbd list .", 1, /is not a block device/],
  ["sbd list", 78, /no SBD device was given, and .*quorate.yaml/],
])("refuses %s", async (line, exit, want) => {
  write("small", new Uint8Array(8_192));
  expect(await run(line)).toMatchObject({ exit, errors: expect.stringMatching(want) });
});

test("import takes the disks and their timeout from the sbd daemon, if it is in use", async () => {
  const nodes = [1, 2, 3].map((n) => `node {\nring0_addr: 127.0.0.${n}\nname: n${n}\n}\n`);
  write("corosync.conf", `totem {\ncluster_name: c\n}\nnodelist {\n${nodes.join("")}}\n`);
  write("authkey", randomBytes(128));
  mkdirSync(join(directory, "default"));
  const imported = async (settings: string, folder: string): Promise<string> => {
    write("default/sbd", `SBD_WATCHDOG_DEV=/dev/watchdog\n${settings}`);
    const files = "--corosync-conf corosync.conf --authkey authkey";
    const result = await run(`import ${files} --node n1 --output-dir ${folder}`);
    expect(result).toMatchObject({ exit: 0, errors: "" });
    return readFileSync(join(directory, folder, "quorate.yaml"), "utf8");
  };
  expect(await imported('#SBD_DEVICE=""\n', "unused")).not.toContain("watchdog");
  expect(await imported('SBD_DEVICE="/dev/a;/dev/b"\n', "used")).toMatch(
    /device: "?\/dev\/watchdog"?\n {2}sbdDevices:\n {4}- "?\/dev\/a"?\n {4}- "?\/dev\/b/,
  );
  await run("sbd create b --watchdog-timeout 15");
  const disks = `SBD_DEVICE="${join(directory, "a")};${join(directory, "b")}"`;
  const yaml = await imported(`${disks}\nSBD_WATCHDOG_TIMEOUT=7\n`, "header");
  expect(yaml).toContain("timeoutMs: 15000");
});
