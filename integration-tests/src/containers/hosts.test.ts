/** Tests deploy/containers/host: three machines, each with a container for each service. */
import { setTimeout as sleep } from "node:timers/promises";
import { programVersion } from "@quorate/runtime";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { STEP_TIMEOUT_MS, measured } from "../testbed/test-cluster.ts";
import { findEngine } from "./docker-daemon.ts";
import {
  MOUNT_POINT,
  PAGE_ADDRESS,
  awaitAllOnline,
  installComposeFile,
  mustRun,
  quorate,
  startHostCluster,
} from "./host-cluster.ts";
import { IMAGES_MADE, OLD_IMAGES_MADE, oldComposeFile } from "./make-images.ts";

const SERVICES = [
  "notifier",
  "fencing-gateway",
  "nats-server",
  "membership",
  "policy-engine",
  "executor",
];
const START = "docker-compose up -d";
const LIMITS = { timeout: 4 * STEP_TIMEOUT_MS, interval: 500 };
const LONG = { timeout: 15 * STEP_TIMEOUT_MS };

const programs = process.env[IMAGES_MADE] === "1" ? await findEngine() : null;
let cluster;

describe.runIf(programs !== null)("a container for each service", LONG, () => {
  beforeAll(async () => {
    cluster = await startHostCluster(programs, { start: START });
  }, LONG.timeout);
  afterAll(() => cluster?.close(), LONG.timeout);

  test("every container starts at its first attempt", async () => {
    for (const host of cluster.hosts) {
      const inspect = "docker inspect --format '{{.RestartCount}}' $(docker ps --all --quiet)";
      expect(await mustRun(host, inspect)).toBe("0\n".repeat(SERVICES.length));
    }
  });

  test("the address and the mount belong to the machine", async () => {
    expect(await holders()).toEqual([await servingNode()]);
  });

  test.each(SERVICES)("a restart of %s fences nobody, and moves nothing", async (service) => {
    const serving = await servingNode();
    // The two roles may be on one machine
    for (const name of new Set([serving, await currentDc()])) {
      await mustRun(hostCalled(name), `docker-compose restart ${service}`);
      await awaitServices(hostCalled(name));
    }
    await expect.poll(servingNode, LIMITS).toBe(serving);
    expect(await holders()).toEqual([serving]);
    expect(await quorate(cluster.hosts[0], "events --since 1h")).not.toContain("node.lost");
    expect(cluster.switchedOff).toEqual([]);
  });

  test("a machine that loses its power is fenced, and comes back", async () => {
    const lost = hostCalled(await servingNode());
    const lostAtMs = performance.now();
    await lost.powerOff();
    await expect.poll(servingNode, LIMITS).not.toBeOneOf([lost.name, null]);
    measured("until another machine serves the page", performance.now() - lostAtMs);
    expect(cluster.switchedOff).toEqual([lost.name]);
    await expect.poll(() => awaitAllOnline(lost), LIMITS).toBeUndefined();
    expect(await holders()).toEqual([await servingNode()]);
    expect(cluster.switchedOff).toEqual([lost.name]);
  });
});

describe.runIf(programs !== null && process.env[OLD_IMAGES_MADE] === "1")(
  "an upgrade",
  LONG,
  () => {
    beforeAll(async () => {
      cluster = await startHostCluster(programs, { composeFile: oldComposeFile(), start: START });
    }, LONG.timeout);
    afterAll(() => cluster?.close(), LONG.timeout);

    test("takes the last release to this one, machine by machine, under a client", async () => {
      const configuration = await quorate(cluster.hosts[0], "configure show web");
      await quorate(cluster.hosts[0], "alarm --message 'before the upgrade'");
      const client = startClient();
      for (const host of cluster.hosts) {
        await quorate(host, "node stop");
        installComposeFile(host);
        await mustRun(host, START);
        await quorate(host, "node start");
        await awaitAllOnline(host);
        if (host === cluster.hosts[0])
          expect(await quorate(host, "status -1")).toContain(
            `Versions: ${programVersion()} on node1;`,
          );
      }
      await quorate(cluster.hosts[0], "upgrade finish");
      await quorate(cluster.hosts[0], "wait healthy --timeout 4min");
      const { longestGapMs, servers } = await client.stop();
      measured("the client's longest wait", longestGapMs);
      expect(servers.size).toBeGreaterThan(1);
      expect(await holders()).toEqual([await servingNode()]);
      expect(await quorate(cluster.hosts[2], "configure show web")).toBe(configuration);
      const events = await quorate(cluster.hosts[2], "events --since 1h");
      expect(events).toContain("before the upgrade");
      expect(events).not.toMatch(/node\.lost|resource\.failed/);
      expect(cluster.switchedOff).toEqual([]);
    });
  },
);

