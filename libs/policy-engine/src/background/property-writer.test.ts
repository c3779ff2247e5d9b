import { clusterOption, emptyCib, serializeCib, setPropertyOperation } from "@quorate/cib";
import { OWN_PROPERTIES_LEVEL } from "@quorate/core";
import { createReplica } from "@quorate/replica";
import { expect, test } from "vitest";
import { fakeTaskContext } from "../testbed/fake-task-context.ts";
import { PropertyWriter } from "./property-writer.ts";

/** The nodes run on different platforms. `a` is the DC. */
function bench() {
  const replica = createReplica(["a", "b"], emptyCib());
  replica.featureLevel = OWN_PROPERTIES_LEVEL;
  replica.lastChange = { atMs: 1, by: "test" };
  replica.view = { ...replica.view, dc: "a" };
  const clock = { nowMs: 0 };
  const network = { submitted: 0, beforeCommit: (): void => {} };
  const set = (name: string, value: string): void => {
    const operation = setPropertyOperation(replica.cib.root, { name, value });
    fakeTaskContext({ node: "b", replica, clock }).submit(
      { kind: "cib", atMs: 1, by: "user", operation },
      (error) => expect(error).toBeNull(),
    );
  };
  const writers = Object.entries({ a: "10s", b: "3s" }).map(([node, tolerance]) => {
    const context = fakeTaskContext({ node, replica, clock });
    const submit: typeof context.submit = (...call) => {
      network.submitted += 1;
      network.beforeCommit();
      context.submit(...call);
    };
    const own = { "cluster-name": "grove", "pause-tolerance": tolerance };
    return new PropertyWriter({ ...context, submit }, () => own);
  });
  const pass = (): readonly (string | null)[] => {
    for (const endMs = clock.nowMs + 10_000; clock.nowMs < endMs; clock.nowMs += 1_000)
      for (const writer of writers.toReversed()) writer.tick();
    return ["cluster-name", "pause-tolerance"].map((name) => clusterOption(replica.cib, name));
  };
  return { replica, network, set, pass };
}

test("the DC writes its values once, and the next DC leaves them", () => {
  const { replica, network, pass } = bench();
  expect(pass()).toEqual(["grove", "10s"]);
  replica.view = { ...replica.view, dc: "b" };
  expect([pass(), network.submitted]).toEqual([["grove", "10s"], 1]);
});

test("nothing is written until the upgrade is finished", () => {
  const { replica, pass } = bench();
  replica.featureLevel = OWN_PROPERTIES_LEVEL - 1;
  expect(pass()).toEqual([null, null]);
  replica.featureLevel = OWN_PROPERTIES_LEVEL;
  expect(pass()).toEqual(["grove", "10s"]);
});

test("a tolerance of 0 and the name of an imported cluster stay", () => {
  const { network, set, pass } = bench();
  set("pause-tolerance", "0");
  set("cluster-name", "legacy");
  expect([pass(), network.submitted]).toEqual([["legacy", "0"], 0]);
});

test("a value that a user commits first is not overwritten", () => {
  const { replica, network, set, pass } = bench();
  network.beforeCommit = () => {
    if (network.submitted === 1) set("pause-tolerance", "45s");
  };
  expect(pass()).toEqual(["grove", "45s"]);
  expect(serializeCib(replica.cib).match(/name="pause-tolerance"/g)).toHaveLength(1);
});
