/** Tests the learning of host keys through a whole gateway, against an SSH server. */
import { execFile } from "node:child_process";
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import {
  type FenceReply,
  type FenceRequest,
  createFencingCore,
  formatHostKeys,
  parseHostKeys,
  withAcceptedKey,
} from "@quorate/fencing-gateway";
import { freePorts } from "@quorate/fixtures/free-ports";
import { type MenuServer, startMenuServer } from "@quorate/fixtures/pdu-ssh-server";
import { silentLogger, systemClock } from "@quorate/runtime";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { createAdapters } from "../adapters.ts";
import { createGateway } from "../gateway.ts";
import { createHostKeyStore } from "./host-key-store.ts";

const CHECK = { action: "status", isAdvisory: true } as const;
const MONITOR = { action: "monitor", target: null } as const;
const REFUSED = { outcome: "failed", hasChangedHostKey: true };
const PASSED = { outcome: "succeeded" };

let dir: string;
let pdu: MenuServer;
let isOn: boolean;
beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), "quorate-host-keys-"));
  isOn = true;
  pdu = await startMenuServer({
    kind: "apc-cli",
    user: "apc",
    password: "topsecret",
    outlets: () => [{ number: "2", name: "node2", isOn }],
    turn: (_, on) => void (isOn = on),
    faultOf: () => "none",
  });
});
afterEach(async () => {
  await pdu.close();
  rmSync(dir, { recursive: true, force: true });
});

/** `seen` is the gateway's own file. The copy of the cluster's records is the file `cluster`. */
function startGateway(seen: string, agent = "apc-pdu-ssh", more: Record<string, string> = {}) {
  const warnings: string[] = [];
  const hostKeys = createHostKeyStore({
    seenFile: join(dir, seen),
    clusterFile: join(dir, "cluster"),
    warn: (message) => void warnings.push(message),
  });
  const adapters = createAdapters({ agentDirectories: [], hostKeys });
  const gateway = createGateway({
    core: createFencingCore({ node: "node1", stored: { authority: null, ledger: [] } }),
    store: { write: () => Promise.resolve() },
    adapters,
    log: silentLogger,
    clock: systemClock,
  });
  onTestFinished(async () => {
    await gateway.stop();
    await adapters.close();
  });
  const login = {
    ip: "127.0.0.1",
    ssh_port: `${pdu.port}`,
    ssh_user: "apc",
    ssh_pass: "topsecret",
  };
  const devices = [
    { id: "pdu", agent, parameters: { ...login, pcmk_host_map: "node2:2", ...more } },
  ];
  let count = 0;
  async function ask(
    request: Pick<FenceRequest, "action"> & Partial<FenceRequest>,
  ): Promise<FenceReply> {
    count += 1;
    const head = { authority: { term: 1, view: 1 }, fenceId: `${count}`, timeoutMs: 60_000 };
    const reply = await gateway.ask({
      ...head,
      target: "node2",
      targetBootId: null,
      devices,
      ...request,
    });
    await hostKeys.flush();
    return reply;
  }
  return { ask, warnings };
}

const recordIn = (file: string) =>
  parseHostKeys(readFileSync(join(dir, file), "utf8")).get(`127.0.0.1:${pdu.port}`)!;

test("after a restart, queries send no password to a changed key, but a fencing does", async () => {
  expect(await startGateway("a").ask(MONITOR)).toMatchObject(PASSED);
  const learned = recordIn("a").trusted;
  pdu.replaceHostKey();
  const { ask } = startGateway("a");
  const list = { action: "list", target: null } as const;
  for (const query of [MONITOR, CHECK, list, { action: "status", checksPermission: true } as const])
    expect(await ask(query), query.action).toMatchObject(REFUSED);
  expect(pdu.passwordsReceived()).toBe(1);
  const { offered } = recordIn("a");
  expect((await ask(CHECK)).detail).toContain(`quorate fence accept-key pdu ${offered}`);

  expect(await ask({ action: "off" })).toMatchObject(PASSED);
  expect(isOn).toBe(false);
  const confirmation = await ask({ action: "status" });
  expect(confirmation, "as in a level of two devices").toMatchObject({ powered: false });
  expect(recordIn("a"), "a fencing accepts no key").toMatchObject({ trusted: learned, offered });
  expect(await ask(CHECK)).toMatchObject(REFUSED);
});

