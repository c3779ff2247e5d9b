/**
 * Linux's own OrangeFS client on the cluster of docs/recipes/pvfs2.md. One mount lasts through all
 * faults. PVFS2_PREFIX names an installation for Berkeley DB, with pvfs2-client.
 */
import { loadavg } from "node:os";
import { basename, dirname, join } from "node:path";
import { startPduEmulator } from "@quorate/fixtures/pdu-emulator";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type PageReader, makePageReader, sectionsOf } from "../../systemd/docs-page-runner.ts";
import { TEST_ADDRESS } from "../../systemd/machines/network.ts";
import { type Cleanups, runCleanups } from "../../testbed/cleanups.ts";
import { allowForSlowMachines } from "../machines/form-cluster.ts";
import { HAS_UML, type UmlMachines, makeUmlMachines } from "../machines/uml-machines.ts";
import { codeOf } from "./manual.ts";
import { CASE_MS, SLOWLY, holderOf, untilHealthy } from "./observe.ts";

const PAGE = "docs/recipes/pvfs2.md";
const PREFIX = process.env["PVFS2_PREFIX"] ?? "";
const PROGRAMS = [
  "sbin/pvfs2-server",
  "bin/pvfs2-check-server",
  "bin/pvfs2-remove-object",
  "sbin/pvfs2-client",
  "sbin/pvfs2-client-core",
];
const APPLICATION = join(import.meta.dirname, "../../systemd/pvfs2/files.pl");
const WRITERS = [1, 2, 3];

const cleanups: Cleanups = [];
const switchedOff: string[] = [];
let rack: UmlMachines;
let reader: PageReader;
let trials = 0;

// Skipped without root or User-mode Linux, or unless PVFS2_PREFIX names an installation of OrangeFS
describe.runIf(HAS_UML && PREFIX !== "")("mount -t pvfs2", { timeout: CASE_MS }, () => {
  beforeAll(setUp, CASE_MS);
  afterAll(() => runCleanups(cleanups));

  test("node2 crashes, is fenced, and the spare takes over, as in the 2007 document", async () => {
    await whileWriting("panic", async () => {
      await rack.machine("node2").panic();
      await follow("A failover");
    });
    await untilHealthy(rack);
    expect(switchedOff.splice(0)).toEqual(["node2"]);
  });

  test("the node of the server that the mount names loses its power", async () => {
    await whileWriting("power cut", async () => {
      await rack.machine("node1").powerCut();
      await holderOf(rack.nodes, "/san/1");
    });
    await untilHealthy(rack);
    expect(switchedOff.splice(0)).toEqual(["node1"]);
  });

  test("the servers go home", async () => {
    await whileWriting("rebalance", () => rack.machine("node1").must("quorate resource rebalance"));
    expect((await holderOf(rack.nodes, "/san/1")).name).toBe("node1");
  });

  test("a server is killed", async () => {
    const node = await holderOf(rack.nodes, "/san/2");
    const pid = "$(cat /run/quorate/agents/pvfs2-server1_daemon.pid)";
    await whileWriting("kill", () => node.must(`kill -KILL ${pid}`));
    expect(switchedOff).toEqual([]);
  });

  test("a client without caches reads every acknowledged file", async () => {
    await client().must("sync -f /root");
    await client().powerCut();
    await client().powerOn();
    await mount();
    console.log(await client().must("sed -n 's/ .* ok$//p' writes-* | tee names | grep -c ."));
    expect(await client().must("perl files.pl read /mnt/pvfs2 <names")).toBe("");
  });

  // `pvfs2-remove-object --object` crashes, so the test cannot make an entry without a file
  test("the guide's command removes one directory entry", async () => {
    const folder = "/mnt/pvfs2/entries";
    const readId = `awk '$1 == "ID" { print $2 }' /etc/pvfs2/pvfs2-fs.conf`;
    const id = (await rack.machine("node1").must(readId)).trim();
    await client().must(`mkdir ${folder} && touch ${folder}/kept ${folder}/removed`);
    expect(await isInterruptedCreation("entries/kept 0 Permission denied")).toBe(false);
    await client().must(
      `pvfs2-remove-object --fsid ${id} --parent $(stat -c %i ${folder}) --dirent removed`,
    );
    expect((await client().must(`ls ${folder}`)).trim()).toBe("kept");
  });
});

