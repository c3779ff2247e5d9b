/**
 * Makes slips in the resources of PVFS2 servers, with the real agent and a real policy-engine.
 * /dev/shm stands for a server's mounted disk, and the temporary directory for the node's own.
 */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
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
const MOUNTED = "/dev/shm";
/** The agent then asks the cluster nothing. */
const BY_ITSELF = { QUORATE_ATTRIBUTES: "" };

let cluster: SingleNodeCluster;
let own: string;
let disk: string;
let serverCount = 0;

beforeAll(async () => {
  own = mkdtempSync(join(tmpdir(), "quorate-own-"));
  disk = mkdtempSync(join(MOUNTED, "quorate-disk-"));
  cluster = await startSingleNodeCluster({ cluster: "slips", cib: cibOf(""), agents: OCF });
  mkdirSync(join(cluster.folder, "agents"), { recursive: true });
});

afterAll(async () => {
  await cluster.stop();
  for (const path of [own, disk]) rmSync(path, { recursive: true });
});

function cibOf(resources: string): string {
  return `<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9">
  <configuration><crm_config/><nodes/><resources>${resources}</resources><constraints/>
  </configuration><status/></cib>`;
}

function primitive(id: string, type: string, parameters: Record<string, string>): string {
  const pairs = Object.entries(parameters).map(
    ([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`,
  );
  return `<primitive id="${id}" class="ocf" provider="quorate" type="${type}">
    <instance_attributes id="${id}-i">${pairs.join("")}</instance_attributes></primitive>`;
}

async function quorate(line: string): Promise<string> {
  let text = "";
  const write = (more: string): void => void (text += more);
  const connect = async () => ({ ...cluster.client, close() {} });
  const env = { QUORATE_SOCKET: `unix:${join(cluster.folder, "policy-engine.sock")}` };
  const parts = { env, write, writeError: write, connect, agentDirectories: [OCF] };
  return `${await runCli(line.split(" "), fakeCliEnvironment(parts), "1.2.3")} ${text}`;
}

async function load(resources: string): Promise<string> {
  writeFileSync(join(own, "cib.xml"), cibOf(resources));
  const said = await quorate(`cib replace --force ${join(own, "cib.xml")}`);
  expect(said).toMatch(/^0 /);
  return said;
}

/** Loads a group whose Filesystem has `directory`, and whose server keeps its data in `parent`. */
async function makeServer({ directory, parent }: { directory: string; parent: string }) {
  const id = `s${serverCount++}`;
  const [space, fsconfig] = [join(parent, id), join(own, `${id}.conf`)];
  const port = String((await freePorts(1))[0]);
  const aliases = `<Aliases>\nAlias ${id} tcp://127.0.0.1:${port}\n</Aliases>\n`;
  writeFileSync(
    fsconfig,
    `${aliases}DataStorageSpace ${space}/data\nMetadataStorageSpace ${space}/meta\n`,
  );
  const parameters = {
    fsconfig,
    alias: id,
    ip: "127.0.0.1",
    port,
    daemon: join(OCF, "standin/pvfs2-standin-server"),
    checkutil: join(OCF, "standin/pvfs2-standin-check"),
  };
  const group = `<group id="${id}-group">${primitive(`${id}-address`, "IPaddr2", { ip: "127.0.0.1" })}
    ${primitive(`${id}-fs`, "Filesystem", { device: "/dev/lun", directory, fstype: "ext4" })}
    ${primitive(id, "PVFS2", parameters)}</group>`;
  const loaded = await load(group);
  /** Returns "ok", or the exit code and the reasons. */
  async function run(task: string, more: Record<string, string> = {}): Promise<string> {
    const env = {
      PATH: AGENT_PATH,
      HA_RSCTMP: join(cluster.folder, "agents"),
      QUORATE_ATTRIBUTES: join(cluster.folder, "attributes.sock"),
      OCF_RESOURCE_INSTANCE: id,
      OCF_RESKEY_CRM_meta_timeout: "120000",
      ...Object.fromEntries(
        Object.entries(parameters).map(([name, value]) => [`OCF_RESKEY_${name}`, value]),
      ),
      ...more,
    };
    const call = { command: join(OCF, "quorate/PVFS2"), args: [task], env, timeoutMs: 120_000 };
    const { code, stderr } = await runProcess(call).result;
    expect(stderr, "a warning of Perl").not.toMatch(/ line \d+/);
    return code === 0
      ? "ok"
      : `${code} ${stderr.match(/(?<=ocf-exit-reason:).*/g)?.join("\n") ?? ""}`.trim();
  }
  onTestFinished(async () => {
    await run("stop");
  });
  return { id, space, fsconfig, parameters, group, loaded, run };
}

test("storage is created on the server's file system, also through symbolic links", async () => {
  symlinkSync(MOUNTED, join(own, "mount point"));
  symlinkSync(disk, join(own, "link"));
  const places = { directory: join(own, "mount point/"), parent: join(own, "link") };
  const { id, run } = await makeServer(places);
  expect([await run("start"), await run("monitor")]).toEqual(["ok", "ok"]);
  expect(existsSync(join(disk, id, "data/storage-space"))).toBe(true);
  expect(existsSync(join(cluster.folder, "agents/storage-notes", id))).toBe(false);
});

test.each([
  { name: "with a mistyped mount point", directory: () => MOUNTED },
  { name: "while the disk is not mounted", directory: () => own },
])("no storage is created $name", async ({ directory }) => {
  const { space, run } = await makeServer({ directory: directory(), parent: own });
  expect(await run("start")).toContain(
    `1 no storage space is created: ${space}/data is not on a mounted file system of this server (${directory()})`,
  );
  expect(existsSync(space)).toBe(false);
});

test("the paths in an included file count, and so does the metadata's", async () => {
  const { id, space, fsconfig, run } = await makeServer({ directory: MOUNTED, parent: disk });
  const text = readFileSync(fsconfig, "utf8");
  writeFileSync(`${fsconfig}.more`, `MetadataStorageSpace ${own}/${id}\n`);
  writeFileSync(fsconfig, `${text}Include ${fsconfig}.more\n`);
  expect(await run("start")).toContain(`created: ${own}/${id} is not on a mounted file system`);
  expect(existsSync(space)).toBe(false);
});

test("no storage is created if the policy-engine refuses to list the mount points", async () => {
  const { space, run } = await makeServer({ directory: MOUNTED, parent: disk });
  const path = join(own, "refusing.sock");
  const answer = async (line: string) =>
    line.startsWith("storage check") ? "ok new" : "error 69 unavailable";
  const engine = await serveLines({ path, answer, log: silentLogger });
  onTestFinished(() => engine.close());
  expect(await run("start", { QUORATE_ATTRIBUTES: path })).toMatch(/^1 .*created: unavailable/);
  expect(existsSync(space)).toBe(false);
});

test("storage on the node's own disk starts with a warning, and is not replaced after a move", async () => {
  const { id, space, run } = await makeServer({ directory: MOUNTED, parent: own });
  await run("start", BY_ITSELF);
  await run("stop");
  mkdirSync(join(space, "meta/collections.db"));
  expect([await run("start"), await run("monitor")]).toEqual(["ok", "ok"]);
  const health = async () => (await quorate("health")).replaceAll(/\s+/g, " ");
  await expect.poll(health).toContain(`${id} keeps ${space}/data on n1 outside its file systems`);
  expect(await health()).toContain("in LMDB");
  await run("stop");
  await expect.poll(health).not.toContain("outside its file systems");

  rmSync(space, { recursive: true });
  const refusal = await run("start");
  expect(refusal).toMatch(/^1 .* is not on a mounted file system .* the node that last ran/);
  expect(refusal).not.toContain("accept-disk");
  expect(await quorate(`pvfs2 replace-storage ${id}`)).toMatch(/^0 /);
  expect(await run("start")).toMatch(/^1 no storage space is created/);
});

test("a copy of a resource leaves the server alone, and a renamed resource stops it", async () => {
  const { group, parameters, run } = await makeServer({ directory: MOUNTED, parent: disk });
  const copy = primitive("copy", "PVFS2", parameters);
  const asCopy = { OCF_RESOURCE_INSTANCE: "copy" };
  expect(await run("start")).toBe("ok");
  expect(await load(group + copy)).toMatch(/and copy both start the server/);
  expect([await run("monitor", asCopy), await run("stop", asCopy), await run("monitor")]).toEqual([
    "7",
    "ok",
    "ok",
  ]);
  await load(copy);
  expect([await run("stop", asCopy), await run("monitor")]).toEqual(["ok", "7"]);
});

test("a change warns of the findings that it adds, and the readiness of all", async () => {
  const { id, loaded, space } = await makeServer({ directory: own, parent: own });
  expect(loaded).not.toContain(`${id} needs`);
  const [unordered, misplaced] = [
    `${id} needs ${id}-fs, but may start before it`,
    `holds ${space}/data`,
  ];
  expect(await quorate(`resource update ${id}-group meta ordered=false`)).toContain(unordered);
  const readiness = async () => (await quorate("readiness")).replaceAll(/\s+/g, " ");
  expect(await readiness()).toContain(unordered);
  expect(await quorate(`resource update ${id}-group meta priority=1`)).not.toContain(unordered);
  expect(await quorate(`resource update ${id}-fs directory=/srv/mistyped`)).toContain(misplaced);
  expect(await readiness()).toContain(misplaced);
});

test("a change of one server is compared with the others", async () => {
  const servers = [1, 2, 3].map((at) =>
    primitive(`d${at}`, "PVFS2", { fsconfig: "/nowhere", alias: `v${at}`, ip: `127.0.0.${at}` }),
  );
  await load(servers.join(""));
  expect(await quorate("resource update d3 ip=127.0.0.2 --force")).toContain(
    "d2 and d3 both have the address",
  );
});
