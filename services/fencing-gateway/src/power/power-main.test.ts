/**
 * Runs the installed power commands (from the 2007 PVFS2 high-availability guide) against an SNMP
 * PDU emulator, directly and through the STONITH plug-in.
 */
import { execFile } from "node:child_process";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { type PduEmulator, startPduEmulator } from "@quorate/fixtures/pdu-emulator";

const COMMANDS = join(import.meta.dirname, "../../../../deploy/power");

let dir: string;
let pdu: PduEmulator;
beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), "quorate-power-"));
  const outlets = [1, 2].map((number) => ({ number, name: `node${number}` }));
  pdu = await startPduEmulator({ outlets });
  const program = join(import.meta.dirname, "power-main.ts");
  const node = `${process.execPath} --conditions=@quorate/source --disable-warning=ExperimentalWarning`;
  writeFileSync(join(dir, "quorate-power"), `#!/bin/sh\nexec ${node} ${program} "$@"\n`);
  chmodSync(join(dir, "quorate-power"), 0o755);
  const parameters = `ip=127.0.0.1 udpport=${pdu.port} community=private`;
  const lines = [`device pdu apc-pdu-snmp ${parameters}`, "node node1 pdu 1", "node node2 pdu 2"];
  writeFileSync(join(dir, "power.conf"), lines.join("\n"));
});
afterAll(async () => {
  await pdu?.close();
  rmSync(dir, { recursive: true, force: true });
});
beforeEach(() => pdu.setFault("all", "none"));

interface Ended {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

function run(command: string, env: Record<string, string> = {}): Promise<Ended> {
  const [name = "", ...args] = command.split(" ");
  const own = { QUORATE_POWER: join(dir, "quorate-power"), ...env };
  return new Promise((resolve) => {
    const options = { env: { ...process.env, ...own } };
    execFile(join(COMMANDS, name), args, options, (error, stdout, stderr) => {
      resolve({ code: Number(error?.code ?? 0), stdout, stderr });
    });
  });
}

test("a node is switched off and on by its name", async () => {
  const place = `--fs-name f --conf-dir ${dir}`;
  expect(await run(`fs-power-gethosts.pl ${place}`)).toMatchObject({ stdout: "node1\nnode2\n" });
  expect(await run(`fs-power-monitor.pl ${place}`)).toMatchObject({ code: 0 });
  const off = `fs-power-control.pl ${place} --host node2 --command off`;
  expect(await run(off)).toMatchObject({ code: 0, stderr: "" });
  expect(pdu.state()).toEqual({ 1: true, 2: false });
  expect(await run(off.replace("off", "reboot"))).toMatchObject({ code: 0 });
  expect(pdu.state()).toEqual({ 1: true, 2: true });
});

test("the 2007 plug-in lists, powers off and resets hosts", async () => {
  const env = { fs_name: "f", fs_conf_dir: dir };
  const plugin = "external/pvfs2-stonith-plugin";
  expect(await run(`${plugin} gethosts`, env)).toMatchObject({ stdout: "node1\nnode2\n" });
  expect(await run(`${plugin} off node1`, env)).toMatchObject({ code: 0 });
  expect(pdu.state()).toEqual({ 1: false, 2: true });
  expect(await run(`${plugin} reset node1`, env)).toMatchObject({ code: 0 });
  expect(pdu.state()).toEqual({ 1: true, 2: true });
});

test("exits with an error and the reason if a command fails", async () => {
  pdu.setFault(2, "refuse");
  const place = `--fs-name f --conf-dir ${dir}`;
  const refused = await run(`fs-power-control.pl ${place} --host node2 --command off`);
  expect(refused).toMatchObject({ code: 1, stderr: expect.stringMatching(/^off: failed: pdu/) });
  const unknown = await run(`fs-power-control.pl ${place} --host node9 --command off`);
  expect(unknown).toMatchObject({ code: 1, stderr: "no outlet is configured for node9\n" });
  const missing = await run("fs-power-gethosts.pl --fs-name f --conf-dir /nowhere");
  expect(missing).toMatchObject({
    code: 78,
    stderr: expect.stringContaining("/nowhere/power.conf"),
  });
});

test.each(["baytech-mgmt-control.pl", "baytech-mgmt-monitor.pl"])(
  "%s is installed",
  async (name) => {
    expect((await run(name)).stderr).toContain(`usage: ${name} HOST USER PASSWORD`);
  },
);
