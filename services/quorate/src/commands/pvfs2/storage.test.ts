/** Runs the PVFS2 agent and the commands for its storage against a real policy-engine. */
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { freePorts } from "@quorate/fixtures/free-ports";
import {
  type SingleNodeCluster,
  startSingleNodeCluster,
} from "@quorate/fixtures/single-node-cluster";
import { AGENT_PATH } from "@quorate/ocf";
import { runProcess, serveLines, silentLogger } from "@quorate/runtime";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { runCli } from "../../run-cli.ts";

const OCF = join(import.meta.dirname, "../../../../../deploy/ocf");
const PRIMITIVES = Array.from(
  { length: 17 },
  (_, at) => `<primitive id="s${at}" class="ocf" provider="quorate" type="PVFS2"/>`,
);
const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9">
  <configuration><crm_config/><nodes/><resources>${PRIMITIVES.join("")}</resources><constraints/>
  </configuration><status/></cib>`;
/** The agent then keeps no records. */
const UNRECORDED = { QUORATE_ATTRIBUTES: "" };

let cluster: SingleNodeCluster;
let serverCount = 0;
beforeAll(async () => {
  cluster = await startSingleNodeCluster({ cluster: "storage", cib: CIB });
  mkdirSync(join(cluster.folder, "agents"), { recursive: true });
});
afterAll(() => cluster.stop());

async function makeServer() {
  const id = `s${serverCount++}`;
  const disk = join(cluster.folder, id);
  const [port] = await freePorts(1);
  const spaces = `DataStorageSpace ${disk}/data\nMetadataStorageSpace ${disk}/meta\n`;
  writeFileSync(`${disk}.conf`, `HostID tcp://127.0.0.1:${port}\n${spaces}LogFile ${disk}.log\n`);
  const causes: string[] = [];
  /** Returns "ok", or the exit code and reason. */
  async function run(task: string, more: Record<string, string> = {}): Promise<string> {
    const env = {
      PATH: AGENT_PATH,
      HA_RSCTMP: join(cluster.folder, "agents"),
      QUORATE_ATTRIBUTES: join(cluster.folder, "attributes.sock"),
      OCF_RESOURCE_INSTANCE: id,
      OCF_RESKEY_CRM_meta_timeout: "120000",
      OCF_RESKEY_fsconfig: `${disk}.conf`,
      OCF_RESKEY_ip: "127.0.0.1",
      OCF_RESKEY_port: String(port),
      OCF_RESKEY_daemon: join(OCF, "standin/pvfs2-standin-server"),
      OCF_RESKEY_checkutil: join(OCF, "standin/pvfs2-standin-check"),
      ...more,
    };
    const call = { command: join(OCF, "quorate/PVFS2"), args: [task], env, timeoutMs: 120_000 };
    const { code, stdout, stderr } = await runProcess(call).result;
    causes.push(...(stdout.match(/(?<=^quorate-failure: ).*/gm) ?? []));
    expect(stderr, "a warning of Perl").not.toMatch(/ line \d+/);
    return code === 0 ? "ok" : `${code} ${/ocf-exit-reason:(.*)/.exec(stderr)?.[1] ?? stderr}`;
  }
  onTestFinished(async () => {
    await run("stop");
  });
  const cycle = async (): Promise<void> =>
    expect([await run("start"), await run("stop")]).toEqual(["ok", "ok"]);
  return { id, disk, run, cycle, causes };
}

async function quorate(line: string, overrides: object = {}): Promise<string> {
  let text = "";
  const write = (more: string): void => void (text += more);
  const connect = async () => ({ ...cluster.client, close() {}, ...overrides });
  const env = { QUORATE_SOCKET: `unix:${join(cluster.folder, "policy-engine.sock")}` };
  const environment = fakeCliEnvironment({ env, write, writeError: write, connect });
  return `${await runCli(line.split(" "), environment, "1.2.3")} ${text}`;
}