describe.runIf(programs !== null)(
  "a whole node on its machine's network, as in a pod",
  LONG,
  () => {
    const composeFile = `services:
  executor:
    image: quorate-agents:${programVersion()}
    network_mode: host
    cap_add: [ NET_ADMIN, SYS_ADMIN, SYS_NICE ]
    security_opt: [ "apparmor:unconfined" ]
    environment: { QUORATE_NODE: "\${NODE}" }
    volumes: [ ".:/etc/quorate:ro", "./cluster.key:/run/secrets/cluster.key:ro" ]
`;
    beforeAll(async () => {
      cluster = await startHostCluster(programs, { composeFile, start: START });
    }, LONG.timeout);
    afterAll(() => cluster?.close(), LONG.timeout);

    test("rejoins after a restart, although it keeps its boot id", async () => {
      const host = hostCalled(await servingNode());
      await mustRun(host, "docker-compose restart --timeout 120");
      await awaitAllOnline(host);
      expect(await mustRun(host, "docker-compose logs")).toContain("keeping the previous boot id");
      expect(await quorate(host, "events --since 1h")).toContain(`node.left: ${host.name} `);
      expect(cluster.switchedOff).toEqual([]);
    });
  },
);

const hostCalled = (name) => cluster.hosts.find((host) => host.name === name);

async function servingNode() {
  const signal = AbortSignal.timeout(1_000);
  const page = await fetch(`http://${PAGE_ADDRESS}/`, { signal }).then(
    (answer) => answer.text(),
    () => "",
  );
  return /^This is (\w+)/.exec(page)?.[1] ?? null;
}

async function currentDc() {
  return /Current DC: (\w+)/.exec(await quorate(cluster.hosts[0], "status -1"))[1];
}

/** Returns the machines that have the address or the mount. None may have only one of them. */
async function holders() {
  const found = [];
  for (const host of cluster.hosts) {
    const hasAddress = (await mustRun(host, "ip address")).includes(`${PAGE_ADDRESS}/`);
    const hasMount = (await host.run(`findmnt ${MOUNT_POINT}`)).code === 0;
    expect(hasMount, host.name).toBe(hasAddress);
    if (hasAddress) found.push(host.name);
  }
  return found;
}

/** Waits until each service answers, and then longer than the cluster would wait for one. */
async function awaitServices(host) {
  for (const service of SERVICES) {
    const check = `docker exec host_${service}_1 /usr/lib/quorate-container/healthy ${service}`;
    await expect.poll(async () => (await host.run(check)).code, LIMITS).toBe(0);
  }
  await sleep(6_000);
  await awaitAllOnline(host);
}

function startClient() {
  const servers = new Set();
  let [isOver, longestGapMs, answeredAtMs] = [false, 0, performance.now()];
  const done = (async () => {
    for (; !isOver; await sleep(100)) {
      const server = await servingNode();
      longestGapMs = Math.max(longestGapMs, performance.now() - answeredAtMs);
      if (server === null) continue;
      servers.add(server);
      answeredAtMs = performance.now();
    }
  })();
  return {
    async stop() {
      isOver = true;
      await done;
      return { longestGapMs, servers };
    },
  };
}
