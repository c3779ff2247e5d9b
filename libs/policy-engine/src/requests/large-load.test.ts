/** A load that spans several log entries takes effect completely or not at all. */
import { applyOperation, resourcesOf } from "@quorate/cib";
import { createCibPatch, patchParts, revisionIndex } from "@quorate/replica";
import { expect, test } from "vitest";
import { Cluster } from "../testbed/small-cluster.ts";

const COUNT = 20;

/** Returns the commands of a load, as the leader would prepare them now. */
function loadOf(cluster: Cluster, patchId: string): object[] {
  const { replica } = cluster.engines.get(cluster.leader)!;
  const primitives = Array.from(
    { length: COUNT },
    (_, at) => `<primitive id="${patchId}${at}" class="lsb" type="target"/>`,
  );
  const xml = `<resources>${primitives.join("")}</resources>`;
  const operation = { kind: "create", section: "resources", xml, parentId: null } as const;
  const { root } = applyOperation(replica.cib, operation).value;
  const json = JSON.stringify(createCibPatch(replica.cib, root, operation));
  const about = { kind: "cibPatch", patchId, base: revisionIndex(replica), changes: "" };
  return patchParts(json, Math.ceil(json.length / 3)).map((part) => ({ ...about, ...part }));
}

/** Returns the answer to the last command. */
function send(cluster: Cluster, node: string, commands: readonly object[]): string | undefined {
  const answers = commands.map((command) => {
    const requestId = cluster.ask(node, command);
    cluster.run(4);
    return cluster.answers.get(requestId);
  });
  return answers.at(-1);
}

const counts = ({ engines }: Cluster): number[] =>
  [...engines.values()].map(({ replica }) => resourcesOf(replica.cib.root).length);

test.each([0, 1, 2])("a follower's load survives the loss of the leader at part %i", (at) => {
  const cluster = new Cluster();
  const { leader } = cluster;
  const [client] = cluster.followers;
  const load = loadOf(cluster, "a");
  send(cluster, client, load.slice(0, at));
  expect(counts(cluster)).toEqual([0, 0, 0]);
  cluster.ask(client, load[at]);
  cluster.engines.delete(leader);
  cluster.run(80);
  send(cluster, client, load.slice(at + 1));
  cluster.start(leader);
  cluster.run(40);
  expect(counts(cluster)).toEqual([COUNT, COUNT, COUNT]);
});

test("a leader that is lost during its own load leaves none of it", () => {
  const cluster = new Cluster();
  const { leader } = cluster;
  expect(send(cluster, leader, loadOf(cluster, "a").slice(0, 2))).toBe("ok");
  cluster.engines.delete(leader);
  cluster.run(80);
  cluster.start(leader);
  cluster.run(40);
  expect(counts(cluster)).toEqual([0, 0, 0]);
  send(cluster, leader, loadOf(cluster, "b"));
  expect(counts(cluster)).toEqual([COUNT, COUNT, COUNT]);
  expect(cluster.engines.get(leader)!.replica.stagedPatches.size).toBe(0);
});

test("a node gets the first parts from a snapshot", () => {
  const cluster = new Cluster();
  const { leader } = cluster;
  const [absent] = cluster.followers;
  const load = loadOf(cluster, "a");
  cluster.away.add(absent);
  send(cluster, leader, load.slice(0, 2));
  for (let round = 0; round < 4; round += 1) cluster.write(leader, 20);
  cluster.away.clear();
  cluster.run(40);
  expect(cluster.installed).toContain(absent);
  send(cluster, leader, load.slice(2));
  expect(counts(cluster)).toEqual([COUNT, COUNT, COUNT]);
});

test("of two concurrent loads, the second to finish is refused", () => {
  const cluster = new Cluster();
  const [a, b] = [loadOf(cluster, "a"), loadOf(cluster, "b")];
  expect(send(cluster, "n1", [a[0], b[0], a[1], b[1], b[2]])).toBe("ok");
  expect(send(cluster, "n1", [a[2]])).toMatch(/another client has changed/);
  expect(send(cluster, "n1", a)).toMatch(/another client has changed/);
  expect(counts(cluster)).toEqual([COUNT, COUNT, COUNT]);
});

test("a load that lacks a part is refused", () => {
  const cluster = new Cluster();
  const [first, , last] = loadOf(cluster, "a");
  expect(send(cluster, "n1", [first, last])).not.toBe("ok");
  expect(counts(cluster)).toEqual([0, 0, 0]);
});

test("no part ends within a character", () => {
  expect(patchParts("a😀b😀", 2).map(({ text }) => text)).toEqual(["a😀", "b😀"]);
});
