import { expect, test } from "vitest";
import { CRASH_MUTATIONS } from "./crash-mutations.ts";
import { failOverAfterCrash, settledStage } from "./crash-scenarios.ts";
import { tryDirectedMutation } from "./directed-mutation.ts";

test.each(CRASH_MUTATIONS)("$name: $fault", (mutation) => {
  expect(tryDirectedMutation(mutation)).toMatchObject({ isFound: true });
});

const CASES = [3, 2].flatMap((nodes) =>
  [false, true].flatMap((idleMode) => [true, false].map((isDc) => ({ nodes, idleMode, isDc }))),
);

test.each(CASES)(
  "a panic costs under 1.5 s, and is quoted: $nodes nodes, idle mode $idleMode, DC $isDc",
  ({ nodes, idleMode, isDc }) => {
    const stage = settledStage({ nodes, twoNodes: nodes === 2, idleMode });
    const victim = isDc ? stage.dc : stage.followers[0]!;
    expect(failOverAfterCrash(stage, victim)).toBeLessThan(1_500);
    const { outbox } = stage.nodes.find((node) => node !== victim)!.engine!.replica;
    const lost = outbox.find(({ type }) => type === "node.lost");
    expect(lost?.message).toContain('its kernel reported "Kernel panic - not syncing: Attempted');
    expect(lost?.data["kernelLog"]).toMatch(/^Kernel panic - not syncing/);
  },
);