test("an empty disk is refused and left empty, until the storage is replaced", async () => {
  const { id, disk, run, cycle } = await makeServer();
  await cycle();
  renameSync(disk, `${disk}.old`);
  expect(await quorate(`cib replace --force ${join(cluster.folder, "cib.xml")}`)).toMatch(/^0 /);
  expect(await run("start")).toMatch(new RegExp(`^1 .*: quorate resource accept-disk ${id}$`));
  expect(existsSync(disk)).toBe(false);

  expect(await quorate(`pvfs2 replace-storage ${id}`)).toMatch(/^0 .*LOST/s);
  await cycle();
  rmSync(disk, { recursive: true });
  renameSync(`${disk}.old`, disk);
  expect(await run("start")).toMatch(/^1 the storage is empty or foreign/);
});

test("a start names its cause: a refused storage space, or an unreadable one", async () => {
  const { disk, run, cycle, causes } = await makeServer();
  await cycle();
  rmSync(disk, { recursive: true });
  await run("start");
  mkdirSync(join(disk, "meta", "quorate-storage-id"), { recursive: true });
  await run("start");
  expect(causes).toEqual(["refusal", "disk"]);
});

test("accept-disk forgets the storage id too", async () => {
  const { id, disk, run, cycle } = await makeServer();
  await cycle();
  rmSync(disk, { recursive: true });
  expect(await quorate(`resource accept-disk ${id} --dry-run`)).toMatch(/^0 .*LOST.*Dry run/s);
  expect(await run("start")).toMatch(/^1 the storage is empty or foreign/);
  expect(await quorate(`resource accept-disk ${id}`)).toMatch(/^0 .*LOST.*Accepted/s);
  expect(await quorate(`resource accept-disk ${id}`)).toMatch(/^0 .*nothing to accept/s);
  await cycle();
});

test("a copy of the space is accepted; half of it, or another server's, is not", async () => {
  const [one, two, fresh] = [await makeServer(), await makeServer(), await makeServer()];
  await Promise.all([one.cycle(), two.cycle()]);
  for (const { disk, run } of [two, fresh]) {
    cpSync(one.disk, disk, { recursive: true });
    expect(await run("start")).toMatch(`1 the storage belongs to ${one.id}.`);
  }
  rmSync(join(one.disk, "data"), { recursive: true });
  expect(await one.run("start")).toMatch(/^1 the storage is empty or foreign/);
  cpSync(two.disk, one.disk, { recursive: true });
  await one.cycle();
});

test("a monitor records a server from before the upgrade, or fails on wrong storage", async () => {
  const { disk, run } = await makeServer();
  await run("start", UNRECORDED);
  expect([await run("monitor"), await run("stop")]).toEqual(["ok", "ok"]);
  rmSync(disk, { recursive: true });
  expect(await run("start")).toMatch(/^1 .*accept-disk/);
  await run("start", UNRECORDED);
  expect(await run("monitor")).toMatch(/^1 .*accept-disk/);
});

test("a space that cannot take an id is served, and never created again", async () => {
  const { disk, run, cycle } = await makeServer();
  await run("start", UNRECORDED);
  await run("stop");
  rmSync(join(disk, "meta"), { recursive: true });
  await cycle();
  rmSync(disk, { recursive: true });
  expect(await run("start")).toMatch(/^1 .*accept-disk.*no storage space/);
  expect(existsSync(disk)).toBe(false);
});

test("a silent or refusing policy-engine lets no space be created, and fails no monitor", async () => {
  const { disk, run } = await makeServer();
  const [path, answer] = [`${disk}.sock`, async () => "error 64 invalid%20lifetime"];
  const refusing = await serveLines({ path, answer, log: silentLogger });
  onTestFinished(() => refusing.close());
  const silent = { QUORATE_ATTRIBUTES: `${disk}.absent/attributes.sock` };
  expect(await run("start", silent)).toMatch(/^1 .*policy-engine does not answer/);
  expect(await run("start", { QUORATE_ATTRIBUTES: path })).toMatch(/^1 /);
  expect(existsSync(disk)).toBe(false);
  await run("start", UNRECORDED);
  expect([await run("monitor", silent), await run("stop")]).toEqual(["ok", "ok"]);
  expect(await run("start", { QUORATE_ATTRIBUTES: path })).toMatch(/^1 .*invalid lifetime/);
});

