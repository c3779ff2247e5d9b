import { emptyCib } from "@quorate/cib";
import { FEATURE_LEVEL, DEFAULT_PORTS, networkText } from "@quorate/core";
import { createReplica } from "@quorate/replica";
import { expect, test } from "vitest";
import { fakeTaskContext } from "../testbed/fake-task-context.ts";
import { NetworkSync } from "./sync-cluster-address-file.ts";

const networkOf = (...names: string[]) => ({
  nodes: names.map((name, at) => ({ name, address: `10.0.0.${at + 1}`, witness: false })),
  links: [],
  ports: DEFAULT_PORTS,
});
const NETWORK = networkOf("n1", "n2");

function bench(node: string) {
  const replica = createReplica(["n1", "n2"], emptyCib());
  replica.featureLevel = FEATURE_LEVEL;
  replica.view = { ...replica.view, dc: "n1" };
  const clock = { nowMs: 0 };
  const file = { texts: [] as string[], failure: null as unknown };
  const sync = new NetworkSync(fakeTaskContext({ node, replica, clock }), {
    readInitial: (onRead) => onRead(null, NETWORK),
    write(network, written) {
      if (file.failure === null) file.texts.push(networkText(network));
      written(file.failure);
    },
  });
  const run = (seconds: number): void => {
    for (const endMs = clock.nowMs + 1_000 * seconds; clock.nowMs < endMs; clock.nowMs += 250)
      sync.tick();
  };
  const store = (version: number, network: typeof NETWORK): void =>
    void replica.documents.set("network", { version, text: networkText(network) });
  return { replica, file, run, store };
}

test("the leader creates the document once the cluster has a CIB, and writes the file once", () => {
  const { replica, file, run } = bench("n1");
  run(1);
  expect([replica.documents.size, file.texts]).toEqual([0, []]);
  replica.lastChange = { ...replica.lastChange, atMs: 1 };
  run(10);
  expect(file.texts).toEqual([networkText(NETWORK)]);
});

test("a follower does not create the document", () => {
  const { replica, run } = bench("n2");
  replica.lastChange = { ...replica.lastChange, atMs: 1 };
  run(10);
  expect(replica.documents.size).toBe(0);
});

test("retries a failed write, and ignores a network that lacks this node", () => {
  const { file, run, store } = bench("n2");
  store(7, NETWORK);
  file.failure = new Error("the disk is full");
  run(1);
  file.failure = null;
  run(6);
  store(8, networkOf("n1"));
  run(6);
  expect(file.texts).toEqual([networkText(NETWORK)]);
});