test("a gateway that has never contacted the device goes by the cluster's key", async () => {
  await startGateway("a").ask(MONITOR);
  copyFileSync(join(dir, "a"), join(dir, "cluster"));
  pdu.replaceHostKey();
  const { ask } = startGateway("b");
  expect(await ask(CHECK)).toMatchObject(REFUSED);
  expect(pdu.passwordsReceived()).toBe(1);
  const accepted = withAcceptedKey(recordIn("cluster"), recordIn("b").offered);
  writeFileSync(
    join(dir, "cluster"),
    formatHostKeys(new Map([[`127.0.0.1:${pdu.port}`, accepted]])),
  );
  expect(await ask(CHECK)).toMatchObject({ powered: true });
});

test("only the parameter hostkey stops a fencing", async () => {
  await startGateway("a").ask(MONITOR);
  const { ask } = startGateway("a", "apc-pdu-ssh", { hostkey: recordIn("a").trusted });
  pdu.replaceHostKey();
  const reply = await ask({ action: "off" });
  expect(reply).toMatchObject({ outcome: "failed", detail: expect.stringContaining("hostkey") });
  expect((await ask(MONITOR)).hasChangedHostKey).toBeUndefined();
  expect([isOn, pdu.passwordsReceived()]).toEqual([true, 1]);
});

test("the fallback of the hybrid driver follows the same rules", async () => {
  const [closed] = await freePorts(1);
  const snmp = { udpport: `${closed}`, snmp_timeout: "50ms", snmp_retries: "0", community: "c" };
  const { ask } = startGateway("a", "apc-pdu-hybrid", snmp);
  expect(await ask(MONITOR)).toMatchObject(PASSED);
  pdu.replaceHostKey();
  expect(await ask(CHECK)).toMatchObject(REFUSED);
  expect(pdu.passwordsReceived()).toBe(1);
  expect(await ask({ action: "off" })).toMatchObject(PASSED);
});

test("a key that cannot be stored is reported, and kept in memory", async () => {
  const { ask, warnings } = startGateway("missing/a");
  expect(await ask(MONITOR)).toMatchObject(PASSED);
  expect(warnings).toEqual([expect.stringContaining("cannot store an SSH host key")]);
  pdu.replaceHostKey();
  expect(await ask(MONITOR)).toMatchObject(REFUSED);
});

test("the standalone commands learn the key in a file of their own", async () => {
  const parameters = `ip=127.0.0.1 ipport=${pdu.port} username=apc password=topsecret`;
  writeFileSync(join(dir, "power.conf"), `device pdu apc-pdu-ssh ${parameters}\nnode node2 pdu 2`);
  const program = [
    "--conditions=@quorate/source",
    join(import.meta.dirname, "../power/power-main.ts"),
  ];
  const env = { ...process.env, QUORATE_POWER_HOST_KEYS: join(dir, "keys") };
  const run = (name: string, ...args: string[]) =>
    promisify(execFile)(
      process.execPath,
      [...program, name, "--fs-name", "f", "--conf-dir", dir, ...args],
      { env },
    );
  await run("fs-power-monitor.pl");
  pdu.replaceHostKey();
  const { stderr } = await run("fs-power-monitor.pl");
  expect(stderr).toContain(`delete the line of 127.0.0.1:${pdu.port} in ${join(dir, "keys")}`);
  expect(pdu.passwordsReceived()).toBe(1);
  await run("fs-power-control.pl", "--host", "node2", "--command", "off");
  expect(isOn).toBe(false);
});
