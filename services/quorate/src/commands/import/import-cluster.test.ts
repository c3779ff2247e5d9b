/** Imports complete setups, and validates the output with the config parser and nats-server. */
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { clusterOption, parseCib } from "@quorate/cib";
import { CommandFailure, createCli } from "@quorate/cli";
import {
  type QuorateConfig,
  createPacketSeal,
  parseConfig,
  readSecret,
  writeBusFiles,
} from "@quorate/runtime";
import { Command } from "commander";
import { afterEach, beforeAll, beforeEach, expect, test, onTestFinished, vi } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { findNatsServer } from "@quorate/fixtures/nats-server";
import { checkText } from "@quorate/agent-discovery";
import { cibFile } from "./initial-cib.ts";
import { addImportCommand } from "./import.ts";
import type { Machine } from "./local-machine.ts";

const KEY = "fd015a85865b5bf14e35e98ab0155e35254f9857";
const FILES: Readonly<Record<string, string | Uint8Array>> = {
  "ha.cf": [
    "logfacility user",
    "keepalive 1",
    "deadtime 10",
    "initdead 80",
    "mcast eth0 225.0.0.1 3335 1 0",
    "serial /dev/ttyS0",
    "compression bz2",
    "crm yes",
    "node node1 node2 node3",
  ].join("\n"),
  authkeys: `auth 1\n1 sha1 ${KEY}\n`,
  "corosync.conf": [
    "totem {\n version: 2\n cluster_name: web_1\n token: 5000\n crypto_hash: sha256\n}",
    "nodelist {",
    " node {\n  ring0_addr: 10.0.0.1\n  ring1_addr: 10.1.0.1\n  nodeid: 1\n }",
    " node {\n  ring0_addr: 10.0.0.2\n  ring1_addr: 10.1.0.2\n  nodeid: 2\n }",
    "}",
  ].join("\n"),
  // The first byte is never text, and starts no comment
  authkey: randomBytes(256).fill(0xf8, 0, 1),
  "old-cib.xml": `<cib admin_epoch="0" epoch="3" num_updates="9"><configuration><crm_config>
    <cluster_property_set id="o"><attributes>
      <nvpair id="o1" name="default_action_timeout" value="90s"/></attributes></cluster_property_set>
    </crm_config><nodes><node id="1" uname="web1"/><node id="2" uname="web2"/></nodes>
    <resources><primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr"/></resources>
    <constraints/></configuration><status><node_state id="1" uname="web1"/></status></cib>`,
};
const HEARTBEAT = ["--ha-cf", "ha.cf", "--authkeys", "authkeys"];
const AUTHKEY = ["--authkey", "authkey"];
const COROSYNC = ["--corosync-conf", "corosync.conf", ...AUTHKEY];

