/**
 * Runs the example playbook of deploy/ansible with Debian's ansible-core, over SSH and sudo, on
 * fresh machines. node3 is a witness, and node4 is added later. The tests build on each other.
 */
import { randomBytes } from "node:crypto";
import { copyFileSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type AnsibleControl, type PlaybookRun, makeAnsibleControl } from "./ansible-control.ts";
import { MANAGED } from "./machines/ansible-images.ts";
import { images } from "./machines/images.ts";
import { LAYER } from "./machines/overlay.ts";
import { HAS_MACHINES } from "./machines/systemd-machines.ts";
import { type PduRack, startPduRack } from "./pdu-rack.ts";
import { repackAs, versionOf } from "./repack-package.ts";

const MINUTES = 60_000;
const NODES = ["node1", "node2", "node3"];
const NEWER = "99.0.0";
const COMMUNITY = randomBytes(12).toString("hex");
/** The content of a file that the tests add to the playbook. */
const PRIVATE = `{ "password":"${randomBytes(12).toString("hex")}"}`;
/** Is not UTF-8, and has white space at both ends. */
const BINARY = Buffer.from(" \xff\0{{ x }}\xc3\r\n\n", "latin1");
const LOCAL_SECRET = randomBytes(12).toString("hex");
/** A join token is a long word in base58. */
const TOKEN = /\b[1-9A-HJ-NP-Za-km-z]{70,}\b/;
/** Prints everything on a machine that the role can change, except the CIB. */
const STATE = `dpkg-query --show | md5sum
find /etc/quorate /var/cache/apt /var/lib/apt/lists -type f -not -name '*.bin' -printf '%p %C@\\n'
find /var/lib/quorate/secrets /etc/motd /etc/shells /etc/shop.json -type f -printf '%p %C@\\n'
systemctl show --property=Id,MainPID 'quorate-*.service' | sort`;

let rack: PduRack;
let control: AnsibleControl;