test("a server on LMDB starts, and raises a condition while it runs", async () => {
  const { id, disk, run } = await makeServer();
  mkdirSync(join(disk, "meta/collections.db"), { recursive: true });
  expect(await run("start")).toBe("ok");
  const warning = new RegExp(`${id} keeps .* in LMDB.*Berkeley DB`, "s");
  await expect.poll(() => quorate("health")).toMatch(warning);
  await run("stop");
  await expect.poll(() => quorate("health")).not.toMatch(warning);
});

test("a server for LMDB creates no space unless that is accepted, but opens one", async () => {
  const { disk, run } = await makeServer();
  const script = `#!/bin/sh\n# Error creating environment\nexec ${OCF}/standin/pvfs2-standin-server "$@"`;
  writeFileSync(`${disk}.lmdb`, script, { mode: 0o755 });
  const lmdb = { OCF_RESKEY_daemon: `${disk}.lmdb` };
  expect(await run("start", lmdb)).toMatch(/^1 no storage space is created: .*accept_lmdb=true/);
  expect(existsSync(disk)).toBe(false);
  expect(await run("start", { ...lmdb, OCF_RESKEY_accept_lmdb: "true" })).toBe("ok");
  expect([await run("stop", lmdb), await run("start", lmdb)]).toEqual(["ok", "ok"]);
});

test("a refused write is critical until it is acknowledged", async () => {
  const { id, disk, run, cycle } = await makeServer();
  const refuse = (): void => appendFileSync(`${disk}.log`, "[E] db SYNC failed: error 28\n");
  const critical = new RegExp(`^2 .*disk of ${id} has refused.*pvfs2 acknowledge ${id}`, "s");
  await run("start");
  refuse();
  await run("stop");
  await expect.poll(() => quorate("health")).toMatch(critical);
  await cycle();
  expect(await quorate("resource cleanup")).toMatch(/^0 /);
  expect(await quorate("check")).toMatch(/^2 /);

  expect(await quorate("pvfs2 acknowledge web")).toMatch(new RegExp(`^105 .*give one of ${id}`));
  expect(await quorate(`pvfs2 acknowledge ${id}`)).toMatch(/^0 /);
  await cycle();
  expect(await quorate("health")).not.toContain("has refused");

  await run("start");
  renameSync(`${disk}.log`, `${disk}.log.1`);
  refuse();
  await expect.poll(() => quorate("health")).toMatch(critical);
  await quorate(`pvfs2 acknowledge ${id}`);
});

test("a refused write is reported when the policy-engine is back, also after a stop", async () => {
  const { id, disk, run } = await makeServer();
  const path = `${disk}.sock`;
  const link = (): void => symlinkSync(join(cluster.folder, "attributes.sock"), path);
  link();
  await run("start", { QUORATE_ATTRIBUTES: path });
  rmSync(path);
  appendFileSync(`${disk}.log`, "[E] aio [fd = 9] SYNC failed: Read-only file system\n");
  await run("stop");
  link();
  await expect.poll(() => quorate("health")).toContain(`disk of ${id} has refused`);
  await quorate(`pvfs2 acknowledge ${id}`);
});

test("replace-storage refuses an unknown or active resource", async () => {
  expect(await quorate("pvfs2 replace-storage web")).toMatch(/^105 .*give one of s0, s1/);
  const resources = [{ id: "s0", nodes: ["n1"], children: [] }];
  const status = async () => ({ ...(await cluster.client.status()), resources });
  expect(await quorate("pvfs2 replace-storage s0", { status })).toMatch(/^107 .*s0 is active/);
});

// The last test, because after a restore no server is new
test("a backup carries the records to a cluster that has none", async () => {
  const [known, other] = [await makeServer(), await makeServer()];
  await known.cycle();
  expect(await quorate(`backup ${known.disk}.xml`)).toMatch(/^0 /);
  const name = "storage-spaces";
  const { version } = (await cluster.client.getDocument(name))!;
  await cluster.client.putDocument({ name, expected: version, text: "", by: "test" });
  expect(await quorate(`restore ${known.disk}.xml`)).toMatch(/^0 /);
  rmSync(known.disk, { recursive: true });
  expect(await known.run("start")).toMatch(/^1 the storage is empty or foreign/);
  expect(await other.run("start")).toMatch(/^1 .*accept-disk/);
});
