import { emptyCib } from "@quorate/cib";
import { createReplica, newNodeRecord } from "@quorate/replica";
import { expect, test } from "vitest";
import { RejoiningVoters } from "./rejoining-voters.ts";

test.each([
  { name: "a needed voter", want: true },
  { name: "a voter that the quorum does not need", third: "alive", want: false, briefly: true },
  { name: "the lost boot itself", bootId: "old", want: false },
  { name: "a node that must stay off", order: { action: "off" }, want: false },
])(
  "$name is awaited: $want, and never for ever",
  ({ third = "dead", bootId = "new", order, want, briefly = want }) => {
    const replica = createReplica(["n1", "n2", "n3"], emptyCib());
    replica.nodes.set("n2", { ...newNodeRecord(), condition: "lost", bootId: "old", order });
    const peers = [
      { node: "n2", state: "alive", bootId },
      { node: "n3", state: third, bootId: "b3" },
    ];
    const voters = new RejoiningVoters(replica, 30_000);
    const answers = [0, 1_000, 29_999, 30_000].map((nowMs) =>
      voters.isAwaited("n2", { peers }, nowMs),
    );
    expect(answers).toEqual([briefly, want, want, false]);
  },
);
