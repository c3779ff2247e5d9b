import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setupFindings } from "@quorate/health";
import { runProcess } from "@quorate/runtime";
import { expect, onTestFinished, test } from "vitest";
import { nfsServerFacts } from "./inspect-nfs.ts";
import { whyPanicIsSilent } from "./inspect-panic.ts";
import { inspectSetup } from "./inspect-setup.ts";

/** A file is executable if it begins with `#!`. */
function machineWith(files: Record<string, string>): string {
  const root = mkdtempSync(join(tmpdir(), "quorate-setup-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), `${text}\n`, { mode: text.startsWith("#!") ? 0o755 : 0o644 });
  }
  return root;
}

test.each([
  ["6.12.0", "E  p  ", "120", "1", /^sent$/],
  ["7.2.0", "E  Np  ", "0", "0", /^sent$/],
  ["7.2.0", "E  Np  ", "120", "0", /with kernel.panic=120/],
  ["7.2.0", "E  Np  ", "-1", "0", /with kernel.panic=-1/],
  ["7.2.0", "E  Np  ", "0", "1", /starts kdump/],
  ["6.12.0", "E  Np  ", "10", "0", /with kernel.panic=10/],
])("Linux %s (%s), panic=%s, kdump=%s: %s", async (...[release, flags, panic, kdump, want]) => {
  const root = machineWith({
    "proc/sys/kernel/osrelease": release,
    "proc/consoles": `netcon_ext0          -W- (${flags})\nttyS0   -W- (EC Np a)    4:64`,
    "proc/sys/kernel/panic": panic,
    "sys/kernel/kexec_crash_loaded": kdump,
  });
  expect((await whyPanicIsSilent(root)) ?? "sent").toMatch(want);
});

const SHARED = { nfs_shared_infodir: "/srv/state" };

test.each([
  ["#!", SHARED, ["init-script"]],
  ["#!", { ...SHARED, nfs_server_scope: "nfs" }, ["init-script"]],
  ["#!", { ...SHARED, nfs_server_scope: "nfs", nfs_init_script: "/usr/local/bin/nfs" }, []],
  ["#!", {}, []],
  ["disabled", SHARED, ["scope"]],
  ["disabled", { ...SHARED, nfs_server_scope: "nfs" }, []],
])("an NFS server with the init script %s and %j: %j", async (script, parameters, want) => {
  const root = machineWith({
    "heartbeat/nfsserver": "#! /etc/init.d/nfs-kernel-server nfs_server_scope",
    "etc/init.d/nfs-kernel-server": script,
    "usr/sbin/nfsdcld": "#!",
  });
  const agent = { name: "ocf:heartbeat:nfsserver", provider: "heartbeat", type: "nfsserver" };
  const needs = [{ ...agent, resource: "nfs", parameters, onlyOn: null, notOn: [] }];
  const nfsServers = await nfsServerFacts(needs, { resourceAgents: [root], root });
  const machines = ["a", "b"].map((node) => ({
    node,
    nfsServers,
    wrongTools: [],
    lustreTargets: [],
  }));
  expect(setupFindings(needs, machines).map(({ reason }) => reason)).toEqual(want);
});

test.each([
  ["# state-directory-path=/var/lib/nfs/statd", [{ hidesLocks: true }]],
  ["[statd]\nstate-directory-path=/var/lib/nfs/statd", []],
])("nfsnotify on Debian with %j: %j", async (setting, want) => {
  const root = machineWith({
    "heartbeat/nfsserver": "#!",
    "etc/init.d/nfs-kernel-server": "disabled",
    "etc/nfs.conf.d/cluster.conf": setting,
  });
  const needs = ["nfsserver", "nfsnotify"].map((type) => ({
    name: `ocf:heartbeat:${type}`,
    provider: "heartbeat",
    type,
    parameters: SHARED,
  }));
  expect(await nfsServerFacts(needs, { resourceAgents: [root], root })).toMatchObject(want);
});

test("a tool of DRBD's handler is one condition, for the nodes on which the resource may run", () => {
  const agent = "ocf:linbit:drbd";
  const needs = ["r0", "r1"].map((resource) => ({
    resource,
    name: agent,
    onlyOn: null,
    notOn: ["c"],
  }));
  const wrongTools = [{ agent, path: "/usr/sbin/cibadmin", isThere: false, handlerOf: "r1" }];
  const machines = ["a", "b", "c"].map((node) => ({
    node,
    wrongTools,
    nfsServers: [],
    lustreTargets: [],
  }));
  expect(setupFindings(needs, machines)).toMatchObject([
    {
      resource: "r1",
      summary: expect.stringContaining("on a and b, DRBD's fence handler needs /usr/sbin/cibadmin"),
      command: "/usr/lib/quorate/deploy/crm-tools/install.sh",
    },
  ]);
});

const LUSTRE = { name: "ocf:lustre:Lustre", standard: "ocf", provider: "lustre", type: "Lustre" };
const TARGET = { ...LUSTRE, resource: "ost", onlyOn: null, notOn: [] };

test.each([
  ["/dev/disk/by-id/multipath", "bash", [/stays mounted.* as \/dev\/mapper\/ost0/]],
  ["/dev/dm-3", "bash", [/stays mounted.* as \/dev\/mapper\/ost0/]],
  ["/dev/mapper/ost0", "bash", []],
  ["/dev/disk/by-id/plain", "bash", []],
  ["pool/ost", "bash", []],
  ["pool/ost", "dash", [/stays mounted.*needs bash/]],
])("the Lustre target %s, with %s as sh: %s", async (target, shell, want) => {
  const root = machineWith({
    "lustre/Lustre": '#!/bin/sh\n[ "$a" == "$b" ]',
    [`bin/${shell}`]: "",
    "dev/dm-3": "",
    "dev/sdb": "",
    "sys/block/dm-3/dm/name": "ost0",
  });
  for (const [link, file] of Object.entries({
    "bin/sh": `bin/${shell}`,
    "dev/disk/by-id/multipath": "dev/dm-3",
    "dev/disk/by-id/plain": "dev/sdb",
    "dev/mapper/ost0": "dev/dm-3",
  })) {
    mkdirSync(dirname(join(root, link)), { recursive: true });
    symlinkSync(join(root, file), join(root, link));
  }
  const needs = [{ ...TARGET, parameters: { target } }];
  const found = await inspectSetup(runProcess, needs, { resourceAgents: [root], root });
  expect(found.map(({ text }) => text)).toEqual(want.map((one) => expect.stringMatching(one)));
});

test.each([
  [["a.example.org", "b.example.org"], "a", ["host-name"]],
  [["a", "b"], "a.example.org", ["host-name"]],
  [["a.example.org"], "a.example.org", []],
  [["a.example.org"], "a.example.net", []],
  [["a", "b"], "c", []],
])("a Lustre target that is confined to %j, and the node %s: %j", (onlyOn, node, want) => {
  const machines = [{ node, wrongTools: [], nfsServers: [], lustreTargets: [] }];
  expect(setupFindings([{ ...TARGET, onlyOn }], machines).map(({ reason }) => reason)).toEqual(
    want,
  );
});