let directory = "";
let natsServer = "";
beforeAll(async () => {
  natsServer = await findNatsServer(join(import.meta.dirname, "../../../../../.cache"));
});
beforeEach(() => {
  plainAddress = "";
  oldData = null;
  agentDirectories = [];
  directory = mkdtempSync(join(tmpdir(), "quorate-import-"));
  for (const [name, content] of Object.entries(FILES))
    writeFileSync(join(directory, name), content);
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

/** The address of a simulated node that was set up by version 0.2.0. */
let plainAddress = "";
/** A simulated data directory left over from an earlier cluster. */
let oldData: string | null = null;
let agentDirectories: readonly string[] = [];
/** A fake machine that resolves node1 to node3 as 10.77.0.1 to 10.77.0.3. */
const machine = (hostname: string): Machine => ({
  hostname,
  hasPlainBus: async (address) => address === plainAddress,
  existingDataDirectory: async () => oldData,
  localAddressInSubnet: () => null,
  lookup: async (name) => {
    const [, number] = /^node([1-3])$/.exec(name) ?? [];
    return number === undefined ? [] : [`10.77.0.${number}`];
  },
});

interface Ended {
  readonly failure: CommandFailure | null;
  readonly out: string;
  readonly errors: string;
}

async function run(args: readonly string[], hostname = "node1.example.org"): Promise<Ended> {
  const said = { out: "", errors: "" };
  const environment = fakeCliEnvironment({
    agentDirectories,
    cwd: directory,
    write: (text: string) => void (said.out += text),
    writeError: (text: string) => void (said.errors += text),
  });
  const program = new Command().exitOverride();
  addImportCommand(
    program,
    createCli(environment, () => undefined),
    () => machine(hostname),
  );
  try {
    await program.parseAsync(["import", ...args], { from: "user" });
    return { failure: null, ...said };
  } catch (error) {
    if (error instanceof CommandFailure) return { failure: error, ...said };
    throw error;
  }
}

const read = (...path: readonly string[]): string => readFileSync(join(directory, ...path), "utf8");
/** Parses the generated quorate.yaml as a node would on its first start. */
const config = (dir: string): QuorateConfig => {
  const env = { QUORATE_PATHS_DATA: join(directory, dir, "data") };
  return parseConfig({ file: "quorate.yaml", text: read(dir, "quorate.yaml"), env });
};

/** Asserts that the services and nats-server accept the generated files. */
async function expectUsable(dir: string): Promise<void> {
  const { cluster, node, paths, initialNetwork, secure } = config(dir);
  expect(secure).toBe(true);
  const key = await readSecret(join(directory, dir, "keys", "cluster.key"));
  expect(createPacketSeal(key).open(createPacketSeal(key).seal(Buffer.from("x")))).not.toBeNull();
  mkdirSync(paths.data, { recursive: true });
  const ring = { key, former: null };
  await writeBusFiles({ paths, cluster, node, network: initialNetwork!, ring, now: new Date() });
  // Create the same directory layout as the systemd unit does (see bin/quorate-bus-files)
  const run = join(directory, dir, "run");
  mkdirSync(join(run, "credentials", "unit"), { recursive: true });
  cpSync(paths.data, join(run, "quorate-bus"), { recursive: true });
  const conf = join(run, "credentials", "unit", "nats-server.conf");
  cpSync(join(directory, dir, "nats-server.conf"), conf);
  const options = { cwd: join(run, "quorate-bus"), stdio: "pipe", timeout: 10_000 } as const;
  execFileSync(natsServer, ["-t", "-c", conf], options);
}

test("imports Heartbeat 2 files into a usable configuration and reports the changes", async () => {
  const { failure, out, errors } = await run([...HEARTBEAT, "--output-dir", "new"]);
  expect([failure, errors]).toStrictEqual([null, ""]);
  await expectUsable("new");
  const { cluster, node, nodes, nats, membership, policyEngine } = config("new");
  expect([cluster, node]).toEqual(["linux-ha", "node1"]);
  expect(nodes.map(({ name, address }) => `${name} ${address}`)).toEqual([
    "node1 10.77.0.1",
    "node2 10.77.0.2",
    "node3 10.77.0.3",
  ]);
  expect(nats.servers[1]).toBe("tls://10.77.0.2:4222");
  expect(membership.deadTimeMs).toBe(600);
  expect(policyEngine.initialDeadTimeMs).toBe(80_000);
  expect(membership.links.map(({ port, multicast }) => [port, multicast])).toEqual([
    [7_694, undefined],
    [3_335, "225.0.0.1"],
  ]);
  expect(out.replaceAll(directory, "DIR")).toMatchInlineSnapshot(`
    "Node node1 of the cluster linux-ha. All nodes: node1 10.77.0.1, node2 10.77.0.2, node3 10.77.0.3

    Imported:
      * multicast on eth0: 225.0.0.1 port 3335, in addition to unicast heartbeats
      * initdead: a cold start waits 80 s for missing nodes

    Changed:
      * logfacility (line 1): the log goes to the journal: journalctl -u 'quorate-*'
      * deadtime: a node is suspected after 600 ms of silence, not 10 s, and is lost when pause-tolerance has passed or its power is off
      * pause-tolerance: not set yet; the command below sets it to the old cluster's dead time of 10s (deadtime)

    Not supported:
      * serial (line 6): serial links are not supported; use a second network instead

    Not needed: compression

    Written to DIR/new: quorate.yaml, nats-server.conf, keys/cluster.key, keys/nats.password

    Next steps:
      * Import on every node, with the same files and addresses
      * With only one network, a network failure gets a node fenced. To add a second network, give --address NODE=ADDRESS twice for each node
      * Copy the files from DIR/new to /etc/quorate, including subdirectories
      * Let the nodes reach each other on TCP ports 4222, 6222 and 7421, and on UDP 7694, 3335
      * Once the cluster is running, load the resources: quorate cib replace FILE
      * Once the CIB is loaded: quorate property set pause-tolerance=10s
      * Stop and disable the old cluster on ALL nodes before Quorate starts on any: both would use the same disks
      * Stop Debian's default nats-server on every node: systemctl disable --now nats-server
      * Then start this node: systemctl enable --now quorate.target quorate-nats-server quorate-membership quorate-policy-engine quorate-executor quorate-fencing-gateway quorate-notifier quorate-leave
    "
  `);
});

test.each([
  {
    name: "UTF-16, as Windows saves it",
    encode: (text: string) => Buffer.from(`\uFEFF${text}`, "utf16le"),
  },
  { name: "Latin-1", encode: (text: string) => Buffer.from(text, "latin1") },
])("reads ha.cf encoded as $name", async ({ encode }) => {
  writeFileSync(join(directory, "ha.cf"), encode(`# Größe\r\n${String(FILES["ha.cf"])}`));
  expect((await run([...HEARTBEAT, "--output-dir", "new"])).failure).toBeNull();
  expect(config("new").nodes.length).toBe(3);
});

test("generates identical files on every node, except for the node name", async () => {
  for (const node of ["node1", "node2"]) {
    expect((await run([...HEARTBEAT, "--output-dir", node], node)).failure).toBeNull();
  }
  expect(read("node2", "keys", "cluster.key")).toBe(read("node1", "keys", "cluster.key"));
  expect(read("node2", "quorate.yaml").replace("node: node2", "node: node1")).toBe(
    read("node1", "quorate.yaml"),
  );
});

// The nodes of one cluster may be imported with different Quorate releases, and must still get the
// same secrets
test("derives the same secrets from a key in all releases", async () => {
  plainAddress = "10.77.0.3";
  await run([...HEARTBEAT, "--output-dir", "new"]);
  expect(read("new", "keys", "cluster.key")).toMatchInlineSnapshot(`
    "ad167a3ec559c8209960a62f0effbaccd8d39082df047a46a609a794a1a6689e
    "
  `);
  expect(read("new", "keys", "nats.password")).toMatchInlineSnapshot(`
    "f74d1ae3c559ca315f0df031f06cb4aa0b5116b70c68f46da3666752f6b60e60
    "
  `);
});

/** The file that version 0.2.0 wrote for node2 from the ha.cf above. */
const FORMER = `# Written by \`quorate import\`. Every key and its meaning: deploy/quorate.yaml of Quorate.
cluster: linux-ha
node: node2

# The same on every node
nodes:
  - { name: node1, address: 10.77.0.1 }
  - { name: node2, address: 10.77.0.2 }
  - { name: node3, address: 10.77.0.3 }

paths:
  keyFile: /etc/quorate/keys/cluster.key
  ocfAgents: [ /usr/lib/ocf/resource.d, /usr/share/quorate/ocf ]

nats:
  servers: # this node's own first
    - "nats://10.77.0.2:4222"
    - "nats://10.77.0.1:4222"
    - "nats://10.77.0.3:4222"
  user: quorate
  passwordFile: /etc/quorate/keys/nats.password

membership:
  links:
    - name: udp:eth0
      port: 7694
      addresses:
        node1: 10.77.0.1
        node2: 10.77.0.2
        node3: 10.77.0.3
    - name: udp:eth0-group-3335
      multicast: 225.0.0.1
      port: 3335
      addresses:
        node1: 10.77.0.1
        node2: 10.77.0.2
        node3: 10.77.0.3

policyEngine:
  initialDeadTimeMs: 80000
`;

test("generates compatible files for a node that rejoins a 0.2.0 cluster", async () => {
  plainAddress = "10.77.0.3";
  const { failure, out } = await run([...HEARTBEAT, "--output-dir", "new"], "node2");
  expect(failure).toBeNull();
  expect(out).toContain(
    "NOT ENCRYPTED: these files match the setup that an earlier version wrote on node3",
  );
  expect(read("new", "quorate.yaml")).toBe(FORMER);
  const password = read("new", "keys", "nats.password").trim();
  expect(read("new", "nats-server.conf")).toContain(`user: "quorate", password: "${password}"`);
  execFileSync(natsServer, ["-t", "-c", join(directory, "new", "nats-server.conf")], {
    stdio: "pipe",
    timeout: 10_000,
  });
});

test("leaves the files unchanged when repeating an import made by 0.2.0", async () => {
  mkdirSync(join(directory, "new"));
  writeFileSync(join(directory, "new", "quorate.yaml"), FORMER);
  writeFileSync(join(directory, "new", "nats-server.conf"), "# of that version");
  const { failure, out } = await run([...HEARTBEAT, "--output-dir", "new"], "node2");
  expect(failure).toBeNull();
  expect(out).toContain(
    "NOT ENCRYPTED: these files match the setup that an earlier version wrote on node2",
  );
  expect(read("new", "quorate.yaml")).toBe(FORMER);
  expect(read("new", "nats-server.conf")).toBe("# of that version");
});

test("refuses to import on a machine that has another cluster's data", async () => {
  const args = [...HEARTBEAT, "--output-dir", "new"];
  expect((await run(args)).failure).toBeNull();
  oldData = "/var/lib/quorate";
  expect((await run(args)).failure).toBeNull(); // allowed: the data belongs to this cluster
  rmSync(join(directory, "new"), { recursive: true });
  const { failure } = await run(args);
  expect(failure?.exit).toBe(108);
  expect(failure?.message).toMatch(
    /^\/var\/lib\/quorate contains data from an earlier node.*move the directory/,
  );
  expect(readdirSync(directory)).not.toContain("new");
});

test("turns Corosync rings into links and takes missing node names from the CIB", async () => {
  const args = [...COROSYNC, "--cib", "old-cib.xml", "--output-dir", "new", "--keep-times"];
  const { failure, out, errors } = await run(args, "web2");
  expect(failure).toBeNull();
  expect(errors).toMatch(/^old-cib\.xml:1:1: warning: .*Heartbeat 2\.0 document: upgraded/);
  await expectUsable("new");
  const { cluster, node, membership, policyEngine } = config("new");
  expect([cluster, node, policyEngine.initialCib]).toEqual([
    "web-1",
    "web2",
    "/etc/quorate/cib.xml",
  ]);
  expect([membership.deadTimeMs, membership.commandDeadTimeMs]).toEqual([5_000, 5_000]);
  expect(membership.links.map(({ addresses }) => addresses)).toEqual([
    { web1: "10.0.0.1", web2: "10.0.0.2" },
    { web1: "10.1.0.1", web2: "10.1.0.2" },
  ]);
  expect(out).toContain("--witness NAME=ADDRESS");
  const cib = parseCib(read("new", "cib.xml"));
  expect(cib.ok && cib.value.issues).toEqual([]);
  expect(read("new", "cib.xml")).not.toContain("node_state");
});

const listOf = (...nodes: readonly string[]): string =>
  `totem {\n}\nnodelist {\n${nodes.map((node) => `node {\n${node}\n}`).join("\n")}\n}\n`;
const cibOf = (...nodes: readonly (readonly [id: string, name: string])[]): string => {
  const all = nodes.map(([id, name]) => `<node id="${id}" uname="${name}"/>`).join("");
  return `<cib admin_epoch="0" epoch="3" num_updates="0" validate-with="pacemaker-3.5"><configuration>
    <crm_config/><nodes>${all}</nodes><resources/><constraints/></configuration><status/></cib>`;
};

test("preserves capitals and underscores in names, and matches them case-insensitively", async () => {
  const nodes = ["ring0_addr: 10.3.0.1\nname: ERP_App1", "ring0_addr: 10.3.0.2\nname: ERP_db2"];
  writeFileSync(join(directory, "names.conf"), listOf(...nodes));
  const args = ["--corosync-conf", "names.conf", ...AUTHKEY, "--output-dir", "new"];
  const { failure, errors } = await run(
    [...args, "--address", "erp_db2=10.3.0.9"],
    "erp_app1.site",
  );
  expect([failure, errors]).toStrictEqual([null, ""]);
  await expectUsable("new");
  const { node, nodes: known } = config("new");
  expect([node, ...known.map(({ name, address }) => `${name} ${address}`)]).toEqual([
    "ERP_App1",
    "ERP_App1 10.3.0.1",
    "ERP_db2 10.3.0.9",
  ]);
});

test.each([
  { name: "Corosync 2", ids: ["168624129", "168624130"] },
  { name: "Corosync 2 without the high bit", ids: ["1174405121", "1174405122"], net: "198.0.0" },
  { name: "Corosync 1", ids: ["16780554", "33557770"] },
])("matches CIB nodes by the automatic node ids of $name", async (given) => {
  const { ids, net = "10.13.0" } = given;
  const [one = "", two = ""] = ids;
  writeFileSync(
    join(directory, "auto.conf"),
    listOf(`ring0_addr: ${net}.1`, `ring0_addr: ${net}.2`),
  );
  writeFileSync(join(directory, "auto.xml"), cibOf([two, "beta"], [one, "alpha"]));
  const args = [
    "--corosync-conf",
    "auto.conf",
    ...AUTHKEY,
    "--cib",
    "auto.xml",
    "--output-dir",
    "new",
  ];
  expect((await run(args, "beta")).failure).toBeNull();
  expect(config("new").nodes.map(({ name, address }) => `${name} ${address}`)).toEqual([
    `alpha ${net}.1`,
    `beta ${net}.2`,
  ]);
});

test("rejects two nodes that map to the same CIB node, and reports both lines", async () => {
  const nodes = ["ring0_addr: 10.3.0.1\nname: alpha", "ring0_addr: 10.3.0.2\nnodeid: 1"];
  writeFileSync(join(directory, "one.conf"), listOf(...nodes));
  writeFileSync(join(directory, "one.xml"), cibOf(["1", "alpha"]));
  const args = [
    "--corosync-conf",
    "one.conf",
    ...AUTHKEY,
    "--cib",
    "one.xml",
    "--output-dir",
    "new",
  ];
  const { failure, errors } = await run(args, "alpha");
  expect(failure?.exit).toBe(65);
  expect(errors).toMatch(
    /^one\.conf:8:1: .*maps to the CIB node alpha, but so does the node in line 4\n$/,
  );
  expect(readdirSync(directory)).not.toContain("new");
});

test("makes secret files owner-only and prints no secret", async () => {
  const args = [...HEARTBEAT, "--cib", "old-cib.xml", "--output-dir", "new"];
  for (const form of [[], ["--output-as", "json"]]) {
    const { failure, out, errors } = await run([...args, ...form]);
    expect(failure).toBeNull();
    for (const secret of [KEY, read("new", "keys", "cluster.key").trim()]) {
      expect(out + errors).not.toContain(secret);
    }
  }
  const mode = (path: string): number => statSync(join(directory, "new", path)).mode & 0o777;
  const secret = ["nats-server.conf", "keys/cluster.key", "keys/nats.password", "cib.xml"];
  expect(secret.map(mode)).toEqual([0o600, 0o600, 0o600, 0o600]);
  expect(mode("keys")).toBe(0o700);
});

test("a repeated import writes nothing but fixes the mode of a readable secret", async () => {
  await run([...HEARTBEAT, "--output-dir", "new"]);
  chmodSync(join(directory, "new", "keys", "cluster.key"), 0o644);
  const { failure, out } = await run([...HEARTBEAT, "--output-dir", "new"]);
  expect(failure).toBeNull();
  expect(out).toContain(`Already in ${directory}/new: quorate.yaml`);
  expect(statSync(join(directory, "new", "keys", "cluster.key")).mode & 0o777).toBe(0o600);
});

test.each(["quorate.yaml", "nats-server.conf", "keys/nats.password"])(
  "writes nothing if %s exists with different content",
  async (path) => {
    mkdirSync(join(directory, "new", "keys"), { recursive: true });
    writeFileSync(join(directory, "new", path), "mine");
    const before = readdirSync(join(directory, "new"), { recursive: true });
    const { failure } = await run([...HEARTBEAT, "--output-dir", "new"]);
    expect(failure?.exit).toBe(73);
    expect(failure?.message).toContain(`${directory}/new/${path} exists with different content`);
    expect(read("new", path)).toBe("mine");
    expect(readdirSync(join(directory, "new"), { recursive: true })).toEqual(before);
  },
);

test("adds a witness on the first network only", async () => {
  const args = [...COROSYNC, "--cib", "old-cib.xml", "--witness", "quiet=10.0.0.9"];
  expect((await run([...args, "--output-dir", "new"], "quiet")).failure).toBeNull();
  const { node, nodes, membership } = config("new");
  expect([node, nodes[0]]).toEqual([
    "quiet",
    { name: "quiet", address: "10.0.0.9", witness: true },
  ]);
  expect(membership.links.map(({ addresses }) => addresses["quiet"])).toEqual([
    "10.0.0.9",
    undefined,
  ]);
});

const WEAK_HEARTBEAT = ["--ha-cf", "ha.cf", "--authkeys", "weak"];
const OPEN_COROSYNC = ["--corosync-conf", "open.conf", "--cib", "old-cib.xml", "--node", "web1"];

test.each([
  { args: WEAK_HEARTBEAT, weak: "auth 1\n1 crc\n", says: "weak: the secret is missing" },
  { args: WEAK_HEARTBEAT, weak: "auth 3\n3 md5 Hello!\n", says: "has fewer than 20 characters" },
  {
    args: WEAK_HEARTBEAT,
    weak: "auth 1\n1 sha1 dcdebc13c41977eac8cca0023266a8b16d234262\n",
    says: "weak: the secret is a published example",
  },
  { args: OPEN_COROSYNC, weak: "", says: "open.conf: the secret is missing" },
  { args: [...OPEN_COROSYNC, "--authkey", "weak"], weak: "\0".repeat(128), says: "simple pattern" },
])("refuses a weak secret, and its advice works: $says", async ({ args, weak, says }) => {
  writeFileSync(join(directory, "weak"), weak);
  writeFileSync(join(directory, "open.conf"), read("corosync.conf").replace("sha256", "none"));
  const { failure } = await run([...args, "--output-dir", "new"]);
  expect(failure).toMatchObject({ exit: 65, message: expect.stringContaining(says) });
  expect(failure!.message).not.toMatch(/Hello!|dcdebc13/);
  expect(existsSync(join(directory, "new"))).toBe(false);

  const advice = failure!.message.replaceAll("/root/", `${directory}/`);
  execFileSync("sh", ["-c", /^ {2}(\(umask.*)$/m.exec(advice)![1]!]);
  const [, option = "", file = ""] = /with (--authkeys?) (\S+)\. /.exec(advice)!;
  expect(statSync(file).mode & 0o777).toBe(0o600);
  expect((await run([...args, option, file, "--output-dir", "new"])).failure).toBeNull();
  await expectUsable("new");
});

test.each([
  { name: "missing input files", args: [], exit: 64, says: /^give either --ha-cf and --authkeys/ },
  {
    name: "both Heartbeat 2 and Corosync files",
    args: [...HEARTBEAT, ...COROSYNC],
    exit: 64,
    says: /^give either --ha-cf and --authkeys/,
  },
  {
    name: "missing authkeys",
    args: ["--ha-cf", "ha.cf"],
    exit: 64,
    says: /^--authkeys is missing/,
  },
  {
    name: "a missing Corosync key when signing is on",
    args: ["--corosync-conf", "corosync.conf"],
    exit: 64,
    says: /^corosync\.conf enables signing or encryption: also give its key/,
  },
  {
    name: "a missing file",
    args: ["--ha-cf", "none", "--authkeys", "authkeys"],
    exit: 66,
    says: /^none cannot be read: there is no such file/,
  },
  {
    name: "a binary file",
    args: ["--ha-cf", "authkey", "--authkeys", "authkeys"],
    exit: 65,
    says: /^authkey:1: has a byte that is not valid UTF-8 text/,
  },
  {
    name: "a file that is too large",
    args: ["--ha-cf", "large", "--authkeys", "authkeys"],
    exit: 65,
    says: /^large: is larger than the limit of 128 KiB/,
  },
  {
    name: "swapped files",
    args: ["--ha-cf", "authkeys", "--authkeys", "ha.cf"],
    exit: 65,
    says: /^authkeys cannot be imported \(2 errors, 0 warnings\)\. Nothing was written/,
  },
  {
    name: "a machine that is not a node",
    hostname: "laptop",
    args: HEARTBEAT,
    exit: 64,
    says: /^this machine, laptop, is not one of the nodes node1, node2, node3: choose one with --node/,
  },
  {
    name: "an address for an unknown node",
    args: [...HEARTBEAT, "--address", "node9=10.0.0.9"],
    exit: 64,
    says: /^--address: node9 is not one of the nodes/,
  },
  {
    name: "a host name as address",
    args: [...HEARTBEAT, "--address", "node1=server"],
    exit: 64,
    says: /^--address expects NAME=ADDRESS with a numeric address, got "node1=server"/,
  },
  {
    name: "node names that do not resolve",
    hostname: "web1",
    args: ["--ha-cf", "unknown.cf", "--authkeys", "authkeys"],
    exit: 78,
    says: /^cannot determine the address of web1, web2\. Add: --address web1=ADDRESS --address web2=ADDRESS/,
  },
  {
    name: "two nodes at one address",
    args: [...HEARTBEAT, "--address", "node1=10.77.0.2"],
    exit: 78,
    says: /^nothing was written.*\n.*quorate\.yaml:\d+: initialNetwork: nodes\[1\]\.address: "10\.77\.0\.2" is listed twice/,
  },
])("rejects $name", async ({ args, exit, says, hostname }) => {
  writeFileSync(join(directory, "large"), "node a\n".repeat(20_000));
  writeFileSync(join(directory, "unknown.cf"), "bcast eth0\nnode web1 web2\ncrm yes");
  const { failure } = await run([...args, "--output-dir", "new"], hostname);
  expect(failure?.message).toMatch(says);
  expect(failure?.exit).toBe(exit);
  expect(readdirSync(directory)).not.toContain("new");
});

test("takes unlisted nodes from --address, and reports nodes missing from a network", async () => {
  writeFileSync(join(directory, "any.cf"), "autojoin any\nbcast eth0 eth1\ncrm yes");
  const places = ["a=10.0.0.1", "a=10.1.0.1", "b=10.0.0.2", "b=10.1.0.2", "c=10.0.0.3"];
  const args = places.flatMap((place) => ["--address", place]);
  const files = ["--ha-cf", "any.cf", "--authkeys", "authkeys", "--output-dir", "new"];
  const { failure, out } = await run([...files, ...args], "b");
  expect(failure).toBeNull();
  expect(config("new").nodes.map(({ name }) => name)).toEqual(["a", "b", "c"]);
  expect(out).toContain("network eth1: excludes c (no known address on this network)");
  expect(config("new").membership.links.map(({ addresses }) => Object.keys(addresses))).toEqual([
    ["a", "b", "c"],
    ["a", "b"],
  ]);
});

test("quotes names that YAML would parse as numbers or booleans", async () => {
  writeFileSync(
    join(directory, "odd.cf"),
    "bcast eth0:1\nnode 10 true 1e3 0x1f\ncrm yes\ncluster no",
  );
  const names = ["10", "true", "1e3", "0x1f"];
  const addresses = names.flatMap((name, at) => ["--address", `${name}=fd00::${at + 1}`]);
  const args = ["--ha-cf", "odd.cf", "--authkeys", "authkeys", "--node", "1e3", ...addresses];
  expect((await run([...args, "--output-dir", "new"])).failure).toBeNull();
  await expectUsable("new");
  const { cluster, nodes, nats, membership } = config("new");
  expect([cluster, ...nodes.map(({ name }) => name)]).toEqual(["no", ...names.toSorted()]);
  expect(nats.servers).toContain("tls://[fd00::1]:4222");
  expect(Object.keys(membership.links[0]?.addresses ?? {}).toSorted()).toEqual(names.toSorted());
});

const WITH_CIB = [...COROSYNC, "--cib", "old-cib.xml", "--output-dir", "new", "--node", "web1"];

function importedTolerance(): string | null {
  return importedProperty("pause-tolerance");
}

function importedProperty(name: string): string | null {
  const parsed = parseCib(readFileSync(join(directory, "new", "cib.xml"), "utf8"));
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  return clusterOption(parsed.value.cib, name);
}

test("the effective dead time becomes pause-tolerance", async () => {
  const { out } = await run(WITH_CIB);
  expect(out).toContain("dead time of 11s (token 5000 + consensus 6000)");
  expect(importedTolerance()).toBe("11s");
  expect((await run(WITH_CIB)).failure).toBeNull();
});

test("caps pause-tolerance at its maximum", async () => {
  const text = String(FILES["corosync.conf"]).replace("token: 5000", "token: 500000");
  writeFileSync(join(directory, "corosync.conf"), text);
  expect((await run(WITH_CIB)).out).toContain("600s, the maximum");
  expect(importedTolerance()).toBe("600s");
});

test("a pause-tolerance in the old CIB is kept", async () => {
  const pair = '<nvpair id="o2" name="pause-tolerance" value="0"/>';
  const text = String(FILES["old-cib.xml"]).replace("<attributes>", `<attributes>${pair}`);
  writeFileSync(join(directory, "old-cib.xml"), text);
  expect((await run(WITH_CIB)).out).toContain("stays 0 as in the CIB");
  expect(importedTolerance()).toBe("0");
});

test("can repeat an import made by a version without pause-tolerance", async () => {
  const { cib } = checkText(String(FILES["old-cib.xml"]), true);
  mkdirSync(join(directory, "new"));
  writeFileSync(join(directory, "new", "cib.xml"), cibFile(cib!).text);
  expect((await run(WITH_CIB)).out).toContain("quorate property set pause-tolerance=11s");
  expect(importedTolerance()).toBeNull();
});

test.each([
  { isRepeated: false, want: "Asia/Tokyo" },
  { isRepeated: true, want: null },
])("time-zone is $want if an earlier import exists: $isRepeated", async ({ isRepeated, want }) => {
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv("TZ", "UTC");
  if (isRepeated) await run(WITH_CIB);
  vi.stubEnv("TZ", "Asia/Tokyo");
  expect((await run(WITH_CIB)).failure).toBeNull();
  expect(importedProperty("time-zone")).toBe(want);
});

function setTwoNode(): void {
  const text = `${String(FILES["corosync.conf"])}\nquorum {\n two_node: 1\n}`;
  writeFileSync(join(directory, "corosync.conf"), text);
}

test("two_node: 1 becomes two-node, with a warning if the nodes cannot fence", async () => {
  setTwoNode();
  const { out } = await run(WITH_CIB);
  expect(out).toMatch(/quorum\.two_node \(line \d+\): two-node is set in cib\.xml/);
  expect(out).not.toMatch(/Not needed: .*two_node/);
  expect(out).toContain("NO FAILOVER: fencing is disabled"); // the default of Heartbeat 2.0
  expect([importedProperty("two-node"), importedTolerance()]).toEqual(["true", "11s"]);
  expect((await run(WITH_CIB)).failure).toBeNull();
});

test("two Corosync nodes without two_node are told how to fail over", async () => {
  expect((await run(WITH_CIB)).out).toMatch(/NO FAILOVER: .*property set two-node=true/);
  expect(importedProperty("two-node")).toBeNull();
});

test("two_node is not needed with a witness", async () => {
  setTwoNode();
  const { out } = await run([...WITH_CIB, "--witness", "quiet=10.0.0.9"]);
  expect(out).toMatch(/Not needed: .*quorum\.two_node/);
  expect(importedProperty("two-node")).toBeNull();
});

test("a two-node property in the old CIB is kept", async () => {
  setTwoNode();
  const pair = '<nvpair id="o2" name="two-node" value="false"/>';
  const text = String(FILES["old-cib.xml"]).replace("<attributes>", `<attributes>${pair}`);
  writeFileSync(join(directory, "old-cib.xml"), text);
  expect((await run(WITH_CIB)).out).toContain("two-node stays false as in the CIB");
  expect(importedProperty("two-node")).toBe("false");
});

test("can repeat an import made by a version without two-node", async () => {
  setTwoNode();
  const { cib } = checkText(String(FILES["old-cib.xml"]), true);
  mkdirSync(join(directory, "new"));
  writeFileSync(join(directory, "new", "cib.xml"), cibFile(cib!).text);
  expect((await run(WITH_CIB)).out).toContain("CIB is loaded: quorate property set two-node=true");
  expect(importedProperty("two-node")).toBeNull();
});

test("two Heartbeat nodes get the command that turns two-node mode on", async () => {
  writeFileSync(join(directory, "ha.cf"), String(FILES["ha.cf"]).replace(" node3", ""));
  const { out } = await run([...HEARTBEAT, "--output-dir", "new"]);
  expect(out).toContain("Once the CIB is loaded: quorate property set two-node=true");
  expect(out).not.toContain("NO FAILOVER");
});

test("IPaddr of 2007 becomes IPaddr2, unless an earlier import has kept it", async () => {
  const set = `<instance_attributes id="set"><attributes>
    <nvpair id="pair" name="ip" value="192.0.2.9"/></attributes></instance_attributes>`;
  const cib = read("old-cib.xml").replace('"IPaddr"/>', `"IPaddr">${set}</primitive>`);
  writeFileSync(join(directory, "old-cib.xml"), cib.replace(/<nodes>.*<\/nodes>/, "<nodes/>"));
  const imported = async (dir: string): Promise<string> => {
    const { failure } = await run([...HEARTBEAT, "--cib", "old-cib.xml", "--output-dir", dir]);
    expect(failure).toBeNull();
    return read(dir, "cib.xml");
  };
  expect(await imported("earlier")).toContain('type="IPaddr"');
  agentDirectories = [join(import.meta.dirname, "../../../../../deploy/ocf")];
  expect(await imported("earlier")).toContain('type="IPaddr"');
  expect(await imported("new")).toContain('type="IPaddr2"');
  expect(await imported("new")).toContain('provider="quorate"');
});