describe.runIf(HAS_MACHINES)("the Ansible role", { timeout: 20 * MINUTES }, () => {
  const { debianPackage: file = "", ansible = "" } = images() ?? {};

  beforeAll(async () => {
    const extraLayer = join(ansible, MANAGED, LAYER);
    rack = await startPduRack(4, { community: COMMUNITY, extraLayer });
    control = makeAnsibleControl(images()!, rack.cluster.dir);
    for (const machine of rack.cluster.machines.values()) {
      await control.authorize(machine);
      // This is faster, and shows that the package's dependencies are enough for a cluster
      await machine.must(`echo 'APT::Install-Recommends "false";' >/etc/apt/apt.conf.d/01tests`);
    }
    copyFileSync(file, join(control.dir, "files", basename(file)));
    writeFileSync(join(control.dir, "secrets.yml"), `pdu_community: "${COMMUNITY}"\n`);
    const shop = `/etc/shop.json: { content: '${PRIVATE}', group: daemon, mode: "0640" }`;
    writeFileSync(join(control.dir, "files", "key"), BINARY);
    const files = [shop, "/etc/shop.key: { src: key }", '/etc/shop.empty: { content: "" }'];
    edit("site.yml", "/etc/motd:", [...files, "/etc/motd:"].join("\n          "));
    const local = `quorate_secrets: { local: "${LOCAL_SECRET}" }`;
    edit("site.yml", "quorate_shared_secrets:", `${local}\n        quorate_shared_secrets:`);
    mkdirSync(join(control.dir, "host_vars"));
    writeFileSync(join(control.dir, "host_vars", "node3.yml"), "quorate_witness: true\n");
  }, 20 * MINUTES);
  afterAll(async () => {
    control?.remove();
    await rack?.close();
  });

  test("check mode on empty machines reports the steps, and changes nothing", async () => {
    const { output } = await changingNothing(() => succeed("--check", "--diff"));
    expect(output).toContain(`Would install ${basename(file)}`);
    expect(output).toContain("Would create the cluster web on node1");
    expect(output).toContain("Would add node3 to the cluster of node1");
    expect(output).toContain("Would share pdu, /etc/shop.json, /etc/shop.key");
    expect(output).not.toContain(COMMUNITY);
  });

  test("refuses the keyword check_mode, under which its dry runs would be real", async () => {
    edit("site.yml", "  become: true", "  become: true\n  check_mode: true");
    await changingNothing(() => fail("Run ansible-playbook --check"));
    edit("site.yml", "\n  check_mode: true", "");
  });

  test("creates no cluster while a node is unreachable or outside the play", async () => {
    edit("inventory.yml", "10.77.0.3 }", "10.77.0.3, ansible_port: 23 }");
    await changingNothing(() => fail("the state of node3 is unknown"));
    edit("inventory.yml", ", ansible_port: 23", "");
    await changingNothing(() => fail("the state of node2, node3 is unknown", "--limit", "node1"));
  });

  test("creates no cluster while a node has the data of one", async () => {
    await must("node2", "mkdir -p /var/lib/quorate/policy-engine");
    await changingNothing(() => fail("node2 has the files of a cluster node"));
    await must("node2", "rm -r /var/lib/quorate");
  });

  test("builds the cluster, and no secret reaches a log or a command line", async () => {
    const run = succeed("-vvv", "--diff");
    const commandLines = await commandLinesDuring(run);
    expect(await nodeStates()).toEqual({ node1: "online", node2: "online", node3: "witness" });
    expect(await must("node2", "quorate fence rehearse")).toMatch(/^node1 +reachable/m);
    expect(await must("node2", "quorate status -1")).toMatch(/address\s.*Started/);
    expect(await must("node1", "quorate token list")).toContain("There are no join tokens");
    expect(await must("node2", "stat -c %a /etc/quorate/secrets/local")).toBe("600\n");
    expect(await must("node3", "cat /var/lib/quorate/secrets/pdu")).toBe(`${COMMUNITY}\n`);
    const shop = await must("node2", "stat -c '%U:%G %a' /etc/shop.json && cat /etc/shop.json");
    expect(shop).toBe(`root:daemon 640\n${PRIVATE}`);
    expect(await must("node2", "cat /etc/motd")).toContain("the cluster web");
    for (const node of ["node1", "node2"]) {
      const kept = await must(node, "grep -rh Debian /var/lib/quorate/kept-files/etc");
      expect(kept).toContain("Debian GNU/Linux");
      expect(await must(node, "base64 -w0 /etc/shop.key")).toBe(BINARY.toString("base64"));
    }
    const journals = await Promise.all(NODES.map((name) => must(name, "journalctl --all")));
    expect.soft(journals[1]).toContain("Invoked with");
    expect.soft(commandLines).toContain("join 10.77.0.1:7421 --token -");
    const key = (await must("node1", "cat /etc/quorate/keys/cluster.key")).trim();
    const seen = [(await run).output, commandLines, ...journals].join("\n").split("\n");
    const secrets = [COMMUNITY, LOCAL_SECRET, JSON.parse(PRIVATE).password, btoa(PRIVATE), key];
    const isSecret = (line: string): boolean =>
      TOKEN.test(line) || secrets.some((secret) => line.includes(secret));
    expect(seen.filter(isSecret)).toEqual([]);
    expect(await must("node1", "quorate token --once")).toMatch(TOKEN);
  });

  test("the second run changes nothing", async () => {
    expect((await changingNothing(() => succeed())).changed).toBe(0);
  });

  test("a changed secret and file are reported in check mode, and shared once", async () => {
    const other = randomBytes(12).toString("hex");
    edit("site.yml", "pdu: ", `other: "${other}"\n          pdu: `);
    await must("node2", "echo old | quorate secret set other");
    edit("files/motd", "Welcome", "Hello");
    const checked = await changingNothing(() => succeed("--check", "--diff"));
    expect(checked.changed).toBe(2);
    expect(checked.output.match(/[\w/]+: would [^"]*/g)).toEqual([
      "other: would be set",
      "/etc/motd: would be pushed",
    ]);
    expect(checked.output + (await succeed("-vvv")).output).not.toContain(other);
    expect(await must("node2", "cat /var/lib/quorate/secrets/other /etc/motd")).toMatch(
      new RegExp(`^${other}\\nHello`),
    );
    expect((await changingNothing(() => succeed("--check"))).changed).toBe(0);
  });

  test.each(["node1", "node2"])("a local edit of a shared file on %s stays", async (node) => {
    await must(node, "echo mine >>/etc/motd");
    await changingNothing(() => fail(`${node} keeps its local change`));
    await must(node, "quorate file restore /etc/motd");
  });

  test("a refused file is never written, and a slip in the mode changes nothing", async () => {
    const sharing = (files: object) => ["-e", JSON.stringify({ quorate_shared_files: files })];
    const refused = sharing({ "/etc/shells": { content: "/bin/sh\n" } });
    await changingNothing(() => fail("who can log in", ...refused));
    await changingNothing(() => fail("lost.conf", ...sharing({ "/etc/x": { src: "lost.conf" } })));
    for (const slip of [{ mod: "0600" }, { mode: 0o640 }]) {
      const files = sharing({ "/etc/shop.json": { content: "x", ...slip } });
      await changingNothing(() => fail("group and a quoted mode", ...files));
    }
  });

  test("a push from the witness's standard input is checked on another node", async () => {
    const push = "echo note | quorate file push /etc/shop.note --stdin";
    expect(await must("node3", `! ${push} --owner nosuch 2>&1`)).toContain("on node1, there is no");
    expect(await must("node3", push)).toContain("written on node1 and node2");
  });

  test("a changed configuration is reported in check mode, and applied once", async () => {
    edit("files/web.crm", "stickiness=100", "stickiness=200");
    const checked = await changingNothing(() => succeed("--check"));
    expect(checked.changed).toBe(1);
    expect(checked.output).toMatch(/resource-stickiness: \W+100\W+ becomes \W+200/);
    expect((await succeed()).changed).toBe(1);
    expect(await must("node2", "quorate configure show")).toContain("resource-stickiness=200");
    expect((await changingNothing(() => succeed())).changed).toBe(0);
  });

  test("with quorate_apply, only quorate_prune deletes", async () => {
    const applying = ["-e", "quorate_apply=true"];
    await must("node1", "quorate configure location stray address 0: node1");
    await changingNothing(() => fail("--prune", ...applying));
    const pruning = [...applying, "-e", "quorate_prune=true"];
    expect((await changingNothing(() => succeed(...pruning, "--check"))).output).toContain("stray");
    expect((await succeed(...pruning)).changed).toBe(1);
    expect((await changingNothing(() => succeed(...applying))).changed).toBe(0);
  });

  test("with quorate_apply, a slip is refused with its line, unless forced", async () => {
    const applying = ["-e", "quorate_apply=true", "-e", "quorate_allow_restart=true"];
    const slips = [
      ["cidr_netmask=", "cidr_netmsak=", "has no parameter cidr_netmsak"],
      ["ip=10.77.0.100 ", "ip=10.77.0.2 ", "is the address of the node node2"],
    ] as const;
    for (const [right, wrong, finding] of slips) {
      edit("files/web.crm", right, wrong);
      await changingNothing(() => fail(finding, ...applying));
      const forced = () => succeed(...applying, "-e", "quorate_force=true", "--check");
      expect((await changingNothing(forced)).output).toContain(finding);
      edit("files/web.crm", wrong, right);
    }
  });

  test("an invalid configuration fails with the command's error", async () => {
    edit("files/web.crm", "primitive address", "primtive address");
    await changingNothing(() => fail("standard input is not valid"));
    edit("files/web.crm", "primtive address", "primitive address");
  });

  test("a newer package is not installed in check mode, or in an unhealthy cluster", async () => {
    const newer = repackAs(file, NEWER, rack.cluster.dir);
    rmSync(join(control.dir, "files", basename(file)));
    copyFileSync(newer, join(control.dir, "files", basename(newer)));
    const { output } = await changingNothing(() => succeed("--check"));
    expect(output).toContain("Would restart the services of node3");
    await must("node1", "quorate node stop node2");
    await changingNothing(() => fail("node2 is OFFLINE", "-e", "quorate_health_timeout=2s"));
    await must("node1", "quorate node start node2 && quorate wait healthy --timeout 5min");
    expect(await must("node1", "quorate --version")).toBe(`${versionOf(file)}\n`);
  });

  test("upgrades node by node, also a half-upgraded one, and nothing stops", async () => {
    const newer = basename(file).replace(versionOf(file), NEWER);
    const home = join(rack.cluster.machine("node2").root, "root");
    copyFileSync(join(control.dir, "files", newer), join(home, newer));
    await must("node2", `apt-get install -y ./${newer}`);
    const start = rack.cluster.events.mark();
    await succeed();
    const versions = async (): Promise<unknown> =>
      (await rack.cluster.status("node1")).nodes.map(({ version }) => version);
    await expect.poll(versions, { timeout: MINUTES }).toEqual([NEWER, NEWER, NEWER]);
    const starts = await Promise.all(NODES.map(serviceStarts));
    expect(starts.map(({ length }) => length)).toEqual([5, 5, 2]);
    expect(starts.flat()).toEqual(starts.flat().toSorted((a, b) => a - b));
    for (const type of ["resource.failed", "resource.stopped", "node.lost"] as const) {
      expect(rack.cluster.events.find({ type, after: start })).toEqual([]);
    }
  });

  test("a new node joins the cluster, even as the first host of the inventory", async () => {
    edit("inventory.yml", "  hosts:\n", "  hosts:\n    node4: { ansible_host: 10.77.0.4 }\n");
    edit("files/web.crm", "node3:3", "node3:3;node4:4");
    await succeed();
    const states = { node1: "online", node2: "online", node3: "witness", node4: "online" };
    expect(await nodeStates()).toEqual(states);
    expect(await must("node4", "cat /etc/shop.json")).toBe(PRIVATE);
    expect((await changingNothing(() => succeed())).changed).toBe(0);
    expect(rack.switched).toEqual([]);
  });
});

async function succeed(...options: readonly string[]): Promise<PlaybookRun> {
  const run = await control.play(...options);
  expect(run.isOk, run.output.slice(-6_000)).toBe(true);
  expect(run.output).toContain("PLAY RECAP");
  expect.soft(run.output.match(/^\[(DEPRECATION )?WARNING\].*/gm)).toBeNull();
  return run;
}

async function fail(message: string, ...options: readonly string[]): Promise<PlaybookRun> {
  const run = await control.play(...options);
  expect(run.output).toContain(message);
  expect(run.isOk).toBe(false);
  return run;
}

/** Fails if `play` changes a package, a file, a service or the configuration. */
async function changingNothing(play: () => Promise<PlaybookRun>): Promise<PlaybookRun> {
  const state = async (): Promise<unknown> => {
    const status = await rack.cluster.status("node1").catch(() => null);
    const machines = await Promise.all(NODES.map((name) => must(name, STATE)));
    return { epoch: status?.cibVersion.epoch, machines };
  };
  const before = await state();
  const run = await play();
  expect(await state()).toEqual(before);
  return run;
}

/** Samples the command lines on the control machine and on all nodes until `work` ends. */
async function commandLinesDuring(work: Promise<unknown>): Promise<string> {
  const lines = new Set<string>();
  const ended = work.then(() => true);
  while (!(await Promise.race([ended, sleep(250, false)]))) {
    for (const name of readdirSync("/proc")) {
      if (/^\d+$/.test(name)) lines.add(commandLineOf(name));
    }
  }
  return [...lines].join("\n");
}

function commandLineOf(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "utf8").replaceAll("\0", " ");
  } catch {
    return ""; // the process has ended
  }
}

/** Returns when a node's running services started, in order. All machines share the clock. */
async function serviceStarts(node: string): Promise<readonly number[]> {
  const units = "quorate-{policy-engine,membership,executor,fencing-gateway,notifier}";
  const show = `systemctl show --value --property=ExecMainStartTimestampMonotonic ${units}`;
  return (await must(node, show))
    .split("\n")
    .map(Number)
    .filter((time) => time > 0);
}

async function nodeStates(): Promise<Readonly<Record<string, string>>> {
  const { nodes } = await rack.cluster.status("node1");
  return Object.fromEntries(nodes.map(({ name, state }) => [name, state]));
}

/** Replaces text in a file of the control machine's copy of deploy/ansible. */
function edit(path: string, from: string, to: string): void {
  const text = readFileSync(join(control.dir, path), "utf8");
  expect(text).toContain(from);
  writeFileSync(join(control.dir, path), text.replace(from, to));
}

function must(node: string, command: string): Promise<string> {
  return rack.cluster.machine(node).must(command, 10 * MINUTES);
}
