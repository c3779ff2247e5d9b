/**
 * Tests a replicated database on three Debian machines: it is set up as in
 * docs/recipes/databases.md, a client writes, and the primary loses power and returns as a replica.
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { HAS_MACHINES } from "../systemd/machines/systemd-machines.ts";
import { measured } from "../testbed/test-cluster.ts";
import { followSection } from "./guide.ts";
import { type Site, startSite } from "./database-cluster.ts";
import type { Writer } from "./client-machine.ts";

export interface ReplicatedServer {
  /** The title of the server's section in docs/recipes/databases.md. */
  readonly section: string;
  /** The ids of the primitive and of its promotable clone, as used in docs/recipes/databases.md. */
  readonly primitive: string;
  readonly clone: string;
  /** The number of nodes that have a promotion score in a healthy cluster. */
  readonly scores: number;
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
}

/** The timeout per test, including the time to boot the machines, which is long on a busy host. */
export const LIMIT_MS = 15 * 60_000;
export const WAIT = { timeout: 5 * 60_000, interval: 250 };
/** The client counts as working once it has written this many rows. */
export const ROWS = 20;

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
    });

    test("when the primary loses power, a replica with every row is promoted", async () => {
      const { cluster, workstation } = site;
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
      await writer.stop();
      const missing = async (): Promise<number> => {
        const copy = linesOf((await cluster.machine(primary).run(readCopy)).stdout);
        return writer.written().filter(({ row }) => !copy.has(row)).length;
      };
      await expect.poll(missing, WAIT).toBe(0);
      expect(await nodesOf("failed", observer)).toEqual([]);
    });

    test("the installed health hook succeeds on every node", async () => {
      const hook = `env -i PATH="$PATH" /etc/quorate/hooks/health.d/${server.primitive}`;
      for (const machine of site.cluster.machines.values())
        await expect.poll(() => machine.run(hook), WAIT).toMatchObject({ code: 0 });
    });
  });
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
