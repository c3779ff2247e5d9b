/**
 * Tests a replicated database on three Debian machines: it is set up as in
 * docs/recipes/databases.md, a client writes, and the primary loses power and returns as a replica.
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { HAS_MACHINES } from "../systemd/machines/systemd-machines.ts";
import { measured } from "../testbed/test-cluster.ts";
import { followSection } from "./guide.ts";
import { FENCING, type Site, startSite } from "./database-cluster.ts";
import type { Writer } from "./client-machine.ts";

export interface ReplicatedServer {
  /** The title of the server's section in docs/recipes/databases.md. */
  readonly section: string;
  /** The ids of the primitive and of its promotable clone, as used in docs/recipes/databases.md. */
  readonly primitive: string;
  readonly clone: string;
  /** The number of nodes that have a promotion score in a healthy cluster. */
  readonly scores: number;
  /** A command for the primary, unless the recipe creates the client's user. */
  readonly createUser?: string;
  /** Shell commands that run on the client. */
  readonly client: {
    /** A command that runs once, before the first row is written. */
    readonly prepare: string;
    /** A command that writes `$row`, and succeeds once the server has acknowledged the write. */
    readonly write: string;
    /** Prints all rows, one per line. */
    readonly read: string;
  };
  /** A command that prints all rows of a node's local copy. */
  readonly readCopy: string;
  /** A command that succeeds on a replica that is connected with TLS. */
  readonly isEncrypted?: string;
  /** Commands that make a replica fall behind without failing its monitor, and that end this. */
  readonly lag?: { readonly begin: string; readonly end: string };
}

/** The timeout per test, including the time to boot the machines, which is long on a busy host. */
export const LIMIT_MS = 15 * 60_000;
export const WAIT = { timeout: 5 * 60_000, interval: 250 };
/** The client counts as working once it has written this many rows. */
export const ROWS = 20;
const SERVERS = "redis-server|postgres|mariadbd|mysqld";
const ALL_CURRENT = ["current", "current", "current"];

