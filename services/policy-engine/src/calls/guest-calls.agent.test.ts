/**
 * Runs the guest agent and libvirt's hook on two hosts against the real records. A Perl process
 * stands for QEMU, and every `virsh create` fails: a start that gets so far was permitted.
 */
import { spawn, spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import * as fs from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseCib } from "@quorate/cib";
import { GUEST_RECORDS_LEVEL } from "@quorate/core";
import { guestRecords, withGuestRecords } from "@quorate/policy-engine";
import { STORAGE_DOCUMENT } from "@quorate/pvfs2";
import { applyCommand, createReplica } from "@quorate/replica";
import { expect, onTestFinished, test, vi } from "vitest";
import { answerAttributeCall } from "./attribute-calls.ts";
import { createGuestCalls } from "./guest-calls.ts";
import { createRequests } from "./submit-to-log.ts";

vi.setConfig({ testTimeout: 60_000 });

const AGENT = join(import.meta.dirname, "../../../../deploy/ocf/quorate/VirtualDomain");
const TPM = "<tpm><backend type='emulator' version='2.0'/></tpm>";
const PERMITTED = "1 created";
const LACKS_TOP = /^5 its definition lacks \S+\/top,/;

const cibOf = (resources) =>
  parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9">
    <configuration><crm_config/><nodes/><resources>${resources}</resources><constraints/>
    </configuration><status/></cib>`).value.cib;

async function cluster({ devices = "", featureLevel = GUEST_RECORDS_LEVEL } = {}) {
  const top = fs.mkdtempSync(join(tmpdir(), "quorate-guest-"));
  onTestFinished(() => fs.rmSync(top, { recursive: true, force: true, maxRetries: 3 }));
  const [uuid, config] = [randomUUID(), `${top}/vm.xml`];
  const name = `guest${uuid.slice(0, 8)}`;
  const domain = (disk) => `<domain><name>${name}</name><uuid>${uuid}</uuid>
    <devices><disk><source file='${top}/${disk}'/></disk>${devices}</devices></domain>`;
  const define = (disk, id = uuid) => fs.writeFileSync(config, domain(disk).replace(uuid, id));
  define("base");
  for (const disk of ["base", "top"]) fs.writeFileSync(`${top}/${disk}`, "");
  const cib = cibOf(`<primitive id="vm" class="ocf" provider="quorate" type="VirtualDomain">
    <instance_attributes id="i"><nvpair id="c" name="config" value="${config}"/>
    </instance_attributes></primitive>`);
  const replica = Object.assign(createReplica(["n1"], cib), { featureLevel });
  let index = 0;

  async function host(node) {
    const root = `${top}/${node}`;
    for (const path of ["bin", "etc/libvirt", "var/lib/libvirt/swtpm", "run/libvirt/qemu"])
      fs.mkdirSync(`${root}/${path}`, { recursive: true });
    fs.symlinkSync("/usr/bin/perl", `${root}/qemu-system-test`);
    for (const file of ["tar", "rm"]) fs.symlinkSync(`/bin/${file}`, `${root}/bin/${file}`);
    const virsh = "#!/bin/sh\n[ $4 != create ] || { echo created; exit 1; }; echo 'shut off'\n";
    fs.writeFileSync(`${root}/bin/virsh`, virsh, { mode: 0o755 });
    const engine = { replica, connectedQuorum: true };
    const link = { isCut: false };
    const answer = ({ command }) => {
      if (link.isCut) return { error: { code: "QUORATE_NO_QUORUM", message: "no leader" } };
      engine.replica = replica;
      return command === undefined ? { error: null } : applyCommand(replica, ++index, command);
    };
    const requests = createRequests({ ask: (input, onDone) => onDone(answer(input)) });
    const guests = createGuestCalls({ node, engine, requests, clock: { wallMs: Date.now } });
    const server = createServer((socket) =>
      socket.on("data", async (line) => {
        const parts = { node, nodes: () => [node], guests };
        socket.end(`${await answerAttributeCall(String(line).trim(), parts)}\n`);
      }),
    );
    onTestFinished(() => void server.close());
    await once(server.listen(`${root}/sock`), "listening");
    const env = {
      PATH: `${root}/bin`,
      QUORATE_GUESTS_ROOT: root,
      QUORATE_ATTRIBUTES: `${root}/sock`,
      HA_RSCTMP: root,
      OCF_RESOURCE_INSTANCE: "vm",
      OCF_RESKEY_config: config,
      OCF_RESKEY_force_stop: "1",
      OCF_RESKEY_CRM_meta_on_node: node,
      OCF_RESKEY_CRM_meta_timeout: "60000",
    };
    const hook = (operation, disk) =>
      spawnSync(`${root}/etc/libvirt/hooks/qemu.d/quorate`, [name, operation, "begin", "-"], {
        env,
        input: domain(disk),
      });
    const status = `${root}/run/libvirt/qemu/${name}.xml`;
    const state = `${root}/var/lib/libvirt/swtpm/${uuid}`;
    const writeTo = (disk) => fs.writeFileSync(status, `<domstatus>${domain(disk)}</domstatus>`);
    let qemu;
    /** Returns the exit code and its reason. */
    async function agent(action, more = {}) {
      const child = spawn(AGENT, [action], { env: { ...env, ...more } });
      let output = "";
      child.stderr.on("data", (text) => (output += text));
      const [code] = await once(child, "close");
      return `${code} ${/ocf-exit-reason:(.*)/.exec(output)?.[1] ?? ""}`.trim();
    }
    async function boot() {
      const words = ["-e", "sleep 100", "--", "-name", `guest=${name}`, "-uuid", uuid];
      const child = spawn(`${root}/qemu-system-test`, words);
      onTestFinished(() => void child.kill());
      await once((qemu = child), "spawn");
      writeTo("base");
      hook("started", "base");
    }
    /** Without a disk, the hook is not called. */
    async function end(disk) {
      qemu.kill();
      await once(qemu, "exit");
      if (disk !== undefined) hook("stopped", disk);
      fs.rmSync(status);
    }
    return {
      engine,
      state,
      agent,
      hook,
      boot,
      end,
      writeTo,
      async run() {
        await boot();
        expect(await agent("monitor")).toBe("0");
      },
      setQuorum(hasQuorum) {
        engine.connectedQuorum = hasQuorum;
        link.isCut = !hasQuorum;
      },
      lose: (path) => fs.rmSync(`${root}/${path}/quorate-guests`, { recursive: true }),
      writeTpm(text) {
        fs.mkdirSync(`${state}/tpm2`, { recursive: true });
        fs.writeFileSync(`${state}/tpm2/tpm2-00.permall`, text);
      },
      copyTpmTo: (other) => spawnSync("cp", ["-aT", state, other.state]),
    };
  }

  function removeAndUndo() {
    for (const next of [cibOf(""), cib]) {
      replica.cib = next;
      const { text } = replica.documents.get(STORAGE_DOCUMENT);
      const swept = withGuestRecords(text, guestRecords(replica));
      replica.documents.set(STORAGE_DOCUMENT, { version: ++index, text: swept });
    }
  }
  return { top, replica, define, removeAndUndo, n1: await host("n1"), n2: await host("n2") };
}

test("a start waits for the current record, unless it is a restart without quorum", async () => {
  const { n1, n2, replica } = await cluster();
  const lagging = { ...replica, documents: new Map() };
  await n1.run();
  n1.writeTo("top");
  await n1.agent("monitor");
  await n1.end("top");
  n2.setQuorum(false);
  n2.engine.replica = lagging;
  expect(await n2.agent("start")).toMatch(/^1 .*cannot be read: no leader/);
  // The policy-engine has restarted, and has no report of membership yet
  n2.setQuorum(true);
  n2.engine.connectedQuorum = false;
  expect(await n2.agent("start")).toMatch(LACKS_TOP);
  n1.setQuorum(false);
  const local = { OCF_RESKEY_CRM_meta_without_quorum: "true" };
  expect(await n1.agent("start", local)).toMatch(LACKS_TOP);
});

test("a snapshot in maintenance outlasts a reboot, and a failed start by hand", async () => {
  const { n1, n2 } = await cluster();
  await n1.run();
  await n1.end("top");
  n1.lose("run");
  n1.hook("stopped", "base");
  await n1.agent("monitor");
  expect(await n2.agent("start")).toMatch(LACKS_TOP);
});

test.each(["n1", "n2"])("a snapshot of a second run by hand on %s is recorded", async (node) => {
  const hosts = await cluster();
  const { n1, n2 } = hosts;
  await n2.agent("monitor");
  await n1.run();
  await n1.end("base");
  await hosts[node].boot();
  await hosts[node].end("top");
  for (const host of [n2, n1]) await host.agent("monitor");
  expect(await n1.agent("start")).toMatch(LACKS_TOP);
});

test("a probe after a crash reports a snapshot that was made without quorum", async () => {
  const { n1, n2 } = await cluster();
  await n1.run();
  n1.setQuorum(false);
  n1.writeTo("top");
  expect(await n1.agent("monitor")).toBe("0");
  await n1.end();
  n1.lose("run");
  expect(await n1.agent("stop")).toBe("0");
  n1.setQuorum(true);
  await n1.agent("monitor");
  expect(await n2.agent("start")).toMatch(LACKS_TOP);
});

test("a host that returns does not report the disks of a run that another has followed", async () => {
  const { n1, n2, define } = await cluster();
  await n1.run();
  await n1.end();
  n1.lose("run");
  await n2.run();
  await n2.end("top");
  await n2.agent("stop");
  define("top");
  await n1.agent("monitor");
  expect(await n1.agent("start")).toBe(PERMITTED);
});

test("a removed resource is still held, but not a new guest in its file", async () => {
  const { n1, n2, define, removeAndUndo } = await cluster();
  await n1.run();
  await n1.end("top");
  await n1.agent("stop");
  removeAndUndo();
  expect(await n2.agent("start")).toMatch(LACKS_TOP);
  removeAndUndo();
  define("base", randomUUID());
  expect(await n2.agent("start")).toBe(PERMITTED);
});

test("before the upgrade is finished, the last host holds a start until a merge", async () => {
  const { n1, top } = await cluster({ featureLevel: GUEST_RECORDS_LEVEL - 1 });
  await n1.run();
  await n1.end("top");
  await n1.agent("stop");
  expect(await n1.agent("start")).toMatch(/^6 its definition lacks \S+\/top,/);
  const later = new Date(Date.now() + 5_000);
  fs.utimesSync(`${top}/base`, later, later);
  expect(await n1.agent("start")).toBe(PERMITTED);
});

/** Returns a cluster whose guest has run on n1 with a TPM, and has been stopped. */
async function stoppedWithTpm() {
  const hosts = await cluster({ devices: TPM });
  hosts.n1.writeTpm("keys");
  await hosts.n1.run();
  await hosts.n1.end();
  await hosts.n1.agent("stop");
  return hosts;
}

test("an old copy of a TPM does not pass under the stamp of the lost state", async () => {
  const { n1 } = await stoppedWithTpm();
  await n1.run();
  fs.rmSync(`${n1.state}/tpm2`, { recursive: true });
  await n1.end();
  await n1.agent("stop");
  expect(await n1.agent("start")).toMatch(/^5 .* is older/);
});

test("a TPM may be copied once its crashed host has been probed", async () => {
  const { n1, n2 } = await stoppedWithTpm();
  await n1.run();
  n1.copyTpmTo(n2);
  await n1.end();
  for (const path of ["run", "var/lib"]) n1.lose(path);
  await n1.agent("monitor");
  expect(await n2.agent("start")).toMatch(/^5 .* is older/);
  n1.copyTpmTo(n2);
  expect(await n2.agent("start")).toBe(PERMITTED);
});

test("failed starts outdate no copy of a TPM, unless they change the state", async () => {
  const { n1, n2 } = await stoppedWithTpm();
  n1.copyTpmTo(n2);
  for (const host of [n2, n2, n1, n2]) {
    expect(await host.agent("start")).toBe(PERMITTED);
    expect(await host.agent("stop")).toBe("0");
  }
  await n2.agent("start");
  n2.writeTpm("more");
  await n2.agent("stop");
  expect(await n1.agent("start")).toMatch(/^5 .* is older/);
});

test("a failed first start outdates no copy of a TPM that was found", async () => {
  const { n1, n2 } = await cluster({ devices: TPM });
  n1.writeTpm("keys");
  n1.copyTpmTo(n2);
  await n1.agent("monitor");
  expect([await n2.agent("start"), await n2.agent("stop")]).toEqual([PERMITTED, "0"]);
  expect(await n1.agent("start")).toBe(PERMITTED);
});

test("a run by hand outdates the copies of a TPM", async () => {
  const { n1, n2 } = await stoppedWithTpm();
  n1.copyTpmTo(n2);
  await n1.boot();
  await n1.end();
  await n1.agent("monitor");
  expect(await n2.agent("start")).toMatch(/^5 .* is older/);
});
