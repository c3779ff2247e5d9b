/** With a fence device that provides unfencing, nothing starts on a node before it is unfenced. */
import { expect, test } from "vitest";
import { runScenario } from "./scenario.ts";
import { PROFILES } from "./faults/profile.ts";
import { World } from "./world.ts";
import { withUnfencing } from "./world/cluster-cib.ts";

const lettings = ({ notes }: World): readonly string[] =>
  notes.flatMap((note) => /fencing\.unfenced: (\w+)/.exec(note)?.[1] ?? []).toSorted();

test("unfences each node once per boot, and starts all resources", () => {
  const world = new World({ seed: 3, nodes: 3, groups: 3, mutation: null, edit: withUnfencing });
  for (const node of world.nodes.values()) node.powerOn();
  world.run(15_000);
  const running = (): number =>
    [...world.nodes.values()].flatMap(({ active }) => [...active]).filter((id) => id !== "pdu")
      .length;
  expect([running(), lettings(world)]).toEqual([6, ["n1", "n2", "n3"]]);

  world.nodes.get("n2")!.powerOff();
  world.run(25_000);
  expect([running(), lettings(world)]).toEqual([6, ["n1", "n2", "n3"]]);
  world.nodes.get("n2")!.powerOn();
  world.run(45_000);
  expect([running(), lettings(world)]).toEqual([6, ["n1", "n2", "n2", "n3"]]);
});

/** CI runs only the profiles in which nodes boot, join or are fenced most often. */
const MAIN_PROFILES = new Set(["power", "fence", "churn", "late", "members", "watchdog"]);
const RUNS = PROFILES.map((profile, index) => ({ seed: 2_000 + index, profile })).filter(
  ({ profile }) => process.env["QUORATE_TEST_ALL_SEEDS"] === "1" || MAIN_PROFILES.has(profile),
);

test.each(RUNS)(
  "seed $seed, $profile: nothing starts before unfencing, and the cluster converges",
  ({ seed, profile }) => {
    expect(runScenario({ seed, profile, unfencing: true }).violation).toBeNull();
  },
);