export function testFailover(server: ReplicatedServer): void {
  const { section, client, readCopy } = server;
  let site: Site;
  let writer: Writer;
  let primary = "";

  /**
   * Returns the nodes whose database instance has `role`, which may also be "failed". The status is
   * read from the node `observer`.
   */
  const nodesOf = async (role: string, observer: string): Promise<readonly string[]> => {
    const status = await site.cluster.status(observer).catch(() => null);
    const instances = status?.resources.find(({ id }) => id === server.clone)?.children ?? [];
    return instances
      .filter((one) => (one.failed ? "failed" : one.role) === role)
      .flatMap(({ nodes }) => nodes);
  };
  /**
   * Counts promotion scores. Some agents store them as permanent attributes, others as transient.
   */
  const scores = async (): Promise<number> => {
    const client = site.cluster.client("node1");
    const sections = await Promise.all([client.cibQuery("nodes"), client.cibQuery("status")]);
    const score = new RegExp(`name="master-${server.primitive}" value="\\d`, "g");
    return sections.reduce((sum, { xml }) => sum + [...xml.matchAll(score)].length, 0);
  };
  const copyStates = async (): Promise<readonly string[]> =>
    (await site.cluster.client("node1").replication()).map(({ state, cause }) => cause || state);
  const rowsSince = (ms: number): number => writer.written().filter(({ atMs }) => atMs > ms).length;

  describe.runIf(HAS_MACHINES)(section, { timeout: LIMIT_MS }, () => {
    beforeAll(async () => {
      site = await startSite();
    }, LIMIT_MS);
    afterAll(() => site?.close());

    test("is set up as docs/recipes/databases.md says: a primary and two replicas", async () => {
      await followSection(section, site.cluster.machines);
      await expect.poll(() => nodesOf("Promoted", "node1"), WAIT).toHaveLength(1);
      await expect.poll(() => nodesOf("Unpromoted", "node1"), WAIT).toHaveLength(2);
      await expect.poll(scores, WAIT).toBe(server.scores);
      [primary = ""] = await nodesOf("Promoted", "node1");
      const check = async (): Promise<string> =>
        (await site.cluster.machine("node1").run("quorate check")).stdout;
      await expect.poll(check, { timeout: 90_000, interval: 1_000 }).toMatch(/^CLUSTER OK/);
    });

    const { isEncrypted } = server;
    if (isEncrypted !== undefined)
      test("both replicas connect with TLS", async () => {
        const replicas = [...site.cluster.machines.values()].filter(({ name }) => name !== primary);
        const codes = (): Promise<readonly unknown[]> =>
          Promise.all(replicas.map(async (one) => (await one.run(isEncrypted)).code));
        await expect.poll(codes, { timeout: 10_000, interval: 1_000 }).toEqual([0, 0]);
      });

    test("when the primary loses power, a replica with every row is promoted", async () => {
      const { cluster, workstation } = site;
      if (server.createUser !== undefined) await cluster.machine(primary).must(server.createUser);
      await expect.poll(() => succeeds(() => workstation.must(client.prepare)), WAIT).toBe(true);
      writer = workstation.startWriter(client.write);
      await expect.poll(() => rowsSince(0), WAIT).toBeGreaterThan(ROWS);
      const mark = cluster.events.mark();
      const lostMs = Date.now();
      await cluster.machine(primary).powerCut();
      await expect.poll(() => rowsSince(lostMs), WAIT).toBeGreaterThan(ROWS);
      const [promoted] = cluster.events.find({ type: "resource.promoted", after: mark });
      expect([null, undefined, primary]).not.toContain(promoted?.node);
      const next = writer.written().find(({ atMs }) => atMs > lostMs)!;
      measured(`from the power cut to the promotion on ${promoted!.node}`, promoted!.atMs - lostMs);
      measured("from the power cut to the next row of the client", next.atMs - lostMs);
      // List the acknowledged rows before reading the database, because the client keeps writing
      const acknowledged = writer.written();
      const kept = linesOf(workstation.must(client.read));
      expect(acknowledged.filter(({ row }) => !kept.has(row))).toEqual([]);
    });

    test("the old primary comes back as a replica, with every row", async () => {
      const { cluster } = site;
      const observer = [...cluster.machines.keys()].find((name) => name !== primary)!;
      await cluster.machine(primary).powerOn();
      await expect.poll(() => nodesOf("Unpromoted", observer), WAIT).toContain(primary);
      // The client still writes, so the primary is always ahead
      await expect.poll(copyStates, WAIT).toEqual(ALL_CURRENT);
      for (let check = 0; check < 20; check += 1) expect(await copyStates()).toEqual(ALL_CURRENT);
      await writer.stop();
      const missing = async (): Promise<number> => {
        const copy = linesOf((await cluster.machine(primary).run(readCopy)).stdout);
        return writer.written().filter(({ row }) => !copy.has(row)).length;
      };
      await expect.poll(missing, WAIT).toBe(0);
      expect(await nodesOf("failed", observer)).toEqual([]);
    });

    test("the shipped health hook succeeds on every node", async () => {
      const hook = `env -i PATH="$PATH" /usr/lib/quorate/deploy/hooks/replication/${server.primitive}`;
      for (const machine of site.cluster.machines.values())
        await expect.poll(() => machine.run(hook), WAIT).toMatchObject({ code: 0 });
    });

    test("applying the recipe again changes nothing, also in maintenance", () =>
      expectNoDrift(site, server.primitive));

    const { lag } = server;
    if (lag === undefined) return;
    test("replicas that lag hold a move and a rolling reboot", async () => {
      const { cluster, workstation } = site;
      const quorate = async (words: string): Promise<string> => {
        const { code, stdout } = await cluster.machine("node1").run(`quorate ${words} 2>&1`);
        return `${code}: ${stdout.replaceAll(/\s+/g, " ")}`;
      };
      await expect.poll(() => quorate("wait healthy --timeout 10s"), WAIT).toBe("0: ");
      const replicas = await nodesOf("Unpromoted", "node1");
      for (const name of replicas) await cluster.machine(name).must(lag.begin);
      workstation.must(`row=1000000; ${client.write}`);
      expect(await quorate("wait healthy --timeout 1s")).toMatch(/^124: .* lags behind/);
      expect(await quorate("readiness")).toMatch(/^2: NOT READY.* lags behind/);
      const move = `resource move ${server.clone} ${replicas[0]}`;
      expect(await quorate(`${move} --wait 1`)).toMatch(/^107: .* lags behind/);
      expect(await quorate("rolling reboot --detach")).toMatch(/^0: warning: .* lags behind/);
      await expect.poll(() => quorate("rolling status"), WAIT).toContain("waiting for replication");
      await expect.poll(() => quorate("health"), WAIT).toMatch(/^1: .*WARNING replication/);
      expect((await cluster.client("node1").getRun())?.turn?.isDrained).toBe(false);
      expect(await quorate("rolling abort")).toMatch(/^0: /);
      for (const name of replicas) await cluster.machine(name).must(lag.end);
      await expect.poll(() => quorate("wait healthy --timeout 10s"), WAIT).toBe("0: ");
      expect(await quorate("health")).not.toContain("replication");
    });
  });
}

async function expectNoDrift({ cluster }: Site, recipe: string): Promise<void> {
  const node = cluster.machine("node1");
  const state = async (): Promise<unknown> => {
    await node.must("quorate crm crm_resource --wait");
    const machines = [...cluster.machines.values()];
    return Promise.all(machines.map((one) => one.must(`pgrep --oldest --exact '${SERVERS}'`)));
  };
  const before = await state();
  await node.must(
    `echo '${FENCING}' | cat - /usr/lib/quorate/deploy/examples/${recipe}.crm >all.crm`,
  );
  for (const isMaintained of [false, true, false]) {
    await node.must(`quorate property set maintenance-mode=${isMaintained}`);
    const printed = await node.must("quorate apply all.crm --check && quorate apply all.crm");
    expect(printed).toContain(`maintenance-mode of the cluster: ${isMaintained}`);
    expect(printed).not.toContain("CIB version");
    expect(await state()).toEqual(before);
  }
}

function linesOf(text: string): ReadonlySet<string> {
  return new Set(text.split("\n"));
}

function succeeds(work: () => unknown): boolean {
  try {
    work();
    return true;
  } catch {
    return false; // the server is starting
  }
}
