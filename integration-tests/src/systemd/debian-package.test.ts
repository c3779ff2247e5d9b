/**
 * Tests the Debian package on fresh machines: a cluster is created, loses a node, and is upgraded
 * and removed. The commands of docs/install.md run exactly as written.
 */
import { copyFileSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { guideSections } from "../testbed/guide-steps.ts";
import { installation } from "@quorate/fixtures/installation";
import { HAS_MACHINES, makeSystemdMachines } from "./machines/systemd-machines.ts";
import { ADDRESS } from "./machines/node-config-files.ts";
import { images } from "./machines/images.ts";
import { lintian } from "./machines/lintian.ts";
import { TEST_ADDRESS } from "./machines/network.ts";
import { type ObservedCluster, observe } from "./machines/observed-cluster.ts";
import { repackAs, versionOf } from "./repack-package.ts";

const MINUTES = 60_000;
const NODES = ["node1", "node2", "node3"];
const PAGE = readFileSync(join(installation.root, "docs", "install.md"), "utf8");
const [INSTALL = ""] = commandsOf(PAGE, "Install the Debian package");
const [UPGRADE = "", GO_BACK = ""] = commandsOf(PAGE, "Upgrade the Debian package");
const RESTART = "quorate upgrade restart";
const [LEAVE = "", REMOVE = "", PURGE = "", FORGET = ""] = commandsOf(
  PAGE,
  "Remove the Debian package",
);
/** Version of the package that the cluster is upgraded to. */
const NEWER = "99.0.0";
/**
 * Returns a script that runs `command`, checks every 100 ms meanwhile that the resource agents
 * exist, and prints how many checks failed.
 */
const WATCHED = (command: string): string => `agent=/usr/share/quorate/ocf/quorate/IPaddr2
rm -f /tmp/done
(${command}; echo $? >/tmp/done) >/tmp/said 2>&1 &
missing=0
while [ ! -s /tmp/done ]; do
  [ -e $agent ] || missing=$((missing + 1))
  sleep 0.1
done
[ "$(cat /tmp/done)" = 0 ] || { cat /tmp/said >&2; exit 1; }
echo $missing`;
/**
 * Delays the notifier's stop, so that the notifier still runs after the node has left the cluster.
 */
const SLOW_STOP = `dir=/etc/systemd/system/quorate-notifier.service.d
mkdir -p $dir
printf '[Service]\\nExecStop=/bin/sleep 8\\n' >$dir/override.conf
systemctl daemon-reload`;

let cluster: ObservedCluster;

describe.runIf(HAS_MACHINES)("the Debian package", { timeout: 20 * MINUTES }, () => {
  const { debianPackage: file = "" } = images() ?? {};

  beforeAll(async () => {
    cluster = observe(await makeSystemdMachines({ machines: 3, quorate: "Debian package" }));
    await Promise.all(NODES.map((name) => cluster.machine(name).powerOn()));
  }, 20 * MINUTES);
  afterAll(() => cluster?.close());

  test("lintian finds no error and no warning", () => {
    expect(lintian(file, images()!, cluster.dir)).toBe("");
  });

  test("is installed, and starts nothing", async () => {
    await Promise.all(NODES.map((name) => must(name, INSTALL)));
    for (const name of NODES) {
      expect(await must(name, "quorate --version")).toBe(`${versionOf(file)}\n`);
      expect(await must(name, "systemctl list-units --no-legend 'quorate*'")).toBe("");
    }
    const units = "/usr/lib/systemd/system/quorate*";
    const verified = await cluster.machine("node1").run(`systemd-analyze verify ${units}`);
    expect(verified).toEqual({ code: 0, stdout: "", stderr: "" });
    expect(await must("node1", "ls /usr/share/man/man1/quorate.1.gz")).not.toBe("");
  });

  test("depends on the newest version of the C library that its binaries need", async () => {
    const binaries =
      "find /usr/lib/quorate-package -type f -name '*.node' -o -path '*/bin/node' -o -name nats-server";
    const versions = `grep -aoh 'GLIBC_2\\.[0-9]*' $(${binaries}) | cut -d _ -f 2`;
    const needed = (await must("node1", `${versions} | sort -V | tail -n 1`)).trim();
    const depends = await must("node1", "dpkg-query --show --showformat='${Depends}' quorate");
    expect(depends).toContain(`libc6 (>= ${needed})`);
  });

  test("brings its own nats-server, with the licences of the code in it", async () => {
    await must("node1", "test ! -e /usr/sbin/nats-server && /usr/lib/quorate/bin/nats-server -v");
    const licences = await must("node1", "cat /usr/lib/quorate/dist/LICENCES-nats-server.txt");
    for (const name of [/^nats-server 2/m, /^golang-[\d.]+-src /m, /^golang-\S+-nkeys-dev /m]) {
      expect(licences).toMatch(name);
    }
  });

  test("is enough for a cluster that survives the loss of a node", async () => {
    const output = await must("node1", "quorate init --cluster web");
    const [join = ""] = /quorate join \S+ --token \S+/.exec(output) ?? [];
    await Promise.all(["node2", "node3"].map((name) => must(name, join)));
    await must("node1", `quorate fence create power fence_test_power ip=${TEST_ADDRESS}`);
    const address = `ocf:heartbeat:IPaddr2 ip=${ADDRESS} cidr_netmask=24`;
    await must("node1", `quorate resource create address ${address} --group web`);
    await cluster.settled();
    const lost = await holder();
    await cluster.machine(lost).powerCut();
    await expect.poll(holder, { timeout: 2 * MINUTES, interval: 250 }).not.toBe(lost);
    await cluster.machine(lost).powerOn();
    await cluster.settled();
    expect(cluster.fencings()).toEqual([]);
  });

  test("has a console that runs without root, and only where it is enabled", async () => {
    const state = "systemctl show --property=ActiveState --value quorate-console";
    expect(await must("node3", state)).toBe("inactive\n");
    for (const name of ["node2", "node3"]) await must(name, "quorate console enable");
    await must("node2", "quorate console disable");
    expect(await must("node2", state)).toBe("inactive\n");
    const [, url, ticket] = /(https:\S+)#\/login\/(\S+)/.exec(
      await must("node1", "quorate console login"),
    )!;
    const request = {
      method: "POST",
      headers: { "x-quorate-console": "1" },
      body: JSON.stringify({ ticket }),
    };
    const script = `console.log((await fetch("${url}api/login", ${JSON.stringify(request)})).status)`;
    const trust = "NODE_EXTRA_CA_CERTS=/var/lib/quorate/console/tls/ca.pem";
    const node = "/usr/lib/quorate/node_modules/node-linux-*/bin/node";
    expect(await must("node2", `${trust} ${node} -e '${script}'`)).toBe("200\n");
    const pid = "$(systemctl show --property=MainPID --value quorate-console)";
    expect(await must("node3", `grep Uid /proc/${pid}/status`)).toMatch(/^Uid:(\t65534){4}$/m);
  });

  test("is upgraded one node at a time, and nothing stops", async () => {
    const start = cluster.events.mark();
    const newer = repackAs(file, NEWER, cluster.dir);
    for (const name of NODES) {
      await replacePackageFile(name, newer);
      const main = "systemctl show --property=MainPID quorate-executor";
      const before = await must(name, main);
      expect(await must(name, WATCHED(UPGRADE))).toBe("0\n");
      expect(await must(name, main)).toBe(before);
      expect(await must(name, "quorate --version")).toBe(`${NEWER}\n`);
      await must(name, RESTART);
      await cluster.settled();
    }
    await replacePackageFile("node1", file);
    expect(await must("node1", WATCHED(GO_BACK))).toBe("0\n");
    expect(await must("node1", "quorate --version")).toBe(`${versionOf(file)}\n`);
    await must("node1", RESTART);
    await cluster.settled();
    expect(cluster.events.find({ type: "resource.failed", after: start })).toEqual([]);
    expect(cluster.events.find({ type: "resource.stopped", after: start })).toEqual([]);
    expect(cluster.fencings()).toEqual([]);
  });

  test("removing it stops nothing, and a purge leaves no files", async () => {
    const node = "node3";
    if ((await holder()) !== node) await must("node1", `quorate resource move web ${node}`);
    await expect.poll(holder, { timeout: MINUTES }).toBe(node);
    const start = cluster.events.mark();
    expect(await must(node, REMOVE)).toContain(LEAVE);
    await must(node, "systemctl daemon-reload");
    const purged = await cluster.machine(node).run(PURGE);
    expect(purged.code).not.toBe(0);
    expect(`${purged.stdout}${purged.stderr}`).toContain("nothing of it was purged");
    // The sleep spans two monitor intervals
    await must(node, "test -s /etc/quorate/quorate.yaml && sleep 12");
    await cluster.settled();
    expect(await holder()).toBe(node);
    expect(cluster.events.find({ type: "resource.failed", after: start })).toEqual([]);
    await must(node, SLOW_STOP);
    for (const command of [LEAVE, REMOVE, PURGE]) await must(node, command);
    expect(await holder()).not.toBe(node);
    const places = "/etc /usr /var/lib /var/cache /run";
    const left = `find ${places} -name '*quorate*' -not -path '*/apt/*' -not -name '*.deb'`;
    expect(await must(node, left)).toBe("");
    await must("node1", FORGET);
    await cluster.settled(undefined, ["node1", "node2"]);
    expect(cluster.fencings()).toEqual([]);
  });
});

/** Returns the commands in a section of a docs page, in order. */
function commandsOf(page: string, title: string): readonly string[] {
  const { steps = [] } = guideSections(page).find((section) => section.title === title) ?? {};
  return steps.flatMap((step) => (step.kind === "command" ? [step.command] : []));
}

/**
 * Makes `file` the only package file in root's home directory, as the documented commands require.
 */
async function replacePackageFile(node: string, file: string): Promise<void> {
  await must(node, "rm quorate_*.deb");
  copyFileSync(file, join(cluster.machine(node).root, "root", basename(file)));
}

/** Returns the node that runs the virtual IP address. */
async function holder(): Promise<string> {
  const { resources } = await cluster.status();
  return resources.find(({ id }) => id === "web")?.children[0]?.nodes[0] ?? "";
}

function must(node: string, command: string): Promise<string> {
  return cluster.machine(node).must(command, 10 * MINUTES);
}
