import { emptyCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { applyCommand } from "./apply.ts";
import { createReplica } from "../state/replica.ts";

/** The event of a view with n1, which votes, and n2, which has just been added. */
function viewEvent(featureLevel: number) {
  const replica = createReplica(["n1", "n2"], emptyCib());
  replica.featureLevel = featureLevel;
  const roster = { n1: { storeId: "s1", votes: true }, n2: { storeId: "s2", votes: false } };
  replica.roster = { changedAt: 1, members: roster };
  const members = ["n1", "n2"].map((node) => ({ node, bootId: node }));
  const { events } = applyCommand(replica, 1, {
    kind: "view",
    atMs: 1,
    dc: "n1",
    members,
    gone: [],
  });
  return events.find(({ type }) => type === "quorum.view");
}

test("a member that does not vote yet is not counted as a vote", () => {
  expect(viewEvent(5)).toMatchObject({
    message: "View 1: n1 n2 (1 of 1 votes; not voting yet: n2)",
    data: { members: "n1 n2", votes: "1", expected: "1" },
  });
});

test("below feature level 5 the event matches that of older versions", () => {
  expect(viewEvent(4)?.message).toBe("View 1: n1 n2 (2 of 1 votes)");
});
