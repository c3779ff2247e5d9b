/** Tests the documents that the cluster stores beside the CIB. */
import { expect, test } from "vitest";
import { Cluster, NAMES } from "../testbed/small-cluster.ts";

const put = (expected: number, text: string, name = "network"): Record<string, unknown> => ({
  kind: "document",
  name,
  expected,
  text,
});

function ask(cluster: Cluster, command: Record<string, unknown>): string | undefined {
  const asked = cluster.ask(cluster.leader, command as never);
  cluster.run(4);
  return cluster.answers.get(asked);
}

const kept = (cluster: Cluster): (string | undefined)[] =>
  NAMES.map((name) => cluster.engines.get(name)!.replica.documents.get("network")?.text);

test("a document is replicated, survives a snapshot, and rejects a stale update", () => {
  const cluster = new Cluster();
  expect([ask(cluster, put(0, "one")), kept(cluster)]).toEqual(["ok", ["one", "one", "one"]]);
  expect(ask(cluster, put(0, "two"))).toMatch(/was changed concurrently/);
  const { version } = cluster.engines.get("n1")!.replica.documents.get("network")!;
  const [late = ""] = cluster.followers;
  cluster.away.add(late);
  expect(ask(cluster, put(version, "two"))).toBe("ok");
  cluster.write(cluster.leader, 200);
  cluster.away.clear();
  cluster.run(40);
  expect([cluster.installed, kept(cluster)]).toEqual([[late], ["two", "two", "two"]]);
});

test("rejects a bad name, an oversized text and too many documents", () => {
  const cluster = new Cluster();
  expect(ask(cluster, put(0, "x", "Not a name"))).toMatch(/keeps 16 documents/);
  expect(ask(cluster, put(0, "x".repeat(262_145)))).toMatch(/of 262144 characters/);
  for (const name of "abcdefghijklmnop") expect(ask(cluster, put(0, "x", name))).toBe("ok");
  expect(ask(cluster, put(0, "x", "one-more"))).toMatch(/keeps 16 documents/);
});

test("the recipients document raises no event, and a silence change names only its author", () => {
  const cluster = new Cluster();
  const before = cluster.eventLog.length;
  for (const name of ["recipients", "silences"])
    expect(ask(cluster, put(0, "[]", name))).toBe("ok");
  const eventLog = new Set(cluster.eventLog.slice(before).map((text) => text.slice("n1: ".length)));
  expect([...eventLog]).toEqual(["root changed the notification silences"]);
});

test("a shared item is replicated and deleted, and its events never have its text", () => {
  const cluster = new Cluster();
  const stored = () => cluster.engines.get("n2")!.replica.documents.get("secret:pdu");
  const before = cluster.eventLog.length;
  expect(ask(cluster, { ...put(0, "tiger", "secret:pdu"), changes: "tiger" })).toBe("ok");
  expect(ask(cluster, put(0, "lion", "secret:pdu"))).toMatch(/was changed concurrently/);
  expect(ask(cluster, put(stored()!.version, "lion", "secret:pdu"))).toBe("ok");
  expect(stored()?.text).toBe("lion");
  expect(ask(cluster, put(stored()!.version, "", "secret:pdu"))).toBe("ok");
  expect(stored()).toBeUndefined();
  const eventLog = new Set(cluster.eventLog.slice(before).map((text) => text.slice("n1: ".length)));
  expect([...eventLog]).toEqual(
    ["added", "changed", "removed"].map((verb) => `root ${verb} the shared secret pdu`),
  );
});

test("shared items have limits of their own, and take no other document's place", () => {
  const cluster = new Cluster();
  const large = "x".repeat(32 * 1_024);
  expect(ask(cluster, put(0, `${large}x`, "secret:large"))).toMatch(/too large/);
  for (let i = 0; i < 32; i++) expect(ask(cluster, put(0, large, `secret:s${i}`))).toBe("ok");
  expect(ask(cluster, put(0, "x", "secret:one-more"))).toMatch(/no room/);
  expect(ask(cluster, put(0, large, "file:/etc/motd"))).toBe("ok");
  expect(ask(cluster, put(0, "x"))).toBe("ok");
  for (const name of ["secret:../x", "secret:", "file:etc/motd", "file:/a\nb"])
    expect(ask(cluster, put(0, "x", name))).not.toBe("ok");
});

test("a cluster below level 10 stores no shared item", () => {
  const cluster = new Cluster();
  for (const { replica } of cluster.engines.values()) replica.featureLevel = 9;
  expect(ask(cluster, put(0, "x", "secret:pdu"))).toMatch(/keeps 16 documents/);
});
