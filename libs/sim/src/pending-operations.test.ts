/** Tests what every node knows about operations in progress, and about a resource being probed. */
import { serializeCib } from "@quorate/cib";
import { dueProbes, pendingOperations } from "@quorate/policy-engine";
import { readState } from "@quorate/scheduler";
import { expect, test } from "vitest";
import { Stage } from "./directed/stage.ts";
import type { SimNode } from "./sim-node.ts";

test("every node knows of a slow start, and forgets it afterwards", () => {
  const stage = new Stage({});
  const isListed = (): boolean => serializeCib(stage.dc.engine!.replica.cib).includes("-pending-");
  expect(isListed()).toBe(false);
  for (const node of stage.nodes) node.agents.slow = 1_000;
  stage.setAttribute(stage.node("n1"), "standby", "on");
  const knowsStart = ({ engine }: SimNode): boolean =>
    pendingOperations(engine!.replica).some(({ task, node }) => task === "start" && node !== "n1");
  stage.await("no start is pending", 20_000, () => stage.nodes.every(knowsStart));
  stage.await("the group does not run", 20_000, () =>
    stage.nodes.some(({ active }) => active.has("g0-fs")),
  );
  stage.run(200);
  expect(stage.nodes.some(knowsStart)).toBe(false);
  stage.await("the list is not removed", 10_000, () => !isListed());
});

test("a group is shown as running while a cleanup probes it again", () => {
  const stage = new Stage({});
  const follower = stage.followers[0]!;
  const probes = new Set<string>();
  const isShownStopped = (): boolean => {
    const { replica, outlook: shown } = follower.engine!;
    const { wallMs } = follower.time();
    for (const { resource } of dueProbes(shown.cib, replica)) probes.add(resource);
    const members = readState(shown.cib, wallMs).resources.filter(({ parent }) => parent === "g0");
    return members.some(({ role }) => role !== "Started");
  };
  const cleanup = { kind: "cleanup", resource: "g0", node: null, by: "root" } as const;
  stage.send(stage.dc, (about) => ({ ...cleanup, ...about }));
  stage.forbid("the group is shown as stopped", 1_000, isShownStopped);
  expect([...probes].toSorted()).toEqual(["g0-fs", "g0-ip"]);
  probes.clear();
  isShownStopped();
  expect(probes.size).toBe(0);
});
