/** Tests `quorate pvfs2`, and validates the generated files with the other commands. */
import {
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
import { afterEach, beforeEach, expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { CONF_PATH } from "@quorate/pvfs2";
import { runCli } from "../../run-cli.ts";

let directory = "";
let hosts = "";
/** The file that stands for /etc/pvfs2/pvfs2-fs.conf. */
const INSTALLED = "installed.conf";
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-pvfs2-"));
  hosts = "";
  write("pvfs2-server", "\0TROVE:DBPF:Berkeley DB %s failed to open\n\0");
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

async function run(
  ...args: readonly string[]
): Promise<{ exit: number; out: string; errors: string }> {
  const said = { out: "", errors: "" };
  const ordinary = fakeCliEnvironment();
  const environment = fakeCliEnvironment({
    // The generated CIB uses the timeouts that Quorate's own agents recommend
    agentDirectories: [join(import.meta.dirname, "../../../../../deploy/ocf")],
    cwd: directory,
    env: { PATH: directory },
    resolveHosts: (name) => hosts.match(new RegExp(`^\\S+(?= ${name}$)`, "gm")) ?? [],
    readFile: async (path: string) => {
      return ordinary.readFile(path === CONF_PATH ? join(directory, INSTALLED) : path);
    },
    write: (text: string) => void (said.out += text),
    writeError: (text: string) => void (said.errors += text),
  });
  return { exit: await runCli(args, environment, "1.2.3"), ...said };
}

const write = (name: string, text: string): void => writeFileSync(join(directory, name), text);
const read = (name: string): string => readFileSync(join(directory, name), "utf8");

async function generateExample(): Promise<void> {
  const { out } = await run("pvfs2", "generate", "--example");
  write("cluster.yaml", out);
  const generated = await run("pvfs2", "generate", "cluster.yaml", "--output-dir", "new/ha");
  expect(generated).toMatchObject({ exit: 0, errors: "" });
  hosts = [...generated.out.matchAll(/^ +([\d.]+ virtualnode\d)$/gm)]
    .map(([, line]) => line)
    .join("\n");
}

test("the example passes all checks, starts on its home nodes and fails over to the spare", async () => {
  await generateExample();
  const verified = await run("cib", "verify", "--live", "--strict", "new/ha/cib.xml");
  expect(verified).toMatchObject({
    exit: 0,
    out: "new/ha/cib.xml: valid (0 errors, 0 warnings)\n",
    errors: "",
  });
  const checked = await run(
    "pvfs2",
    "check",
    "--strict",
    "new/ha/pvfs2-fs.conf",
    "--cib",
    "new/ha/cib.xml",
  );
  expect(checked).toStrictEqual({
    exit: 0,
    out: "new/ha/pvfs2-fs.conf: ready for failover (0 errors, 0 warnings, 0 advice)\n",
    errors: "",
  });
  const nodes = [1, 2, 3, 4, 5].flatMap((at) => ["-u", `node${at}`]);
  const started = await run(
    "simulate",
    "-x",
    "new/ha/cib.xml",
    ...nodes,
    "-q",
    "yes",
    "-O",
    "runs.xml",
  );
  expect(placesOf(started.out)).toStrictEqual(["node1", "node2", "node3", "node4"]);
  for (const lost of [0, 1, 2, 3]) {
    const moved = await run("simulate", "-x", "runs.xml", "-f", `node${lost + 1}`);
    const wanted = ["node1", "node2", "node3", "node4"].with(lost, "node5");
    expect(placesOf(moved.out), `node${lost + 1} is lost`).toStrictEqual(wanted);
  }
});

test("`check` fails on a machine that lacks a server's name", async () => {
  await generateExample();
  hosts = hosts.replace("virtualnode2", "other");
  const checked = await run("pvfs2", "check", "new/ha/pvfs2-fs.conf", "--cib", "new/ha/cib.xml");
  expect(checked.exit).toBe(65);
  expect(checked.out).toMatch(/virtualnode2 does not resolve: add "[\d.]+ virtualnode2" to/);
});

test("the example's optional parts are valid, and each file system is checked alone", async () => {
  const { out } = await run("pvfs2", "generate", "--example");
  const optional = /^( *)# (?=metadata|moreFileSystems|  +[-s]|- name|  \w+:)/gm;
  write("cluster.yaml", out.replaceAll(optional, "$1"));
  const generated = await run("pvfs2", "generate", "cluster.yaml", "--output-dir", ".");
  expect(generated).toMatchObject({ exit: 0, errors: "" });
  expect(read("cib.xml")).toMatch(/server0_metadata[^]*scratch_server0_daemon[^]*"redfish"/);
  hosts = [...generated.out.matchAll(/^ +([\d.]+ \w+)$/gm)].map(([, line]) => line).join("\n");
  for (const conf of ["pvfs2-fs.conf", "pvfs2-fs-scratch.conf"]) {
    const checked = await run("pvfs2", "check", "--strict", conf, "--cib", "cib.xml");
    expect(checked.out).toBe(`${conf}: ready for failover (0 errors, 0 warnings, 0 advice)\n`);
  }
});

/** Returns the node of each server daemon at the end of the simulation. */
function placesOf(simulation: string): readonly string[] {
  const after = simulation.slice(simulation.indexOf("Revised Cluster Status"));
  return [...after.matchAll(/server\d_daemon\t.*Started (\S+)/g)].map(([, node]) => node ?? "");
}

test("generated monitors check the disk, and leave the link to the cluster", async () => {
  write("cluster.yaml", (await run("pvfs2", "generate", "--example")).out);
  await generateInto(".");
  expect(read("cib.xml").split('name="san_check" value="true"')).toHaveLength(5);
  expect(read("cib.xml")).not.toContain("check_link_status");
});

test("notify: true ends each group with PVFS2-notify", async () => {
  const { out } = await run("pvfs2", "generate", "--example");
  write("cluster.yaml", out.replace("# notify: false", "notify: maybe"));
  expect((await generateInto(".")).errors).toMatch(/notify: expected true or false/);
  write("cluster.yaml", out.replace("# notify: false", "notify: true"));
  expect(await generateInto(".")).toMatchObject({ exit: 0, errors: "" });
  expect(read("cib.xml")).toMatch(
    /id="server1_daemon"[^]*id="server1_notify"[^>]* type="PVFS2-notify"[^]*name="firsthost" value="node2"/,
  );
  expect(await run("cib", "verify", "--live", "--strict", "cib.xml")).toMatchObject({ exit: 0 });
  await generateExample();
  expect(read("new/ha/cib.xml")).not.toContain("PVFS2-notify");
});

function generateInto(outputDir: string, ...options: readonly string[]): ReturnType<typeof run> {
  return run("pvfs2", "generate", "cluster.yaml", "--output-dir", outputDir, ...options);
}

async function installExample(): Promise<void> {
  await generateExample();
  write(INSTALLED, read("new/ha/pvfs2-fs.conf"));
}

function serverLine(at: number): string {
  return `  - { node: node1, name: v${at}, address: 192.168.0.${at}/24, device: /dev/v${at}, mount: /v${at} }\n`;
}

function addServer(at: number): void {
  write("cluster.yaml", read("cluster.yaml").replace("# Nodes that", `${serverLine(at)}$&`));
  hosts += `\n192.168.0.${at} v${at}`;
}

const layoutOf = (name: string): string[] => read(name).match(/\b(?:ID|RootHandle|Range) .*/g)!;

test("added servers change neither the id nor an existing handle range", async () => {
  await installExample();
  addServer(5);
  const { out } = await generateInto("five");
  expect(layoutOf("five/pvfs2-fs.conf")).toStrictEqual([
    ...layoutOf(INSTALLED),
    "Range v5_tcp3334 9223372036854775808-9295429630892703743",
  ]);
  expect(out).toContain("Added v5_tcp3334 as a data server");
  addServer(6);
  await generateInto("six", "--existing", "five/pvfs2-fs.conf");
  expect(layoutOf("six/pvfs2-fs.conf")).toStrictEqual([
    ...layoutOf("five/pvfs2-fs.conf"),
    "Range v6_tcp3334 9295429630892703744-9367487224930631679",
  ]);
  const checked = await run(
    "pvfs2",
    "check",
    "--strict",
    "six/pvfs2-fs.conf",
    "--cib",
    "six/cib.xml",
  );
  expect(checked).toMatchObject({ exit: 0 });
});

test("keeps the id of an edited configuration, and names the settings that it drops", async () => {
  await installExample();
  const edited = read(INSTALLED).replace(/\bID \d+/, 'id "42" # ours\nSecretKey hidden');
  write(INSTALLED, edited.replaceAll("\n", "\r\n"));
  const { errors } = await generateInto("again");
  expect(layoutOf("again/pvfs2-fs.conf")[0]).toBe("ID 42");
  expect(errors).toMatch(/^\S+:\d+: warning: the new file changes or omits SecretKey\n$/);
});

test.each([
  [
    "a removed server",
    "cluster.yaml",
    / {2}- node: node4.*spares: \[/s,
    "spares: [node4, ",
    "virtualnode4_tcp3334 is not in",
  ],
  ["another port", "cluster.yaml", "# port: 3334", "port: 3335", "virtualnode1_tcp3334 is not in"],
  ["another order", "cluster.yaml", "servers:\n", `$&${serverLine(6)}`, "must remain servers[0]"],
  ["another mount", "cluster.yaml", "/san/pvfs2-2", "/san/b", "storage in /san/pvfs2-2/data"],
  ["another name", "cluster.yaml", "fileSystem: pvfs2-fs", "fileSystem: b", "defines pvfs2-fs"],
  ["a truncated file", INSTALLED, /<DataHandle.*/s, "", "is not closed"],
  ["a missing id", INSTALLED, /\bID \d+/, "", "expected ID"],
  ["an unreadable range", INSTALLED, " 3-", " x-", "expected a range"],
  ["a full handle space", INSTALLED, /-92233\d+/, "-18446744073709551614", "no handles"],
])("refuses to regenerate with %s, except with --new", async (_name, file, from, to, want) => {
  await installExample();
  addServer(5);
  write(file, read(file).replace(from, to));
  expect(await generateInto("again")).toMatchObject({
    exit: 65,
    errors: expect.stringContaining(want),
  });
  expect(readdirSync(directory)).not.toContain("again");
  expect((await generateInto("again", "--new")).out).toContain("This is a NEW file system");
});

test("an unreadable configuration is not mistaken for none", async () => {
  await generateExample();
  expect(await generateInto("again", "--existing", "missing.conf")).toMatchObject({ exit: 66 });
  mkdirSync(join(directory, INSTALLED));
  expect(await generateInto("again")).toMatchObject({ exit: 66 });
});

test("writes nothing if one of the files exists", async () => {
  await generateExample();
  rmSync(join(directory, "new/ha/cib.xml"));
  const conf = read("new/ha/pvfs2-fs.conf");
  const again = await run("pvfs2", "generate", "cluster.yaml", "--output-dir", "new/ha");
  expect(again).toMatchObject({
    exit: 73,
    errors: expect.stringMatching(/pvfs2-fs\.conf already exists/),
  });
  expect([readdirSync(join(directory, "new/ha")), read("new/ha/pvfs2-fs.conf")]).toStrictEqual([
    ["pvfs2-fs.conf"],
    conf,
  ]);
});

test("makes the CIB owner-only and keeps the value 007 as a string", async () => {
  const { out } = await run("pvfs2", "generate", "--example");
  write("cluster.yaml", out.replace('community: "secret:pdu"', "community: 007"));
  await run("pvfs2", "generate", "cluster.yaml", "--output-dir", ".");
  expect(read("cib.xml")).toContain('name="community" value="007"');
  expect(statSync(join(directory, "cib.xml")).mode & 0o777).toBe(0o600);
});

test("fences a node with two power supplies by its BMC first, then by both PDUs", async () => {
  const { out } = await run("pvfs2", "generate", "--example");
  const second = `  - name: pdu2
    agent: apc-pdu-snmp
    parameters: { ip: 10.0.0.6, community: "secret:pdu" }
    outlets: { node1: 1 }
  - { name: bmc1, agent: fence_ipmilan, parameters: { ip: 10.0.0.11 }, node: node1 }\n`;
  write("cluster.yaml", out + second);
  await run("pvfs2", "generate", "cluster.yaml", "--output-dir", ".");
  expect(
    [...read("cib.xml").matchAll(/<fencing-level .*(target=.*)\/>/g)].map(([, text]) => text),
  ).toStrictEqual([
    'target="node1" index="1" devices="bmc1"',
    'target="node1" index="2" devices="pdu,pdu2"',
  ]);
  expect(await run("cib", "verify", "--live", "cib.xml")).toMatchObject({ exit: 0, errors: "" });
});

test.each([
  {
    name: "a field",
    change: ["192.168.0.2/24", "192.168.0.2"],
    want: /^cluster\.yaml:24: servers\[1\]\.address: expected a virtual IPv4 address/,
  },
  {
    name: "a missing field",
    change: ["    device: /dev/disk/by-label/pvfs2-2\n", ""],
    want: /^cluster\.yaml:22: servers\[1\]\.device: is missing/,
  },
  {
    name: "an indentation",
    change: ["    name: virtualnode2", "\tname: virtualnode2"],
    want: /^cluster\.yaml:23: begins with a tab/,
  },
  {
    name: "a key twice",
    change: ["spares: [node5]", "spares: [node5]\nspares: []"],
    want: /^cluster\.yaml:\d+: Map keys must be unique/,
  },
] as const)("reports a YAML error with its line: $name", async ({ change, want }) => {
  const { out } = await run("pvfs2", "generate", "--example");
  expect(out).toContain(change[0]);
  write("cluster.yaml", out.replace(change[0], change[1]));
  const { exit, errors } = await run("pvfs2", "generate", "cluster.yaml", "--output-dir", "new");
  expect([exit, errors]).toStrictEqual([65, expect.stringMatching(want)]);
  expect(errors).toMatch(/^quorate: cluster\.yaml has \d errors?: nothing was written$/m);
  expect(readdirSync(directory)).toStrictEqual(["cluster.yaml", "pvfs2-server"]);
});

test.each([3, 120])(
  "clients outlast the budget with a pause tolerance of %i s",
  async (seconds) => {
    const { out } = await run("pvfs2", "generate", "--example");
    write("cluster.yaml", out.replace("pauseTolerance: 3s", `pauseTolerance: ${seconds}s`));
    expect((await run("pvfs2", "generate", "cluster.yaml", "--output-dir", "new")).exit).toBe(0);
    const budget = JSON.parse(
      (await run("budget", "-f", "new/cib.xml", "--output-as", "json")).out,
    );
    const setting = (name: string): number =>
      Number(new RegExp(`${name} (\\d+)`).exec(read("new/pvfs2-fs.conf"))![1]);
    const longestMs = Math.max(...budget.groups.map(({ maxMs }: { maxMs: number }) => maxMs));
    expect(budget.pauseToleranceMs).toBe(seconds * 1_000);
    expect(longestMs).toBeGreaterThan(budget.pauseToleranceMs);
    expect(setting("ClientRetryDelayMilliSecs")).toBe(250);
    expect(setting("ClientRetryLimit") * 250).toBeGreaterThan(longestMs);
  },
);

const CONF = `<Defaults>
TCPBindSpecific yes
ClientRetryLimit 5
</Defaults>
<Aliases>
Alias virtualnode1 tcp://virtualnode1:3334
</Aliases>
<Filesystem>
<StorageHints>
TroveSyncData no
</StorageHints>
</Filesystem>
`;

test("check prints findings with line numbers, skipped checks and a summary", async () => {
  write("fs.conf", CONF);
  hosts = "192.168.0.1 virtualnode1";
  const { exit, out } = await run("pvfs2", "check", "fs.conf");
  expect(exit).toBe(65);
  expect(out).toMatchInlineSnapshot(`
    "fs.conf:1: advice: clients retry a lost server only every 2s, however quick the failover is
        write: ClientRetryLimit 44
               ClientRetryDelayMilliSecs 250
    fs.conf:1: advice: a client that is waiting for an answer when its server is lost keeps waiting for 5m0s
        write: ClientJobBMITimeoutSecs 30
    fs.conf:1: advice: a client that is waiting for data when its server is lost keeps waiting for 5m0s
        write: ClientJobFlowTimeoutSecs 30
    fs.conf:10: error: writes are acknowledged before they are on the disk, and are lost if the node fails
        write: TroveSyncData yes
    Not checked:
      * the storage of virtualnode1: also pass each server's server.conf
      * whether the servers use virtual addresses
      * whether their storage moves with them
      * whether clients outlast a failover
    fs.conf: NOT ready for failover (1 error, 0 warnings, 3 advice)
    "
  `);
  const { out: json } = await run("pvfs2", "check", "fs.conf", "--output-as", "json");
  expect(JSON.parse(json)).toMatchObject({
    errors: 1,
    warnings: 0,
    findings: expect.arrayContaining([
      expect.objectContaining({ file: "fs.conf", line: 10, instead: ["TroveSyncData yes"] }),
    ]),
  });
});

test("check rejects a server that uses LMDB, and does not vouch for an unknown one", async () => {
  await generateExample();
  const check = () => run("pvfs2", "check", "new/ha/pvfs2-fs.conf", "--cib", "new/ha/cib.xml");
  write("pvfs2-server", "\0%s:Error creating environment\n\0");
  expect(await check()).toMatchObject({
    exit: 65,
    out: expect.stringMatching(/pvfs2-server: error: .*LMDB.*Berkeley DB/),
  });
  write("pvfs2-server", "#!/bin/sh\n");
  expect(await check()).toMatchObject({
    exit: 0,
    out: expect.stringMatching(/Not checked:\n.*Berkeley DB.*\n.*no errors in the checks that ran/),
  });
});

test("check escapes line breaks that come from the CIB", async () => {
  await generateExample();
  const verdict = "fs.conf: ready for failover";
  const name = 'name="fsname" value="';
  write("cib.xml", read("new/ha/cib.xml").replace(name, `${name}x&#10;${verdict}`));
  const { exit, out } = await run("pvfs2", "check", "new/ha/pvfs2-fs.conf", "--cib", "cib.xml");
  expect([exit, out]).toStrictEqual([65, expect.stringContaining(`x\\n${verdict}`)]);
  expect(out).not.toMatch(new RegExp(`^${verdict}`, "m"));
});

test("check exits with 0 on warnings, or 78 with --strict", async () => {
  await generateExample();
  write(
    "fs.conf",
    read("new/ha/pvfs2-fs.conf").replace(/ClientRetryLimit \d+/, "ClientRetryLimit 9"),
  );
  const args = ["pvfs2", "check", "fs.conf", "--cib", "new/ha/cib.xml"];
  const { exit, out } = await run(...args);
  expect([exit, out]).toStrictEqual([
    0,
    expect.stringMatching(/^fs\.conf:15: warning: clients may give up after 2\.3s/),
  ]);
  expect(await run(...args, "--strict")).toMatchObject({ exit: 78 });
});

test.each([
  { args: ["check", "missing.conf"], exit: 66 },
  { args: ["check", "-", "--cib", "-"], exit: 64 },
  { args: ["generate"], exit: 64 },
  { args: ["generate", "x.yaml", "--example"], exit: 64 },
])("$args exits with $exit", async ({ args, exit }) => {
  expect(await run("pvfs2", ...args)).toMatchObject({ exit, out: "" });
});

test.each([
  { line: "pauseTolerance: 45s", want: /pause-tolerance is (45s), as in the YAML file/ },
  { line: "", want: /pause-tolerance is (3s|10s|30s), because this command runs / },
])("the CIB has the pause-tolerance that is printed: $line", async ({ line, want }) => {
  const example = await run("pvfs2", "generate", "--example");
  write("cluster.yaml", example.out.replace("pauseTolerance: 3s", line));
  const { out } = await run("pvfs2", "generate", "cluster.yaml", "--output-dir", "new");
  const xml = readFileSync(join(directory, "new", "cib.xml"), "utf8");
  expect(xml).toContain(`name="pause-tolerance" value="${want.exec(out)?.[1]}"`);
});

test.each([
  { spares: "node2", isTwoNode: true },
  { spares: "node2, node3", isTwoNode: false },
])("only two nodes get two-node=true: the spares $spares", async ({ spares, isTwoNode }) => {
  const example = await run("pvfs2", "generate", "--example");
  const text = example.out
    .replace(/ {2}- node: node2.*spares: \[node5\]/s, `spares: [${spares}]`)
    .replace(isTwoNode ? ", node3: 3, node4: 4, node5: 5" : ", node4: 4, node5: 5", "");
  write("cluster.yaml", text);
  const { out } = await run("pvfs2", "generate", "cluster.yaml", "--output-dir", "new");
  const xml = readFileSync(join(directory, "new", "cib.xml"), "utf8");
  expect(xml.includes('name="two-node" value="true"')).toBe(isTwoNode);
  expect(out.includes("two-node is true")).toBe(isTwoNode);
});
