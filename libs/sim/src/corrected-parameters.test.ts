/** Tests that a resource whose start has failed for good starts once its parameter is corrected. */
import { serializeCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { Stage } from "./directed/stage.ts";

const RESOURCE = "g0-fs";

/** Returns a cluster in which the start fails with `rc` unless the parameter `size` is valid. */
function clusterFailingWith(rc: number) {
  const stage = new Stage({});
  const failures: string[] = [];
  stage.world.agentFault = ({ task, parameters }) => {
    if (task !== "start" || parameters["size"] !== "bad") return null;
    failures.push(task);
    return rc;
  };
  const set = (kind: string, name: string, value: string): void => {
    const pair = `<nvpair id="${name}" name="${name}" value="${value}"/>`;
    const xml = `<primitive id="${RESOURCE}"><${kind} id="${name}-set">${pair}</${kind}></primitive>`;
    const operation = { kind: "modify", section: "resources", xml, allowCreate: true } as const;
    stage.send(stage.dc, (about) => ({ kind: "cib", by: "root", operation, ...about }));
  };
  set("meta_attributes", "failure-timeout", "0");
  const setSize = (value: string): void => set("instance_attributes", "size", value);
  const runs = (): boolean => stage.nodes.some(({ active }) => active.has(RESOURCE));
  const hasFailure = (): boolean =>
    serializeCib(stage.dc.engine!.replica.cib).includes(`${RESOURCE}_last_failure_0`);
  return { stage, failures, setSize, runs, hasFailure };
}

test.each([2, 5, 6])("after exit code %i, a correction starts the resource", (rc) => {
  const { stage, setSize, runs, hasFailure } = clusterFailingWith(rc);
  setSize("bad");
  stage.run(5_000);
  expect([runs(), hasFailure()]).toEqual([false, true]);

  setSize("large");
  stage.await("the resource has not started", 5_000, runs);
  stage.run(1_000);
  expect(hasFailure()).toBe(false);
});

test("a correction counts even if it arrives before the failure", () => {
  const { stage, failures, setSize, runs } = clusterFailingWith(6);
  setSize("bad");
  stage.await("no start has failed", 5_000, () => failures.length > 0);
  setSize("large");
  stage.await("the resource has not started", 5_000, runs);
});

test("a cleared failure does not return when the executors are claimed again", () => {
  const { stage, setSize, runs, hasFailure } = clusterFailingWith(6);
  setSize("bad");
  stage.run(5_000);
  // The resource starts on another node, so the failed start remains in the first executor
  stage.setAttribute(stage.node("n1"), "standby", "on");
  setSize("large");
  stage.await("the resource has not started", 5_000, runs);

  const { id } = stage.dc.engine!.replica.view;
  const other = stage.nodes.find((node) => node.name !== "n1" && !node.active.has(RESOURCE))!;
  other.powerOff();
  stage.forbid("the resource was stopped, or its failure is back", 15_000, () => {
    return !runs() || (stage.dc !== undefined && hasFailure());
  });
  expect(stage.dc.engine!.replica.view.id).toBeGreaterThan(id);
});
