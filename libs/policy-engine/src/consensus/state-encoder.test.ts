/** Snapshots and digests of a state that takes several ticks to encode. */
import { makeCib, makeElement, withSection } from "@quorate/cib";
import { captureState, replicaDigest, stateOf, stateText } from "@quorate/replica";
import { expect, onTestFinished, test, vi } from "vitest";
import { Cluster, NAMES, codec } from "../testbed/small-cluster.ts";

/** The state has 1.2 million characters. */
function largeCluster(): Cluster {
  const cluster = new Cluster();
  const data = { text: "ü😀".repeat(10_000) };
  for (let count = 0; count < 40; count += 1)
    cluster.ask(cluster.leader, { kind: "alarm", type: "test.note", message: "large", data });
  cluster.run(40);
  return cluster;
}

function writeInEachTick(cluster: Cluster, ticks: number): void {
  for (let tick = 0; tick < ticks; tick += 1) {
    cluster.ask(cluster.leader, { kind: "alarm", type: "test.note", message: "small" });
    cluster.run(1);
  }
}

const digests = ({ engines }: Cluster) =>
  new Set(NAMES.map((name) => replicaDigest(engines.get(name)!.replica)));

test("the pieces are the JSON of the state as it was captured", () => {
  const cluster = new Cluster();
  cluster.write(cluster.leader, 60);
  const { replica } = cluster.engines.get(cluster.leader)!;
  const many = Array.from({ length: 3_000 }, (_, at) => makeElement("x", { id: `"${at}` }));
  replica.cib = makeCib(withSection(replica.cib.root, makeElement("status", {}, many)));
  const [whole, captured] = [JSON.stringify(stateOf(replica)), captureState(replica)];
  cluster.write(cluster.leader, 5);
  const pieces = [...stateText(captured)];
  expect(pieces.join("")).toBe(whole);
  expect(Math.max(...pieces.map(({ length }) => length))).toBeLessThan(5_000);
});

test("nodes catch up and restart from snapshots that were encoded while the log grew", () => {
  const cluster = largeCluster();
  const encode = vi.spyOn(codec, "encodeStateText");
  onTestFinished(() => encode.mockRestore());
  const [away = "", other = ""] = cluster.followers;
  cluster.away.add(away);
  writeInEachTick(cluster, 70);
  cluster.away.clear();
  cluster.start(other);
  writeInEachTick(cluster, 70);
  cluster.run(20);
  expect([cluster.installed, digests(cluster).size]).toEqual([[away], 1]);
  expect(cluster.eventLog.filter((line) => line.includes("differs"))).toEqual([]);
  expect(Math.max(...encode.mock.calls.map(([text]) => text.length))).toBeLessThan(300_000);
});

test("a diverged follower is repaired, and takes snapshots again", () => {
  const cluster = largeCluster();
  const [node = ""] = cluster.followers;
  cluster.engines.get(node)!.replica.transition += 1;
  // A follower ignores a repair that takes longer than two of its own snapshots
  for (let count = 0; count < 90; count += 1) cluster.write(cluster.leader, 1);
  cluster.run(40);
  expect([cluster.installed[0], digests(cluster).size]).toEqual([node, 1]);
  expect(cluster.disks.get(node)!.entries.length).toBeLessThan(45);
});
