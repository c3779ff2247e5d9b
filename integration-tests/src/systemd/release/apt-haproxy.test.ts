/** Follows docs/recipes/haproxy.md on fresh machines, and checks what its prose promises. */
import { once } from "node:events";
import { createServer } from "node:http";
import { beforeAll, describe, expect, test } from "vitest";
import { ip } from "../../testbed/bridge.ts";
import { STEP_MS, WAIT_MS } from "../docs-page-runner.ts";
import { followPage } from "../follow-page.ts";
import { HAS_FRESH_RACK, useFreshRack } from "./fresh-rack.ts";
import { publishedSteps, repositorySteps, tutorialSteps } from "./published-steps.ts";

const BACKENDS = ["10.77.0.21", "10.77.0.22"];
const WAIT = { timeout: WAIT_MS, interval: 500 };
const CRASH = "systemctl kill --kill-whom=main --signal=KILL haproxy";

// Skipped without root or the tools of a release
describe.runIf(HAS_FRESH_RACK)("the HAProxy recipe", { timeout: STEP_MS }, () => {
  const rack = useFreshRack(3);
  const on = (node: string, command: string) => rack().cluster.machine(node).must(command, STEP_MS);
  const starts = (resource: string) =>
    rack()
      .cluster.events.find({ type: "resource.started" })
      .filter((event) => event.resource?.startsWith(resource))
      .map(({ node }) => node);

  for (const address of BACKENDS) {
    beforeAll(async () => {
      await ip("address", "add", `${address}/32`, "dev", "lo");
      const server = createServer((_request, response) => response.end(`${address}\n`));
      await once(server.listen(8000, address), "listening");
      return () => server.close().closeAllConnections();
    });
  }

  followPage([...repositorySteps(), ...tutorialSteps((number) => number <= 3)], {
    rack,
    hasFencing: true,
  });
  followPage(publishedSteps("docs/recipes/haproxy.md"), { rack, hasFencing: true });

  test("the address has moved once, and leads to both web servers", async () => {
    await on("node1", "quorate wait healthy --timeout 5min");
    expect(starts("vip")).toEqual(["node2", "node3"]);
    const answers = await on(
      "node1",
      "for i in $(seq 20); do curl -fsS 10.77.0.110; done | sort -u",
    );
    expect(answers.trim().split("\n")).toEqual(BACKENDS);
  });

  test("a reloaded and then crashed HAProxy is restarted in place, once", async () => {
    const before = starts("proxy");
    await on("node3", `systemctl reload haproxy && quorate wait healthy && ${CRASH}`);
    await expect.poll(() => starts("proxy"), WAIT).toEqual([...before, "node3"]);
    expect(starts("vip")).toEqual(["node2", "node3"]);
  });

  test("the address leaves a node whose HAProxy cannot start, and a cleanup restarts it", async () => {
    await on("node3", `echo typo >>/etc/haproxy/haproxy.cfg && ${CRASH}`);
    await expect.poll(() => starts("vip").at(-1), WAIT).not.toBe("node3");
    await on("node3", "curl -fsS 10.77.0.110 && sed -i /typo/d /etc/haproxy/haproxy.cfg");
    await on("node3", "quorate resource cleanup proxy");
    await expect.poll(() => on("node3", "systemctl is-active haproxy"), WAIT).toBe("active\n");
    expect(rack().switched).toEqual(["node2 off", "node2 on"]);
  });

  test("a preference moves the address, as keepalived's priority does", async () => {
    await on("node1", "quorate constraint location vip prefers node1=50");
    await expect.poll(() => starts("vip").at(-1), WAIT).toBe("node1");
  });
});
