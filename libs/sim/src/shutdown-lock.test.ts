/** Tests that `shutdown-lock` keeps the resources of a cleanly stopped node for its return. */
import { addPropertyOperation, serializeCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { Stage } from "./directed/stage.ts";

/** Returns a cluster whose node n1, which ran the group, has just left. */
function afterLeaving(limit: string) {
  const stage = new Stage({});
  const n1 = stage.node("n1");
  const properties = { "shutdown-lock": "true", "shutdown-lock-limit": limit };
  for (const [name, value] of Object.entries(properties)) {
    const operation = addPropertyOperation(stage.dc.engine!.replica.cib.root, { name, value });
    stage.send(stage.dc, (about) => ({ kind: "cib", by: "root", operation, ...about }));
  }
  stage.run(1_000);
  stage.setAttribute(n1, "shutdown", String(Math.floor(n1.time().wallMs / 1_000)));
  const replica = () => stage.node("n2").engine!.replica;
  stage.await("n1 has not left", 10_000, () => replica().nodes.get("n1")?.condition === "left");
  const placeOf = (resource: string): string | null =>
    stage.nodes.find(({ active }) => active.has(resource))?.name ?? null;
  const isLocked = (): boolean => serializeCib(replica().cib).includes(" shutdown-lock=");
  stage.forbid("the group runs", 3_000, () => placeOf("g0-ip") !== null);
  return { stage, n1, placeOf, isLocked };
}

test("the resources wait for the node's reboot, and then fail over as usual", () => {
  const { stage, n1, placeOf, isLocked } = afterLeaving("0");
  n1.powerOff();
  stage.forbid("the group runs", 5_000, () => placeOf("g0-ip") !== null);
  n1.powerOn();
  stage.await("the group does not run", 20_000, () => placeOf("g0-fs") !== null);
  stage.run(1_000);
  expect([placeOf("g0-fs"), isLocked()]).toEqual(["n1", false]);
  n1.powerOff();
  stage.await("the group has not failed over", 20_000, () => placeOf("g0-fs") !== null);
});

test("the resources start elsewhere after shutdown-lock-limit", () => {
  const { stage, placeOf, isLocked } = afterLeaving("10s");
  stage.await("the group does not run", 15_000, () => placeOf("g0-fs") !== null);
  stage.run(1_000);
  expect(isLocked()).toBe(false);
});

test("a cleanup on the stopped node ends the lock", () => {
  const { stage, placeOf } = afterLeaving("0");
  const cleanup = { kind: "cleanup", resource: "g0", node: "n1", by: "root" } as const;
  stage.send(stage.dc, (about) => ({ ...cleanup, ...about }));
  stage.await("the group does not run", 5_000, () => placeOf("g0-fs") !== null);
});
