/** Readiness, the dry run of a fencing and the DC agree on the outcome of a node's loss. */
import type { Cib } from "@quorate/cib";
import {
  evaluateReadiness,
  fenceRequest,
  schedulerInput,
  simulatedReplica,
} from "@quorate/policy-engine";
import { readState } from "@quorate/scheduler";
import { expect, test } from "vitest";
import { calmWorld } from "./sites/calm-run.ts";
import { Dice } from "./sites/dice.ts";
import { drawConfiguration } from "./sites/draw-configuration.ts";
import { SiteWorkload } from "./sites/site-workload.ts";
import { type Site, type SiteResource, primitivesOf } from "./sites/site.ts";

const SEEDS = Number(process.env["QUORATE_TEST_SEEDS"] ?? 40);
const SETTLE_MS = 12_000;
const SETTINGS = { deadTimeMs: 0, beatIntervalMs: 0, electionMs: 0 };
const VOTES = { voters: [], present: [], mayContinueAlone: true, twoNodeGaps: [] };

/** The nodes of each top-level resource, in its highest role. */
type Layout = Record<string, string[]>;

function quick(resource: SiteResource): SiteResource {
  if ("agent" in resource) return { ...resource, workMs: 20, checkMs: 20 };
  return { ...resource, members: resource.members.map(quick) };
}

function layoutOf(cib: Cib, nowMs: number, { resources }: Site, lost: string): Layout {
  const instances = readState(cib, nowMs).resources;
  const nodesOf = (top: SiteResource): string[] => {
    const ids = primitivesOf([top]).map(({ id }) => id);
    const own = instances.filter(({ configId }) => ids.includes(configId));
    const isPromotable = top.meta?.["promotable"] === "true";
    const highest = own.filter(({ role }) => !isPromotable || role === "Promoted");
    return [...new Set(highest.flatMap(({ runningOn }) => runningOn))].filter(
      (one) => one !== lost,
    );
  };
  return Object.fromEntries(resources.map((top) => [top.id, nodesOf(top).toSorted()]));
}

/** A settled site, in which a resource may be unmanaged beside one that has failed. */
function settledSite(seed: number) {
  const dice = new Dice(seed);
  const shape = { kind: "scripted", nodes: dice.oneOf([3, 4]) } as const;
  const { resources, constraints } = drawConfiguration(dice, shape);
  const properties = { "stonith-action": "off" };
  const site: Site = {
    ...shape,
    resources: resources.map(quick),
    constraints,
    properties,
    script: [],
  };
  const world = calmWorld(site, seed, null);
  const workload = new SiteWorkload(world, site);
  for (const node of world.nodes.values()) node.powerOn();
  const user = dice.oneOf(resources.slice(1)).id;
  const { id } = dice.oneOf(primitivesOf(resources.slice(0, -1)));
  const lines = [`maintain ${user}`, `break ${id} monitor 1 home:${user}`].slice(
    0,
    dice.oneOf([0, 1, 2, 2, 2]),
  );
  world.run(SETTLE_MS);
  for (const line of [...lines, "repair", "set-attribute n1 settled"]) {
    workload.type(line);
    world.run(world.queue.nowMs + SETTLE_MS / 2);
  }
  return { site, world, lost: dice.oneOf(world.names) };
}

/** Nobody can predict the promotion score of an instance that has yet to start. */
function hasOnlyInstance(cib: Cib, nowMs: number, { resources }: Site, node: string): boolean {
  const instances = readState(cib, nowMs).resources;
  const promotables = resources.filter(({ meta }) => meta?.["promotable"] === "true");
  return primitivesOf(promotables).some(({ id }) => {
    const hosts = instances.flatMap((one) => (one.configId === id ? one.runningOn : []));
    return hosts.length === 1 && hosts[0] === node;
  });
}

test.for(Array.from({ length: SEEDS }, (_, at) => at + 1))("seed %i", (seed, { skip }) => {
  const { site, world, lost } = settledSite(seed);
  const { replica } = world.nodes.get(world.names.find((name) => name !== lost)!)!.engine!;
  skip([...replica.nodes.values()].some(({ condition }) => condition !== "member"));
  const [cib, nowMs] = [schedulerInput(replica), world.time().wallMs];
  skip(hasOnlyInstance(cib, nowMs, site, lost));
  const before = layoutOf(cib, nowMs, site, lost);

  const input = { cib, nowMs, settings: SETTINGS, votes: VOTES, skipsDomains: true };
  const { moves } = evaluateReadiness(input).nodes.find(({ node }) => node === lost)!;
  const dryRun = simulatedReplica(cib, nowMs);
  dryRun.apply((about) => fenceRequest({ by: "root", action: "off" }, { ...about, node: lost }));
  dryRun.settle();
  world.nodes.get(lost)!.powerOff();
  world.run(world.queue.nowMs + SETTLE_MS);

  const real = layoutOf(replica.cib, nowMs, site, lost);
  expect(replica.nodes.get(lost)!.condition).toBe("fenced");
  expect(layoutOf(dryRun.replica.cib, nowMs, site, lost)).toEqual(real);
  const arrivals = site.resources.map(({ id }) => [
    id,
    real[id]!.filter((node) => !before[id]!.includes(node)),
  ]);
  const predicted = site.resources.map(({ id, meta }) => {
    const move = moves.find(
      (one) => one.resource === id && one.isPromotion === (meta?.["promotable"] === "true"),
    );
    return [id, move?.to.toSorted() ?? []];
  });
  expect(predicted).toEqual(arrivals);
});
