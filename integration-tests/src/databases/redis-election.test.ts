/** Tests which copy of the Redis recipe is promoted. Each test starts with three current copies. */
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { HAS_MACHINES } from "../systemd/machines/systemd-machines.ts";
import { measured } from "../testbed/test-cluster.ts";
import { type Site, startSite } from "./database-cluster.ts";
import { LIMIT_MS } from "./failover.ts";
import { followSection } from "./guide.ts";

const NODES = ["node1", "node2", "node3"];
const REDIS = "REDISCLI_AUTH=secret timeout 5 redis-cli";
const WAIT = { timeout: 60_000, interval: 500 };
const CRASH = "kill -KILL $(cat /run/redis/redis-server.pid)";
const BLACKHOLE = "ipproto tcp sport 6379 blackhole";

let site: Site;
let primary = "";
/** The replica that the scores favour, and the other one. */
let [favoured, other] = ["", ""];
let keys = 0;

const on = async (node: string, command: string): Promise<string> =>
  (await site.cluster.machine(node).must(command)).trim();
const redis = async (node: string, words: string): Promise<string> =>
  (await site.cluster.machine(node).run(`${REDIS} ${words}`)).stdout.trim();
const cutOff = (node: string): Promise<string> =>
  on(primary, `ip rule add to $(getent ahostsv4 ${node} | awk '{ print $1; exit }') ${BLACKHOLE}`);
const reconnect = (): Promise<string> => on(primary, `while ip rule del ${BLACKHOLE}; do :; done`);

async function write(replicas: number): Promise<void> {
  const commands = `seq -f 'set key%g 1' ${keys + 1} ${keys + 100}; echo wait ${replicas} 3000`;
  const confirmed = await on(primary, `{ ${commands}; } | ${REDIS} | tail -n 1`);
  expect(Number(confirmed)).toBe(replicas);
  keys += 100;
}

/** Causes a promotion, and returns its node. */
async function promotedAfter(name: string, cause: () => Promise<unknown>): Promise<unknown> {
  const { events } = site.cluster;
  const [after, beganMs] = [events.mark(), Date.now()];
  const promotions = () => events.find({ type: "resource.promoted", after });
  await cause();
  await expect.poll(promotions, WAIT).not.toEqual([]);
  measured(`from ${name} to the promotion`, promotions()[0]!.atMs - beganMs);
  return promotions()[0]!.node;
}

async function expectAllKeys(nodes: readonly string[]): Promise<void> {
  await on(other, "quorate crm crm_resource --wait");
  const counts = (): Promise<readonly number[]> =>
    Promise.all(nodes.map(async (node) => Number(await redis(node, "dbsize"))));
  await expect.poll(counts, WAIT).toEqual(nodes.map(() => keys));
}

async function scores(): Promise<readonly number[]> {
  const { xml } = await site.cluster.client(other).cibQuery("status");
  return [...xml.matchAll(/name="master-redis" value="(\d+)"/g)].map(([, value]) => Number(value));
}

describe.runIf(HAS_MACHINES)("the election of Redis", { timeout: LIMIT_MS }, () => {
  beforeAll(async () => {
    site = await startSite();
    await followSection("Redis", site.cluster.machines, {
      edit: (text) => text.replace("appendonly yes", "$&\n   repl-diskless-sync-delay 0"),
    });
  }, LIMIT_MS);
  afterAll(() => site?.close());

  beforeEach(async () => {
    const states = async (): Promise<string> =>
      (await site.cluster.client("node1").replication()).map(({ state }) => state).join();
    await expect.poll(states, WAIT).toBe("current,current,current");
    await on("node1", "quorate crm crm_resource --wait");
    const roles = await Promise.all(NODES.map((node) => redis(node, "role")));
    primary = NODES[roles.findIndex((role) => role.startsWith("master"))]!;
    [favoured = "", other = ""] = NODES.filter((node) => node !== primary);
    for (const [node, score] of Object.entries({ [primary]: 1000, [favoured]: 5, [other]: 1 }))
      await on(node, `quorate crm crm_attribute -l reboot -n master-redis -v ${score}`);
    await write(2);
  }, LIMIT_MS);

  test("a primary that restarts without its data yields to a replica", async () => {
    const crash = () => on(primary, `rm -r /var/lib/redis/*; ${CRASH}`);
    expect(await promotedAfter("the crash", crash)).not.toBe(primary);
    await expectAllKeys(NODES);
    await expect
      .poll(async () => (await scores()).filter((one) => one >= 1000), WAIT)
      .toEqual([1000]);
  });

  test("a primary that restarts with its data beats replicas that were cut off", async () => {
    for (const node of [favoured, other]) await cutOff(node);
    await write(0);
    const note = (): Promise<string> => on(primary, "cat /run/quorate/agents/redis-redis.primary");
    await expect.poll(note, WAIT).not.toBe(await note());
    expect(await promotedAfter("the crash", () => on(primary, CRASH))).toBe(primary);
    await reconnect();
    await expectAllKeys(NODES);
  });

  test("without a primary no name is resolved, and a cold start promotes the last one", async () => {
    const setRole = (role: string): Promise<string> =>
      on(other, `quorate crm crm_resource -r redis-ha -m -p target-role -v ${role}`);
    for (const role of ["Stopped", "Unpromoted"]) {
      await setRole(role);
      await on(other, "quorate crm crm_resource --wait");
    }
    expect(await redis(other, "role")).toMatch(/^slave\n127\.0\.0\.1\n0\n/);
    expect(await promotedAfter("the request", () => setRole("Started"))).toBe(primary);
    await expectAllKeys(NODES);
  });

  test("a planned move promotes its target", async () => {
    const move = () => on(other, `quorate resource move redis-ha ${other} --no-wait`);
    expect(await promotedAfter("the move", move)).toBe(other);
    await expectAllKeys(NODES);
    await on(other, "quorate resource clear redis-ha");
  });

  test("better copies that may not be promoted block nothing", async () => {
    await cutOff(favoured);
    await write(1);
    const ban = async (): Promise<void> => {
      for (const node of [other, primary])
        await on(other, `quorate resource ban redis-ha ${node} --promoted --force`);
    };
    expect(await promotedAfter("the ban", ban)).toBe(favoured);
    keys = Number(await redis(favoured, "dbsize"));
    await reconnect();
    await expectAllKeys(NODES);
    await on(other, "quorate resource clear redis-ha");
  });

  test("after a power cut, the replica that has confirmed the writes wins", async () => {
    await cutOff(favoured);
    await write(1);
    const powerCut = () => site.cluster.machine(primary).powerCut();
    expect(await promotedAfter("the power cut", powerCut)).toBe(other);
    await expectAllKeys([favoured, other]);
    await expect.poll(async () => new Set(await scores()), WAIT).toEqual(new Set([5, 1000]));
  });
});
