/** The cluster keeps working when the disks of its event archive fail, and the archive resumes. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { startSystemdCluster } from "./machines/cluster.ts";
import type { ObservedCluster } from "./machines/observed-cluster.ts";
import { HAS_MACHINES } from "./machines/systemd-machines.ts";

const LIMIT_MS = 15 * 60_000;
const POLL = { timeout: 4 * 60_000, interval: 500 };
const NODES = ["node1", "node2", "node3"];
const UNIT = "quorate-nats-server";
const STORE = "/var/lib/private/quorate-nats";

describe.runIf(HAS_MACHINES)("the disk of the event archive", { timeout: LIMIT_MS }, () => {
  let cluster: ObservedCluster;

  const onAll = (command: string): Promise<unknown> =>
    Promise.all(NODES.map((node) => cluster.machine(node).must(command)));

  /** Waits until the problems of the bus and the archive are exactly these. */
  async function expectProblems(expected: readonly string[]): Promise<void> {
    const found = async (): Promise<readonly string[]> => {
      const { problems } = await cluster.status("node3");
      const ofBus = problems.filter(({ kind }) => /^(bus|jetstream)/.test(kind));
      return ofBus.map(({ kind, node }) => `${kind} ${node}`).toSorted();
    };
    await expect.poll(found, POLL).toEqual(expected);
  }

  /** Changes the configuration, which needs the bus, and causes an event that contains `value`. */
  async function change(value: string): Promise<void> {
    const command = `quorate property set stonith-timeout=${value}`;
    await expect.poll(() => cluster.machine("node1").run(command), POLL).toMatchObject({ code: 0 });
  }

  async function isArchived(value: string, node: string): Promise<boolean> {
    const search = `grep -rq ${value} ${STORE}/jetstream/CLUSTER/streams`;
    return (await cluster.machine(node).run(search)).code === 0;
  }

  async function expectArchived(value: string): Promise<void> {
    for (const node of NODES) await expect.poll(() => isArchived(value, node), POLL).toBe(true);
  }

  beforeAll(async () => {
    cluster = await startSystemdCluster();
    for (const node of NODES) {
      await cluster.machine(node).must(`set -e; systemctl stop ${UNIT}; mv ${STORE} /root/store
        mkdir ${STORE}; mount -t tmpfs -o size=100m none ${STORE}; cp -a /root/store/. ${STORE}
        systemctl start ${UNIT}`);
    }
  }, LIMIT_MS);
  afterAll(() => cluster?.close());

  test("fills up on all nodes at once", async () => {
    await change("7100s");
    await expectArchived("7100s");
    await onAll(`cat /dev/zero >${STORE}/filler || true`);
    await change("7101s");
    await expectProblems(NODES.map((node) => `jetstream ${node}`));
    await change("7102s");
    await onAll(`rm ${STORE}/filler`);
    await expectProblems([]);
    // Whether the stream resumes by itself depends on which writes met the full disks.
    const isAdvised = (): boolean =>
      cluster.events
        .find({ type: "notifier.delivery-failing" })
        .some(({ message }) => message.includes(`systemctl restart ${UNIT}`));
    const hasResumed = (): Promise<boolean> => isArchived("7102s", "node1");
    await expect.poll(async () => isAdvised() || hasResumed(), POLL).toBe(true);
    if (!(await hasResumed())) {
      for (const node of NODES) await cluster.machine(node).must(`systemctl restart ${UNIT}`);
    }
    await expectArchived("7102s");
    expect(cluster.fencings()).toEqual([]);
  });

  test("is read-only when the bus starts", async () => {
    const node = cluster.machine("node2");
    await node.must(`systemctl stop ${UNIT} && mount -o remount,ro ${STORE}`);
    await node.must(`systemctl start ${UNIT}`);
    await expectProblems(["jetstream node2"]);
    await change("7103s");
    // The unit's own copy of the mount stays read-only, so follow the problem's advice.
    await node.must(`mount -o remount,rw ${STORE} && systemctl restart ${UNIT}`);
    await expectProblems([]);
    await expectArchived("7103s");
    expect(cluster.fencings()).toEqual([]);
  });

  test("is also the disk of /var/tmp, and has no room for a directory", async () => {
    const node = cluster.machine("node2");
    await node.must(`systemctl stop ${UNIT} && mount -t tmpfs -o nr_inodes=1 none /var/tmp`);
    await node.must(`systemctl start ${UNIT}`);
    await expectProblems([]);
  });
});
