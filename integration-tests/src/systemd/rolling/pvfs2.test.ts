/**
 * Patches and reboots the five nodes of docs/recipes/pvfs2.md, with the CIB that the guide
 * generates. Only the fence device and the names of the disks differ, and PVFS2 is faked.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { installation } from "@quorate/fixtures/installation";
import { afterAll, expect, onTestFailed, test } from "vitest";
import { type Cleanups, runCleanups } from "../../testbed/cleanups.ts";
import { LIMIT_MS } from "../disturbances/shared-cluster.ts";
import { saveLogs } from "../machines/logs.ts";
import { TEST_ADDRESS } from "../machines/network.ts";
import { type ObservedCluster, observe } from "../machines/observed-cluster.ts";
import { startPolling } from "../machines/polling-client.ts";
import { HAS_MACHINES, makeSystemdMachines } from "../machines/systemd-machines.ts";
import { PATCH_LEVEL, offerUpdate } from "./apt-repository.ts";
import { effectsSince, oneAtATime, untilRun } from "./observe-run.ts";

const SERVERS = [1, 2, 3, 4];
const cleanups: Cleanups = [];
afterAll(() => runCleanups(cleanups));

test.runIf(HAS_MACHINES)("four servers and a spare", { timeout: 2 * LIMIT_MS }, async () => {
  const cluster = await startGuideCluster();
  const clients = SERVERS.map((at) => startPolling(() => isServing(`10.77.0.10${at}`)));
  cleanups.push(async () => void (await Promise.all(clients.map((client) => client.stop()))));
  const first = cluster.machine("node1");
  const command = "quorate rolling reboot --hook apt --settle 1s";
  const plan = await first.must(`${command} --dry-run`);
  const mark = cluster.events.mark();

  await first.must(`${command} --detach`);
  expect(await untilRun(cluster)).toMatchObject({ state: "completed", reason: "" });
  for (const machine of cluster.machines.values())
    expect([machine.boots(), await machine.must(PATCH_LEVEL)]).toEqual([2, "2"]);
  await expect.poll(() => effectsSince(cluster, mark).comings).toMatch(oneAtATime(5));
  const { alerts, starts } = effectsSince(cluster, mark);
  const moves = SERVERS.map((at) => starts[`server${at - 1}_daemon`]!);
  const gaps = clients.map((client) => client.longest()?.ms);
  console.log(`${plan}moves: ${moves.join(", ")}; longest gaps: ${gaps.join(", ")} ms`);
  expect([alerts, cluster.power.commands]).toEqual([[], []]);
  expect(Math.max(...moves)).toBeLessThanOrEqual(2);
  expect(Math.max(...gaps.map((ms) => ms ?? Infinity))).toBeLessThan(60_000);
});

async function startGuideCluster(): Promise<ObservedCluster> {
  const luns = makeLuns();
  const cluster = observe(await makeSystemdMachines({ machines: 5 }));
  cleanups.push(() => cluster.close());
  onTestFailed(async () => {
    process.stdout.write(`Logs: ${await saveLogs(cluster, "quorate-rolling-")}\n`);
  }, LIMIT_MS);
  const [first, ...others] = [...cluster.machines.values()];
  const standins = "/usr/lib/quorate/deploy/ocf/standin";
  const prepare = `set -e; ${luns.join("; ")}
    cat > /root/cluster.yaml <<'END'\n${description()}END
    quorate pvfs2 generate /root/cluster.yaml --output-dir /root
    install -D /root/pvfs2-fs.conf /etc/pvfs2/pvfs2-fs.conf
    printf '10.77.0.10%s virtualnode%s\\n' 1 1 2 2 3 3 4 4 >> /etc/hosts
    install ${standins}/pvfs2-standin-server /usr/sbin/pvfs2-server
    install ${standins}/pvfs2-standin-check /usr/sbin/pvfs2-check-server`;
  await Promise.all(
    [first!, ...others].map(async (machine) => {
      await machine.powerOn();
      await machine.must(prepare);
      await offerUpdate(machine);
    }),
  );
  const output = await first!.must("quorate init --cluster guide");
  const [command] = /quorate join \S+ --token \S+/.exec(output)!;
  await Promise.all(others.map((machine) => machine.must(command)));
  await first!.must("quorate cib replace /root/cib.xml && quorate wait healthy --timeout 4min");
  return cluster;
}

function description(): string {
  const guide = readFileSync(join(installation.root, "docs", "recipes", "pvfs2.md"), "utf8");
  const [, yaml] = /```yaml\n([^]*?)```/.exec(guide)!;
  return yaml!
    .replaceAll("LABEL=pvfs2-", "/srv/lun")
    .replace("apc-pdu-snmp", "fence_test_power")
    .replace(/parameters: .*/, `parameters: { ip: ${TEST_ADDRESS} }`)
    .replaceAll(/(node\d): \d/g, "$1: $1");
}

/** Creates the shared disks, and returns the commands that make them known to a machine. */
function makeLuns(): readonly string[] {
  const dir = mkdtempSync(join(process.env["QUORATE_TEST_DIR"] ?? tmpdir(), "luns-"));
  cleanups.push(() => rmSync(dir, { recursive: true }));
  return SERVERS.map((at) => {
    const image = join(dir, `lun${at}.img`);
    execFileSync("mkfs.ext4", ["-q", "-F", image, "16M"]);
    const device = execFileSync("losetup", ["-f", "--show", image], { encoding: "utf8" }).trim();
    cleanups.push(() => void execFileSync("losetup", ["-d", device]));
    const { rdev } = statSync(device);
    return `mknod /srv/lun${at} b ${(rdev >> 8) & 0xfff} ${(rdev & 0xff) | ((rdev >> 12) & ~0xff)}`;
  });
}

function isServing(host: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port: 3334, timeout: 1_000 });
    const end = (isOk: boolean): void => {
      socket.destroy();
      resolve(isOk);
    };
    socket.once("data", (answer) => end(String(answer) === "ok\n"));
    for (const failure of ["error", "timeout", "close"]) socket.once(failure, () => end(false));
    socket.write("check pvfs2-fs\n");
  });
}
