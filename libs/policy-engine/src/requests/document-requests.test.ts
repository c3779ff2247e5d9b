/** Texts that the cluster keeps beside the CIB, in engines that only write and read their log. */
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

test("a document is the same on all nodes, after a snapshot too, and nobody overwrites an unseen one", () => {
  const cluster = new Cluster();
  expect([ask(cluster, put(0, "one")), kept(cluster)]).toEqual(["ok", ["one", "one", "one"]]);
  expect(ask(cluster, put(0, "two"))).toMatch(/somebody else has just changed/);
  const { version } = cluster.engines.get("n1")!.replica.documents.get("network")!;
  const [late = ""] = cluster.followers;
  cluster.away.add(late);
  expect(ask(cluster, put(version, "two"))).toBe("ok");
  cluster.write(cluster.leader, 200);
  cluster.away.clear();
  cluster.run(40);
  expect([cluster.installed, kept(cluster)]).toEqual([[late], ["two", "two", "two"]]);
});

test("what is no document is refused", () => {
  const cluster = new Cluster();
  expect(ask(cluster, put(0, "x", "Not a name"))).toMatch(/keeps 16 documents/);
  expect(ask(cluster, put(0, "x".repeat(262_145)))).toMatch(/of 262144 characters/);
  for (const name of "abcdefghijklmnop") expect(ask(cluster, put(0, "x", name))).toBe("ok");
  expect(ask(cluster, put(0, "x", "one-more"))).toMatch(/keeps 16 documents/);
});

test("beside an older program no document is written: it would end it", () => {
  const clusters = NAMES.map((name) => new Cluster(name));
  const cluster = clusters.find(({ old, leader }) => !old.has(leader))!;
  expect(ask(cluster, put(0, "one"))).toMatch(/run `quorate upgrade finish` first/);
  expect(kept(cluster)).toEqual([undefined, undefined, undefined]);
});

test("what notifiers write is not told, and of silences only that somebody has changed them", () => {
  const cluster = new Cluster();
  const before = cluster.eventLog.length;
  for (const name of ["recipients", "silences"])
    expect(ask(cluster, put(0, "[]", name))).toBe("ok");
  const eventLog = new Set(cluster.eventLog.slice(before).map((text) => text.slice("n1: ".length)));
  expect([...eventLog]).toEqual(["root changed who is silenced"]);
});
