/** Tests the nats-server unit with the configuration that Quorate generates for it. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { HAS_MACHINES } from "./machines/systemd-machines.ts";
import { type SystemdCluster, startSystemdCluster } from "./machines/cluster.ts";

const LIMIT_MS = 15 * 60_000;
const NODES = ["node1", "node2", "node3"];
const UNIT = "quorate-nats-server";

describe.runIf(HAS_MACHINES)("a secure cluster under systemd", { timeout: LIMIT_MS }, () => {
  let cluster: SystemdCluster;
  beforeAll(async () => {
    cluster = await startSystemdCluster({ machines: 3, setup: "secure files" });
  }, LIMIT_MS);
  afterAll(() => cluster?.close());

  const ask = (node: string, command: string): Promise<string> =>
    cluster
      .machine(node)
      .must(command)
      .then((text) => text.trim());
  const onAll = (command: string): Promise<string[]> =>
    Promise.all(NODES.map((node) => ask(node, command)));

  test("nats-server runs as its own user, and other users cannot read its files", async () => {
    expect(await onAll(`stat -c %U /proc/$(systemctl show -P MainPID ${UNIT})`)).not.toContain(
      "root",
    );
    expect(await onAll("stat -c '%a %U' /run/quorate-bus/nats-server.conf")).toEqual(
      NODES.map(() => "640 root"),
    );
    expect(await onAll("quorate status | grep -c 'not encrypted' || true")).toEqual([
      "0",
      "0",
      "0",
    ]);
  });

  test("`keys rotate` reloads nats-server without a restart, and nothing else changes", async () => {
    const pids = (): Promise<string[]> => onAll(`systemctl show -P MainPID ${UNIT}`);
    const certificate = "sha256sum /run/quorate-bus/tls/ca.pem";
    const [before, old] = [await pids(), await onAll(certificate)];
    const [mark, fenced] = [cluster.events.mark(), cluster.fencings()];
    await ask("node2", "quorate keys rotate");
    const isNew = async (): Promise<boolean> => {
      const now = await onAll(`${certificate}; grep -c BEGIN /run/quorate-bus/tls/ca.pem`);
      return now.every((text, at) => text.endsWith("\n1") && !text.startsWith(old[at]!));
    };
    await expect.poll(isNew, { timeout: 120_000, interval: 1_000 }).toBe(true);
    await cluster.settled();
    expect(await pids()).toEqual(before);
    expect(cluster.fencings()).toEqual(fenced);
    const reported = cluster.events.find({ after: mark }).map(({ type }) => type);
    expect(
      reported.filter((type) => /^(?:node|dc)\.|^resource\.(?:failed|stopped)/.test(type)),
    ).toEqual([]);
  });

  test("adding `http` restarts nats-server once, and `keys rotate` still revokes the old passwords", async () => {
    const pid = (): Promise<string> => ask("node3", `systemctl show -P MainPID ${UNIT}`);
    const [before, fenced] = [await pid(), cluster.fencings()];
    await ask("node3", `echo 'http: "127.0.0.1:8222"' > /etc/quorate/nats-server-more.conf`);
    const monitoring = "bash -c 'exec 3<>/dev/tcp/127.0.0.1/8222' && echo open || true";
    await expect.poll(() => ask("node3", monitoring), { timeout: 120_000 }).toBe("open");
    const restarted = await pid();
    expect(restarted).not.toBe(before);
    await cluster.settled();
    await ask("node2", "quorate keys rotate");
    const observers = `grep -c 'user: "observer-' /run/quorate-bus/nats-server.conf`;
    expect(await onAll(observers)).toEqual(["1", "1", "1"]);
    const rejected = `journalctl -u ${UNIT} | grep -c 'Failed to reload' || true`;
    expect(await onAll(rejected)).toEqual(["0", "0", "0"]);
    expect([await pid(), cluster.fencings()]).toEqual([restarted, fenced]);
  });
});
