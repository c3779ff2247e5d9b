/** Upgrades the last release as its package installs it, by the steps of docs/operations.md. */
import { FEATURE_LEVEL } from "@quorate/core";
import { describe, expect, test } from "vitest";
import { ADDRESS } from "../machines/node-config-files.ts";
import {
  INSTALL,
  LIMIT_MS,
  NODES,
  POLL,
  ROLL_BACK,
  canInstall,
  cluster,
  expectAllEvents,
  expectNothingTouched,
  must,
  upgrade,
  useOldCluster,
} from "./old-cluster.ts";
import { LAST_RELEASE } from "./old-package.ts";

/** Leaves out the zeros at the end: a service reserves disk space before it reads its store. */
const STORE_CHECKSUM =
  "perl -0777 -pe 's/\\0+\\z//' /var/lib/quorate/policy-engine/data.mdb | sha256sum";

// Skipped without root or the release's commit
describe.runIf(canInstall(LAST_RELEASE))("the last release", { timeout: LIMIT_MS }, () => {
  useOldCluster();

  test("is encrypted, and has separate services", async () => {
    expect(await must("node1", "cat /etc/quorate/quorate.yaml")).toMatch(/^\s*secure: true/m);
    await must("node1", "systemctl is-active quorate-executor");
  });

  test("one node is upgraded and rolled back", async () => {
    await upgrade("node1");
    await must("node1", ROLL_BACK);
    await expectAllEvents();
    const log = await must("node1", "journalctl --unit quorate-nats-server");
    expect(log).not.toContain("Failed to reload");
  });

  test.each(NODES)("%s is upgraded", upgrade);

  test.each(NODES)("%s keeps its daemons at shutdown, without a reboot", async (node) => {
    expect(await must(node, "systemctl is-active quorate-shutdown")).toBe("active\n");
  });

  test("the upgrade is finished", async () => {
    expect(await must("node1", "quorate upgrade finish")).toMatch(
      new RegExp(`now has feature level ${FEATURE_LEVEL}\\b`),
    );
    await expectAllEvents();
  });

  test("no resource was touched, and no warning is left", expectNothingTouched);

  test("the last release now refuses the store, and leaves it unchanged", async () => {
    await must("node3", `systemctl stop quorate.target && ${INSTALL} ./old.deb`);
    const before = await must("node3", STORE_CHECKSUM);
    const start = "timeout 120 /usr/lib/quorate/bin/quorate-policy-engine";
    const { code, stdout, stderr } = await cluster.machine("node3").run(start, LIMIT_MS);
    expect(`${stdout}${stderr}`).toContain(
      `is ${FEATURE_LEVEL}, but this version supports up to ${FEATURE_LEVEL - 1}`,
    );
    expect([0, 124]).not.toContain(code);
    expect(await must("node3", STORE_CHECKSUM)).toBe(before);

    await must("node3", `${INSTALL} ./quorate_*.deb && systemctl start quorate.target`);
    await expectAllEvents();
    expect(cluster.fencings()).toEqual([]);
  });

  test("the address fails over after a power cut", async () => {
    const [active] = await holders(NODES);
    const others = NODES.filter((node) => node !== active);
    const after = cluster.events.mark();
    await cluster.machine(active).powerCut();
    await expect.poll(() => holders(others), POLL).toHaveLength(1);
    const steps = () =>
      cluster.events
        .find({ after })
        .map(({ type }) => type)
        .join(" ");
    await expect.poll(steps, POLL).toMatch(/fencing\.succeeded.* resource\.started/);
  });
});

async function holders(nodes) {
  const shown = await Promise.all(nodes.map((node) => must(node, `ip addr show to ${ADDRESS}`)));
  return nodes.filter((_, index) => shown[index] !== "");
}
