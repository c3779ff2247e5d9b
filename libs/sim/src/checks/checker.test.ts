import { expect, test } from "vitest";
import type { SimNode } from "../sim-node.ts";
import { World } from "../world.ts";

/** Returns a converged cluster, and the node that runs the group. */
function settled(seed: number): { world: World; node: SimNode } {
  const world = new World({ seed, nodes: 3, groups: 1, mutation: null });
  for (const each of world.nodes.values()) each.powerOn();
  world.run(20_000);
  const node = [...world.nodes.values()].find(({ active }) => active.has("g0-ip"));
  expect(node, "the group runs").toBeDefined();
  return { world, node: node! };
}

// The executor is killed while it stores a new DC's claim (the DC's term and view). Half of the
// time, the claim reaches the disk but the DC gets no answer.
test.each([1, 2, 3, 4, 5, 6])(
  "a claim that reached the disk counts, even if it was never answered: seed %i",
  (seed) => {
    const { world, node } = settled(seed);
    const { term } = node.engine!.raftStatus;
    const answers: unknown[] = [];
    node.onExecutorRequest({ kind: "claim", authority: { term, view: 9_999 }, dc: "n1" }, (reply) =>
      answers.push(reply),
    );
    node.crash();
    world.queue.after(100, () => node.start());
    world.run(25_000); // long enough for the node's monitors to resume
    expect(answers).toEqual([]);
    expect(node.active).toContain("g0-ip");
  },
);

test("reports a claim that is answered before it is stored, or that goes backwards", () => {
  const { checker } = new World({ seed: 1, nodes: 3, groups: 1, mutation: null });
  checker.claimed("n1", { term: 3, view: 78 });
  checker.claimAnswered("n1", { term: 3, view: 78 });
  expect(() => checker.claimAnswered("n1", { term: 3, view: 101 })).toThrow(
    "invariant 4: n1 answers a claim for term 3 view 101, on its disk is term 3 view 78",
  );
  expect(() => checker.claimed("n1", { term: 2, view: 101 })).toThrow(
    "invariant 4: n1 went back to term 2 view 101, claimed is term 3 view 78",
  );
});
