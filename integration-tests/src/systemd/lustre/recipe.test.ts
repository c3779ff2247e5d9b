/** Types docs/recipes/lustre.md. The page says what is real, and what stands in for Lustre. */
// Skipped without root
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFailed, test } from "vitest";
import { type Cleanups, runCleanups } from "../../testbed/cleanups.ts";
import { STEP_MS, WAIT_MS } from "../docs-page-runner.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { PATCH_LEVEL, offerUpdate } from "../rolling/apt-repository.ts";
import { effectsSince, oneAtATime, untilRun } from "../rolling/observe-run.ts";
import { type RecipeSite, setBmcReachable, startRecipeSite } from "./recipe-site.ts";

const NODES = ["node1", "node2", "node3", "node4"];
const AT_HOME = ["mgs", "mdt0", "ost0", "ost1"];
const WAIT = { timeout: WAIT_MS, interval: 1_000 };
const EACH_TARGET = "for target in $(grep -o '/mnt/lustre/[^ ]*' /proc/mounts)";

describe.runIf(HAS_MACHINES)("the Lustre recipe", { timeout: STEP_MS }, () => {
  const cleanups: Cleanups = [];
  let site: RecipeSite;
  let hasFailed = false;
  const written: string[] = [];

  const on = async (node: string, command: string): Promise<string> =>
    (await site.cluster.machine(node).must(command)).trim();
  const onEach = (command: string, nodes = NODES) =>
    Promise.all(nodes.map((node) => on(node, command)));
  const pools = (nodes = NODES) => onEach("zpool list -H -o name | xargs", nodes);
  const sumsOf = async (command: string): Promise<string[]> =>
    (await onEach(`set -e; ${EACH_TARGET}; do ${command}; done`)).join("\n").match(/.+/g) ?? [];

  async function writeFiles(name: string): Promise<void> {
    const file = `$target/${name}`;
    const sums = await sumsOf(
      `dd if=/dev/urandom of=${file} bs=64k count=4 conv=fsync; md5sum ${file}`,
    );
    expect(sums).toHaveLength(4);
    written.push(...sums);
  }

  async function expectIntactAtHome(): Promise<void> {
    expect(await pools()).toEqual(AT_HOME);
    expect((await sumsOf("md5sum $target/*")).toSorted()).toEqual(written.toSorted());
    expect(new Set(await onEach("zpool status -x"))).toEqual(new Set(["all pools are healthy"]));
  }

  beforeAll(async () => void (site = await startRecipeSite(cleanups)), STEP_MS);
  afterAll(() => runCleanups(cleanups), STEP_MS);
  beforeEach(({ skip }) => {
    skip(hasFailed, "an earlier step has failed");
    onTestFailed(() => void (hasFailed = true));
  });

  test("each target starts at home, after the management server", async () => {
    await site.follow("Create the cluster", "Fence with powerman", "Import the targets");
    expect(await pools()).toEqual(AT_HOME);
    const started = () =>
      site.cluster.events
        .find({ type: "resource.started" })
        .flatMap(({ resource }) => resource?.match(/MGS|MDT|OST/) ?? []);
    await expect.poll(started, WAIT).toHaveLength(4);
    expect(started()[0]).toBe("MGS");
  });

  test("a crashed server is fenced, and only its target moves, there and back", async () => {
    await writeFiles("before-crash");
    const mark = site.cluster.events.mark();
    await on("node1", "quorate configure load update /root/lustre.crm");
    await site.follow("A failover");
    expect(site.switchedOff).toEqual(["node3"]);
    await site.cluster.settled();
    expect(await pools(["node4"])).toEqual(["ost0 ost1"]);
    await site.follow("Move the targets home");
    await expectIntactAtHome();
    const { power: _, ...starts } = effectsSince(site.cluster, mark).starts;
    expect(starts).toEqual({ "ost0-pool": 2, "scratch-OST0000": 2 });
  });

  test("a hung management server keeps its pool until its BMC answers", async () => {
    const { cluster } = site;
    await writeFiles("before-hang");
    const after = cluster.events.mark();
    await setBmcReachable("node1", false);
    await cluster.machine("node1").pauseDuring(async () => {
      const status = () => on("node2", "quorate status -1");
      await expect.poll(status, WAIT).toContain("Failed Fencing Actions");
      const summary = await on("node2", "quorate status --summary");
      console.log(summary);
      expect(summary).toMatch(/On a lost or silent node: .*mgs-pool, MGS/);
      expect(await pools(["node2"])).toEqual(["mdt0"]);
      await setBmcReachable("node1", true);
      await expect.poll(() => site.switchedOff, WAIT).toEqual(["node3", "node1"]);
    });
    await cluster.settled();
    expect(await pools(["node2"])).toEqual(["mdt0 mgs"]);
    await on("node2", "quorate resource rebalance");
    await expectIntactAtHome();
    const { power: _, ...starts } = effectsSince(cluster, after).starts;
    expect(starts).toEqual({ "mgs-pool": 2, MGS: 2 });
  });

  test("patching waits for Lustre's recovery, and fences no node", async () => {
    const { cluster } = site;
    await writeFiles("before-patching");
    await Promise.all([...cluster.machines.values()].map(offerUpdate));
    await on("node4", "touch /run/recovering");
    const mark = cluster.events.mark();
    await site.follow("Patch and reboot");
    await expect
      .poll(() => on("node1", "quorate rolling status"), WAIT)
      .toMatch(/scratch-OST0001[^]*RECOVERING/);
    expect(await pools()).toEqual(AT_HOME);
    await on("node4", "rm /run/recovering");
    expect(await untilRun(cluster)).toMatchObject({ state: "completed" });
    await site.follow("After patching");
    expect(await onEach(PATCH_LEVEL)).toEqual(["2", "2", "2", "2"]);
    expect(effectsSince(cluster, mark).comings).toMatch(oneAtATime(4));
    expect(site.switchedOff).toEqual(["node3", "node1"]);
    await expectIntactAtHome();
  });

  test("hosts with a domain give the same configuration", async () => {
    await on("node1", "sed 's/node[1-4]/&.example.org/g' /etc/ldev.conf > /root/full.conf");
    await on("node1", "quorate import --ldev-conf /root/full.conf 2>&1 | diff - /root/lustre.crm");
  });

  test("an agent that would never unmount its target is a condition", async () => {
    const agent = "/usr/lib/ocf/resource.d/lustre/Lustre";
    const health = () => on("node1", "quorate readiness > /dev/null; quorate health || true");
    await on("node3", `echo '# [ "a" == "b" ]' >> ${agent}`);
    await expect.poll(health, WAIT).toMatch(/lustre-setup[^]*needs\s+bash/);
    await on("node3", `sed -i '1s/sh/bash/' ${agent}`);
    await expect.poll(health, WAIT).not.toContain("lustre-setup");
  });

  test("standbys find their pools without a scan by the agent", async () => {
    await onEach("touch /etc/refuse-scans");
    expect(await on("node1", "quorate readiness")).not.toContain("-pool");
    await onEach("rm /etc/refuse-scans");
  });

  test("a server without LNet hands its target to its partner", async () => {
    await writeFiles("before-lnet");
    await site.follow("Watch LNet");
    expect(await pools()).toEqual(AT_HOME);
    await on("node3", "touch /run/no-lnet");
    await expect.poll(() => pools(), WAIT).toEqual(["mgs", "mdt0", "", "ost0 ost1"]);
    await on("node3", "rm /run/no-lnet");
    await expect
      .poll(() => on("node1", "quorate resource rebalance || true"), WAIT)
      .toContain("Moving");
    await expectIntactAtHome();
  });

  test("a suspended pool gets its node fenced, although a stop would succeed here", async () => {
    await writeFiles("before-suspension");
    const before = [...site.switchedOff];
    await on("node4", "touch /run/suspended");
    await expect.poll(() => site.switchedOff, WAIT).toEqual([...before, "node4"]);
    await expect.poll(() => pools(["node3"]), WAIT).toEqual(["ost0 ost1"]);
    await on("node1", "quorate wait healthy --timeout 10min && quorate resource rebalance");
    await expectIntactAtHome();
  });
});
