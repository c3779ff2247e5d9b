/**
 * Runs ocf:quorate:VirtualDomain and its hook on a host whose libvirt is absent, hangs or refuses.
 * A Perl process with QEMU's name and arguments stands for the guest.
 */
import { spawn, spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import * as fs from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readAgentNotes } from "@quorate/runtime";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";

const OCF = join(import.meta.dirname, "../../../../deploy/ocf");
/** For the actions that use up their time. */
const BRIEF = { CRM_meta_timeout: "10000" };
let root, name, uuid, config;

const domain = (more = "") => `<?xml version="1.0"?>
<domain type='qemu'><!-- <name>other</name> -->
  <metadata><note><name>other</name></note>${more}</metadata>
  <name>${name}</name><uuid>${uuid}</uuid>
  <devices><disk type='file'><source file='${root}/disk'/></disk></devices>
</domain>`;
const MARK = (key) => `<q:migration xmlns:q="urn:quorate:migration" key="${key}" target="n1"/>`;

const program = (file, script) =>
  fs.writeFileSync(join(root, "bin", file), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
const environment = () => ({
  PATH: `${root}/bin`,
  QUORATE_GUESTS_ROOT: root,
  ...(fs.existsSync(`${root}/sock`) ? { QUORATE_ATTRIBUTES: `${root}/sock` } : {}),
});
const notes = () => readAgentNotes(root).map(({ kind, cause }) => `${kind}: ${cause}`);

beforeEach(() => {
  root = fs.mkdtempSync(join(tmpdir(), "quorate-guest-"));
  [uuid, config] = [randomUUID(), join(root, "definition.xml")];
  name = `guest,${uuid.slice(0, 8)}`;
  for (const dir of ["bin", "agents", "etc/libvirt", "var/lib", "run/libvirt/qemu"])
    fs.mkdirSync(join(root, dir), { recursive: true });
  fs.symlinkSync("/usr/bin/perl", join(root, "qemu-system-test"));
  for (const file of ["tar", "rm"]) fs.symlinkSync(`/bin/${file}`, join(root, "bin", file));
  fs.writeFileSync(join(root, "disk"), "");
  fs.writeFileSync(config, domain());
  program("virsh", "echo 'running (booted)'");
});
afterEach(() => fs.rmSync(root, { recursive: true, force: true }));

async function launch(guest = name, id = uuid) {
  const words = ["-name", `guest=${guest.replace(",", ",,")},debug-threads=on`, "-uuid", id];
  const child = spawn(join(root, "qemu-system-test"), ["-e", "sleep 600", "--", ...words]);
  onTestFinished(() => void child.kill("SIGKILL"));
  await once(child, "spawn");
  return child;
}

async function agent(action, settings = {}, resource = "vm") {
  const given = { config, CRM_meta_on_node: "n1", CRM_meta_timeout: "60000", ...settings };
  const env = {
    ...environment(),
    HA_RSCTMP: join(root, "agents"),
    OCF_RESOURCE_INSTANCE: resource,
    ...Object.fromEntries(Object.entries(given).map(([key, text]) => [`OCF_RESKEY_${key}`, text])),
  };
  const child = spawn(join(OCF, "quorate/VirtualDomain"), [action], { env });
  let output = "";
  child.stderr.on("data", (text) => (output += text));
  child.stdout.on("data", (text) => (output += text));
  const [code] = await once(child, "close");
  const cause = /quorate-failure: (.*)/.exec(output)?.[1];
  return { code, cause, reason: /ocf-exit-reason:(.*)/.exec(output)?.[1] };
}

function hook(operation, input = domain()) {
  const file = join(root, "etc/libvirt/hooks/qemu.d/quorate");
  const options = { env: environment(), input, encoding: "utf8" } as const;
  return spawnSync(file, [name, operation, "begin", "-"], options);
}

const ownKey = () =>
  `guest${config.replaceAll(/[^\w-]/g, (character) => `%${character.charCodeAt(0).toString(16)}`)}`;
const hasEnded = (child) => expect.poll(() => child.signalCode).toBe("SIGTERM");

test.each([
  ["is deleted", () => fs.rmSync(config), /cannot be read: No such file/],
  ["does not parse", () => fs.writeFileSync(config, "<domain>\n</name>"), /line 2: <\/name>/],
])("a guest whose file %s is still found, and stopped", async (_, damage, reason) => {
  const qemu = await launch();
  expect(await agent("monitor")).toEqual({ code: 0 });
  damage();
  expect(await agent("monitor")).toEqual({ code: 0 });
  expect(notes()).toEqual([expect.stringMatching(reason)]);
  expect(await agent("validate-all")).toEqual({ code: 5, reason: expect.stringMatching(reason) });
  expect(await agent("stop", { force_stop: "1" })).toEqual({ code: 0 });
  await hasEnded(qemu);
  expect([(await agent("monitor")).code, notes()]).toEqual([7, []]);
});

test.each([
  ["without its file", () => fs.rmSync(config)],
  ["whose file names another guest", () => fs.writeFileSync(config, domain().replace(name, "x"))],
])("a guest that arrives on a host %s is known by its mark", async (_, damage) => {
  damage();
  const status = `<domstatus>${domain(MARK(ownKey())).replace(/<\?.*/, "")}</domstatus>`;
  fs.writeFileSync(join(root, "run/libvirt/qemu/any.xml"), status);
  const qemu = await launch();
  expect(await agent("migrate_from")).toEqual({ code: 0 });
  expect(fs.readFileSync(join(root, "run/quorate-guests/vm.pid"), "utf8")).toBe(`${qemu.pid}\n`);
});

test("a stop leaves other guests alone", async () => {
  const other = await launch(`${name}2`, randomUUID());
  expect([(await agent("monitor")).code, (await agent("stop")).code]).toEqual([7, 0]);
  expect(other.kill(0)).toBe(true);
});

test.each([
  ["hangs", () => program("virsh", "exec /bin/sleep 60")],
  ["is not installed", () => fs.rmSync(join(root, "bin/virsh"))],
])("a libvirt that %s fails neither the monitor nor the stop", async (_, damage) => {
  const qemu = await launch();
  damage();
  expect(await agent("monitor")).toEqual({ code: 0 });
  expect(notes()).toEqual([expect.stringMatching(/^guest-libvirt: /)]);
  expect(await agent("stop", BRIEF)).toEqual({ code: 0 });
  await hasEnded(qemu);
});

test("a stop fails while libvirt may still carry out a start", async () => {
  program("virsh", "[ $4 = domstate ] && echo 'shut off (unknown)' || exec /bin/sleep 60");
  expect((await agent("start", BRIEF)).code).toBe(1);
  expect(await agent("stop", BRIEF)).toEqual({
    code: 1,
    reason: expect.stringMatching(/may still start/),
  });
  expect(hook("prepare").status).toBe(1);
});

test("a paused guest is a note, and a crashed or frozen one a failure", async () => {
  const qemu = await launch();
  program("virsh", "echo 'paused (I/O error)'");
  expect([(await agent("monitor")).code, notes()]).toEqual([0, ["guest-paused: I/O error"]]);
  program("virsh", "echo 'crashed (panicked)'");
  expect(await agent("monitor")).toEqual({ code: 1, reason: `${name} is crashed (panicked)` });
  qemu.kill("SIGSTOP");
  expect(await agent("monitor", BRIEF)).toEqual({
    code: 1,
    reason: expect.stringMatching(/is frozen/),
  });
});

test("validation names a missing disk, and a parameter that would be ignored", async () => {
  expect(await agent("validate-all")).toEqual({ code: 0 });
  const slips = [{ snapshot: "/srv" }, { shutdown_mode: "acip" }, { migration_transport: "shh" }];
  for (const slip of slips) expect((await agent("validate-all", slip)).code).toBe(6);
  expect((await agent("validate-all", { monitor_scripts: "/no/check" })).code).toBe(5);
  const correct = { shutdown_mode: "agent,acpi", migration_transport: "ssh" };
  expect(await agent("validate-all", correct)).toEqual({ code: 0 });
  fs.rmSync(join(root, "disk"));
  const reason = `${name} needs the disk ${root}/disk, which does not exist`;
  expect(await agent("start")).toEqual({ code: 5, reason });
  fs.writeFileSync(config, fs.readFileSync(config, "utf8").replace(`${root}/disk`, "/dev/absent"));
  expect(await agent("start")).toMatchObject({ code: 5, cause: "disk" });
});

test("the hook admits only what the cluster has asked for, also after a reboot", async () => {
  await agent("monitor");
  fs.rmSync(join(root, "run/quorate-guests"), { recursive: true });
  const refusal = { status: 1, stderr: expect.stringContaining("is the resource vm of Quorate") };
  for (const operation of ["prepare", "migrate", "restore"])
    expect(hook(operation)).toMatchObject(refusal);
  const admitted = { status: 0, stdout: "" };
  expect(hook("reconnect")).toMatchObject(admitted);
  for (const operation of ["migrate", "prepare", "start"])
    expect(hook(operation, domain(MARK("any")))).toMatchObject(admitted);
  // A saved definition may still have the mark
  expect(hook("prepare", domain(MARK("any")))).toMatchObject(refusal);
  expect(hook("migrate", domain(MARK("any").replace("n1", "n2")))).toMatchObject(refusal);
  expect(hook("prepare", "<domain><name>foreign</name></domain>")).toMatchObject(admitted);
});

test.each([
  { quorum: true, managed: true, maintenance: false, status: 1 },
  { quorum: true, managed: false, maintenance: false, status: 0 },
  { quorum: true, managed: true, maintenance: true, status: 0 },
  { quorum: false, managed: false, maintenance: true, status: 1 },
])("the hook believes only a status with quorum: %o", async (given) => {
  await agent("monitor");
  program(
    "quorate",
    `echo '<pacemaker-result><summary><current_dc with_quorum="${given.quorum}"/></summary>
    <nodes><node name="n1" maintenance="${given.maintenance}"/></nodes><resources><group>
    <resource id="vm" resource_agent="ocf:quorate:VirtualDomain" managed="${given.managed}"/>
    </group></resources></pacemaker-result>'`,
  );
  expect(hook("prepare").status).toBe(given.status);
});

test("a copied file with the UUID of a running guest neither adopts nor stops it", async () => {
  const original = await launch(`${name}2`);
  expect(await agent("monitor")).toEqual({ code: 6, reason: expect.stringMatching(/the UUID of/) });
  expect([(await agent("stop")).code, original.signalCode]).toEqual([0, null]);
});

test("a start that hangs before the hook's last call needs no fencing", async () => {
  const prepare = `${root}/etc/libvirt/hooks/qemu.d/quorate x prepare begin - <${config}`;
  program("virsh", `[ $4 = domstate ] && echo 'shut off' || { ${prepare} && exec /bin/sleep 60; }`);
  expect((await agent("start", BRIEF)).reason).toMatch(/has not answered/);
  expect(await agent("stop")).toEqual({ code: 0 });
  expect(hook("start").status).toBe(1);
});

test("a start waits for the services of a guest that is still booting", async () => {
  await launch();
  program("check", `[ -e ${root}/booted ] || { : >${root}/booted; exit 1; }; : >${root}/passed`);
  expect(await agent("start", { monitor_scripts: "check" })).toEqual({ code: 0 });
  expect(fs.existsSync(join(root, "passed"))).toBe(true);
});

test.each([
  { now: "renamed", resources: '<resource id="new" resource_agent="ocf:quorate:VirtualDomain"/>' },
  { now: "deleted", resources: "" },
])("the hook lets go only of a guest that is deleted: $now", async ({ now, resources }) => {
  await agent("monitor");
  const summary = '<summary><current_dc with_quorum="true"/></summary>';
  program("quorate", `echo '<result>${summary}<resources>${resources}</resources></result>'`);
  const status = now === "deleted" ? 0 : 1;
  expect(hook("prepare").status).toBe(status);
  program("quorate", "exit 102");
  expect(hook("prepare").status).toBe(status);
});

test("a host that has never read the file does not take an unknown guest for stopped", async () => {
  const elsewhere = join(root, "other.xml");
  fs.renameSync(config, elsewhere);
  const codes = async () => [(await agent("monitor")).code, (await agent("stop")).code];
  expect(await codes()).toEqual([7, 0]);
  const qemu = await launch();
  fs.writeFileSync(join(root, `run/libvirt/qemu/${name}.pid`), String(qemu.pid));
  expect(await codes()).toEqual([202, 201]);
  expect((await agent("monitor")).reason).toMatch(/No such file.*may be this one/);
  // It turns out to be another resource's guest
  await agent("monitor", { config: elsewhere }, "other");
  expect([await codes(), qemu.signalCode]).toEqual([[7, 0], null]);
});

test("a guest is not taken for stopped when its config changes to a missing file", async () => {
  const qemu = await launch();
  fs.writeFileSync(join(root, `run/libvirt/qemu/${name}.pid`), String(qemu.pid));
  await agent("monitor");
  const moved = { config: join(root, "moved.xml") };
  const codes = [(await agent("monitor", moved)).code, (await agent("stop", moved)).code];
  expect(codes).toEqual([202, 201]);
});

/** Leaves one end of a migration as libvirt shows it. Returns a reader of the changing commands. */
function migrationEnd({ target, arrival, state }) {
  const mark = MARK(ownKey()).replace('"n1"', `"${target}" arrival="${arrival}"`);
  const [, kind, reason] = /(\w+) \((.*)\)/.exec(state.replace("migrating", "migration"));
  const status = `<domstatus state='${kind}' reason='${reason}'>${domain(mark)}</domstatus>`;
  fs.writeFileSync(join(root, "run/libvirt/qemu/any.xml"), status);
  fs.writeFileSync(join(root, "calls"), "");
  program("virsh", `[ $4 = domstate ] && echo '${state}' || printf '%s ' $4 >>${root}/calls`);
  return () => fs.readFileSync(join(root, "calls"), "utf8").trim();
}

test.each([
  [
    "a source that is the sole copy resumes",
    "n2",
    "resume",
    "paused (migrating)",
    true,
    0,
    "resume metadata",
  ],
  ["any other source waits", "n2", "resume", "paused (migrating)", false, 0, ""],
  ["a pause by hand stays", "n2", "paused", "paused (user)", true, 0, "metadata"],
  ["a source whose target may have run fails", "n2", "running", "paused (migrating)", true, 1, ""],
  ["an arrival that never ran is no copy", "n1", "resume", "paused (user)", true, 7, ""],
  ["a running arrival loses its mark", "n1", "resume", "running (unpaused)", false, 0, "metadata"],
])("after a failed migration, %s", async (_, target, arrival, state, isSole, code, commands) => {
  await launch();
  const calls = migrationEnd({ target, arrival, state });
  const result = await agent("monitor", isSole ? { CRM_meta_sole_copy: "true" } : {});
  expect([result.code, calls()]).toEqual([code, commands]);
});

test("migrate_from resumes an arrival that the source could not", async () => {
  await launch();
  const calls = migrationEnd({ target: "n1", arrival: "resume", state: "paused (user)" });
  expect([(await agent("migrate_from")).code, calls()]).toEqual([0, "resume metadata"]);
});

test("a stop ends the leftover of a migration without libvirt", async () => {
  const qemu = await launch();
  const calls = migrationEnd({ target: "n1", arrival: "resume", state: "paused (migrating)" });
  expect([(await agent("stop")).code, calls()]).toEqual([0, ""]);
  await hasEnded(qemu);
});

test("validation names a missing or stopped libvirt, and a missing CPU feature", async () => {
  const qemu = await launch();
  const rejection = (reason) => ({ code: 5, reason: expect.stringMatching(reason) });
  fs.writeFileSync(
    config,
    domain().replace("<devices>", "<cpu check='full'><model>EPYC</model></cpu>$&"),
  );
  program("virsh", "[ $4 = domstate ] || { echo 'error: the CPU is incompatible: svm'; exit 1; }");
  expect(await agent("validate-all")).toEqual(rejection(/needs the CPU model EPYC: .*svm/));
  program("virsh", "echo 'error: Failed to connect socket'; exit 1");
  expect(await agent("validate-all")).toEqual(rejection(/libvirt cannot be used: Failed to/));
  fs.rmSync(join(root, "bin/virsh"));
  expect(await agent("validate-all")).toEqual(rejection(/couldn't find command: virsh/));
  expect([(await agent("monitor")).code, qemu.signalCode]).toEqual([0, null]);
});

test("a migration ends with its agent, because nobody else would resume the guest", async () => {
  await launch();
  program(
    "virsh",
    `case $4 in
    --keepalive-interval) printf 'virsh # '; read line ;;
    migrate) echo $$ >${root}/pid; kill -KILL $PPID; exec /bin/sleep 60 ;;
    *) echo running ;;
    esac`,
  );
  expect((await agent("migrate_to", { CRM_meta_migrate_target: "n2" })).code).toBe(null);
  const pid = fs.readFileSync(join(root, "pid"), "utf8").trim();
  await expect.poll(() => fs.existsSync(`/proc/${pid}/exe`), { timeout: 10_000 }).toBe(false);
});

test.each([
  ["creating snapshot", "resume"],
  ["saving", "resume"],
  ["dumping", "resume"],
  ["user", "paused"],
])("a migration that begins in a pause (%s) has the arrival %s", async (reason, arrival) => {
  await launch();
  program(
    "virsh",
    `case $4 in
    --keepalive-interval) printf 'virsh # '; read line ;;
    metadata) echo "$@" >${root}/mark ;;
    domstate) echo 'paused (${reason})' ;;
    esac`,
  );
  expect(await agent("migrate_to", { CRM_meta_migrate_target: "n2" })).toEqual({ code: 0 });
  expect(fs.readFileSync(join(root, "mark"), "utf8")).toContain(`arrival="${arrival}"`);
});

const withTpm = (backend = "<backend type='emulator' version='2.0'/>") =>
  domain().replace("</devices>", `<tpm>${backend}</tpm>$&`);

/** Stands for the policy-engine. Returns the requests, which null leaves without an answer. */
async function engine(answer) {
  const requests = [];
  const server = createServer((socket) =>
    socket.on("data", (line) => {
      requests.push(decodeURIComponent(String(line)).trim());
      if (answer !== null) socket.end(`${answer}\n`);
    }),
  );
  onTestFinished(() => void server.close());
  await once(server.listen(`${root}/sock`), "listening");
  return requests;
}

test.each([
  ["<backend type='emulator' version='2.0'/>"],
  [`<backend persistent_state="no"\n type="emulator"><active_pcr_banks/></backend>`],
])("a guest boots with persistent_state, from a private file: %s", async (backend) => {
  const random = "<rng><backend model='random'>/dev/urandom</backend></rng>";
  fs.writeFileSync(config, withTpm(backend).replace("</devices>", `${random}$&`));
  program("virsh", `[ $4 = create ] && /bin/cp -p $6 ${root}/created; echo 'shut off'`);
  await agent("start");
  const created = fs.readFileSync(`${root}/created`, "utf8");
  expect(created.match(/persistent_state=\S+/g)).toEqual(["persistent_state='yes'"]);
  expect(created).toContain(random);
  expect(fs.statSync(`${root}/created`).mode & 0o777).toBe(0o600);
});

test("a guest with a TPM does not boot without a UUID", async () => {
  fs.writeFileSync(config, withTpm().replace(/<uuid>.*<.uuid>/, ""));
  expect(await agent("start")).toEqual({
    code: 5,
    cause: "refusal",
    reason: expect.stringMatching(/a new TPM/),
  });
});

test.each([
  ["libvirt's directory", null, "UUID", "UUID/tpm2/tpm2-00.permall"],
  ["a directory", "dir", "own", "own/tpm2-00.permall"],
  ["a file", "file", "own", "own"],
])("the hook puts back a TPM's state in %s", async (_, type, deleted, main) => {
  const [tree, file] = [deleted, main].map((path) =>
    join(root, "var/lib/libvirt/swtpm", path.replace("UUID", uuid)),
  );
  const source = type === null ? "" : `<source type='${type}' path='${tree}'/>`;
  const xml = withTpm(`<backend type='emulator'>${source}</backend>`);
  await agent("monitor");
  fs.mkdirSync(join(file, ".."), { recursive: true });
  fs.writeFileSync(file, "secret", { mode: 0o600 });
  expect(hook("stopped", xml)).toMatchObject({ status: 0, stdout: "", stderr: "" });
  fs.rmSync(tree, { recursive: true });
  await expect.poll(() => fs.readFileSync(file, "utf8"), { timeout: 10_000 }).toBe("secret");
  for (const path of [file, `${tree}.quorate-copy.tar`])
    expect(fs.statSync(path).mode & 0o777).toBe(0o600);
});

test.each([
  { answer: "error 65 held", code: 5, cause: "refusal", reason: /^held$/ },
  { answer: "error 69 no%20leader", code: 1, reason: /cannot be read: no leader/ },
  { answer: "error 64 older%20release", code: 1, reason: /created/ },
])("the answer `$answer` ends a start with $code", async ({ answer, code, cause, reason }) => {
  await engine(answer);
  program("virsh", "[ $4 = domstate ] && echo 'shut off' || { echo created; exit 1; }");
  expect(await agent("start")).toEqual({ code, cause, reason: expect.stringMatching(reason) });
  if (code === 5) expect(await agent("stop")).toEqual({ code: 0 });
});

test("the disks with which a guest has ended are reported, not those of a refused start", async () => {
  const requests = await engine("ok");
  await agent("monitor");
  const qemu = await launch();
  expect(hook("started")).toMatchObject({ status: 0, stdout: "", stderr: "" });
  qemu.kill();
  await hasEnded(qemu);
  const unwritten = `<disk device='cdrom'><source file='/cd'/></disk>
    <disk><source dev='/ro'/><readonly/></disk>`;
  hook("stopped", domain().replace("/disk'", "/top'").replace("</devices>", `${unwritten}$&`));
  hook("stopped");
  expect(await agent("stop")).toEqual({ code: 0 });
  expect(requests).toEqual([
    `guest ended  vm config ${config} tpm none disk ${root}/top unseen 1 defined ${root}/disk ` +
      `uuid ${uuid.replaceAll("-", "")}`,
  ]);
});

test("neither a TPM that cannot be copied nor a silent cluster fails a stop", async () => {
  await engine(null);
  const directory = join(root, "var/lib/libvirt/swtpm", uuid, "tpm2");
  fs.mkdirSync(directory, { recursive: true });
  fs.writeFileSync(join(directory, "tpm2-00.permall"), "secret");
  fs.writeFileSync(config, withTpm());
  fs.writeFileSync(join(root, `run/libvirt/qemu/${name}.xml`), withTpm());
  fs.rmSync(join(root, "bin/tar"));
  program("tar", "exec /bin/sleep 6");
  const qemu = await launch();
  const startedMs = performance.now();
  expect(await agent("stop", BRIEF)).toEqual({ code: 0 });
  expect(performance.now() - startedMs).toBeLessThan(Number(BRIEF.CRM_meta_timeout));
  await hasEnded(qemu);
});

test("a sleeping guest is a note, and is woken for its shutdown", async () => {
  const qemu = await launch();
  program(
    "virsh",
    `case $4 in
    domstate) echo 'pmsuspended (unknown)' ;;
    dompmwakeup) : >${root}/awake ;;
    shutdown) [ -e ${root}/awake ] && kill -INT ${qemu.pid} ;;
    esac`,
  );
  expect([(await agent("monitor")).code, notes()]).toEqual([0, ["guest-asleep: pmsuspended"]]);
  expect(await agent("stop", BRIEF)).toEqual({ code: 0 });
  await expect.poll(() => qemu.signalCode).toBe("SIGINT");
});
