/** Upgrades release 0.5.0 and rolls it back. Each step replaces a nats-server. */
import { SITE_NATS_DIRECTORY } from "@quorate/core";
import { describe, expect, test } from "vitest";
import {
  INSTALL,
  LIMIT_MS,
  NODES,
  POLL,
  RESTART_BUS,
  ROLL_BACK,
  canInstall,
  expectAllEvents,
  expectNothingTouched,
  hasOldServer,
  must,
  upgrade,
  useOldCluster,
} from "./old-cluster.ts";
import { OLD_BUS_RELEASE } from "./old-package.ts";

const INVOCATION_ID = "$(systemctl show --value -p InvocationID quorate-nats-server)";
const LOG_SINCE_START = `journalctl -o cat _SYSTEMD_INVOCATION_ID=${INVOCATION_ID}`;

// Skipped without root or the release's commit
describe.runIf(canInstall(OLD_BUS_RELEASE))("a cluster of 0.5.0", { timeout: LIMIT_MS }, () => {
  useOldCluster(OLD_BUS_RELEASE);

  test("one node is upgraded and rolled back", async () => {
    await upgrade("node1");
    await must("node1", `${ROLL_BACK} && ${RESTART_BUS}`);
    await expect.poll(() => hasOldServer("node1"), POLL).toBe(true);
    await expectAllEvents();
  });

  test("a site's own server is preferred, and an old one gets warnings", async () => {
    await must("node1", `install -D -t ${SITE_NATS_DIRECTORY} /usr/sbin/nats-server`);
    await must("node1", `${INSTALL} ./quorate_*.deb && quorate upgrade restart`);
    for (const command of ["status", "preflight"]) {
      const output = (): Promise<string> => must("node1", `quorate ${command} || true`);
      await expect.poll(output, POLL).toMatch(/nats-server\s+2\.9\.10\s+can\s+lose/);
    }
    await must("node1", `quorate wait healthy && rm -r ${SITE_NATS_DIRECTORY}`);
  });

  test.each(NODES)("%s is upgraded", upgrade);

  test("the warning has ended", async () => {
    await expect.poll(() => must("node1", "quorate status"), POLL).not.toContain("nats-server");
  });

  test("all nodes are rolled back, as docs/reference/jetstream.md describes", async () => {
    for (const node of NODES) await must(node, ROLL_BACK);
    await expectAllEvents();
    for (const node of ["node1", "node2"]) await must(node, "systemctl stop quorate-nats-server");
    const majority = ["node3", "node2"];
    for (const node of majority) await must(node, RESTART_BUS);
    const logs = async (): Promise<string> =>
      (await Promise.all(majority.map((node) => must(node, LOG_SINCE_START)))).join("\n");
    await expect.poll(logs, POLL).toContain("new JetStream cluster metadata leader");
    await expect.poll(logs, POLL).toContain("new stream leader");
    await must("node1", "! systemctl is-active quorate-nats-server");
    await must("node1", RESTART_BUS);
    for (const node of NODES) await expect.poll(() => hasOldServer(node), POLL).toBe(true);
    await expectAllEvents();
  });

  test("no resource was touched, and no warning is left", expectNothingTouched);
});