async function setUp(): Promise<void> {
  const programs = PROGRAMS.map((path) => [`/usr/sbin/${basename(path)}`, join(PREFIX, path)]);
  rack = await makeUmlMachines({
    machines: 3,
    others: ["client"],
    disks: [1, 2, 3, 4].map((lun) => ({ name: `lun${lun}`, sizeMb: 512, isShared: true })),
    files: { ...Object.fromEntries(programs), "/root/files.pl": APPLICATION },
  });
  cleanups.push(() => rack.close());
  const pdu = await startPduEmulator({
    address: TEST_ADDRESS,
    port: 161,
    outlets: rack.nodes.map(({ name, number }) => ({ name, number })),
    async onSwitch({ outlet: { name }, powered }) {
      const machine = rack.machine(name);
      if (powered) return void machine.powerOn().catch(() => undefined);
      switchedOff.push(name);
      await machine.powerCut();
    },
  });
  cleanups.push(() => pdu.close());
  await rack.powerOn();
  await allowForSlowMachines(rack);
  reader = makePageReader(new Map(rack.nodes.map((node) => [node.name, node])));
  await follow("Create the cluster", "Describe the file system", "Start the servers");
  await Promise.all(rack.nodes.map((node) => node.must("sync")));
  await client().write("/etc/hosts", await rack.machine("node1").must("cat /etc/hosts"));
  await mount();
}

async function follow(...titles: readonly string[]): Promise<void> {
  const sections = sectionsOf(PAGE);
  for (const step of titles.flatMap(
    (title) => sections.find((one) => one.title === title)!.steps,
  )) {
    if (step.kind === "file")
      await Promise.all(rack.nodes.map((node) => node.write(step.path, adapted(step.text))));
    if (step.kind === "command" && (step.on === "each" || rack.machines.has(step.on)))
      await reader.run(step.on, adapted(step.command), adapted(step.want));
  }
}

/** Shrinks the guide to two servers and the spare node3, because five kernels overload two cores. */
function adapted(text: string): string {
  return text
    .replaceAll(/.*node: node[34].*\n/g, "")
    .replace(", node4: 4, node5: 5", "")
    .replace("node5", "node3")
    .replace(/^quorate (?:init|join).*/, "$& --single-process")
    .replace("/dev/mapper/", "/dev/")
    .replace("10.77.0.254", TEST_ADDRESS)
    .replace("pauseTolerance: 3s", "pauseTolerance: 20s");
}

async function mount(): Promise<void> {
  await client().must(`set -e\n${codeOf(PAGE, "modprobe orangefs")}`);
}

/** Prints what the applications saw. Fails if one does not recover, or gets an unexpected error. */
async function whileWriting(title: string, fault: () => Promise<unknown>): Promise<void> {
  trials += 1;
  const names = WRITERS.map((writer) => `writes-${trials}-${writer}`);
  for (const name of names) {
    await client()
      .must(`touch ${name} && systemd-run --unit ${name} -p StandardOutput=append:/root/${name} \
      perl /root/files.pl write /mnt/pvfs2 ${name}`);
  }
  await Promise.all(names.map(untilProgress));
  await fault();
  await Promise.all(names.map(untilProgress));
  const lines = (await client().must(`cat ${names.join(" ")}`)).trim().split("\n");
  await client().must(`systemctl stop ${names.join(" ")}`);
  const errors = lines.filter((line) => !line.endsWith(" ok"));
  const pause = Math.max(...lines.map((line) => Number(line.split(" ")[1])));
  console.log(
    `${title}: ${JSON.stringify({ files: lines.length, errors, pause, load: loadavg()[0] })}`,
  );
  for (const line of errors) expect.soft(await isInterruptedCreation(line), line).toBe(true);
}

/** The guide's "A file creation that was interrupted": the entry exists, but its file does not. */
async function isInterruptedCreation(line: string): Promise<boolean> {
  const path = `/mnt/pvfs2/${line.split(" ")[0]}`;
  const isDangling = `ls -f ${dirname(path)} | grep -qx ${basename(path)} && ! stat ${path}`;
  return line.endsWith("Permission denied") && (await client().run(isDangling)).code === 0;
}

async function untilProgress(name: string): Promise<void> {
  const count = async (): Promise<number> =>
    Number((await client().run(`grep -c ' ok$' ${name}`)).stdout);
  await expect.poll(count, SLOWLY).toBeGreaterThan((await count()) + 5);
}

const client = () => rack.machine("client");
