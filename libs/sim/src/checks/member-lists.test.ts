import type { Command, MemberList, Replica } from "@quorate/replica";
import { expect, test } from "vitest";
import { MemberLists } from "./member-lists.ts";

/** Parses a member list such as `a b (c)`, in which c has no vote. */
function list(text: string): MemberList {
  const member = (word: string): [string, MemberList[string]] => {
    const name = word.replace(/[()]/g, "");
    return [name, { storeId: `store-${name}`, votes: name === word }];
  };
  return Object.fromEntries(text.split(" ").map(member));
}

function change(
  lists: MemberLists,
  index: number,
  what: Partial<Extract<Command, { kind: "members" }>>,
): void {
  const command = {
    kind: "members",
    atMs: 0,
    requestId: `r${index}`,
    change: "add",
    node: "d",
    by: "",
  } as const;
  const replica = {
    view: { members: [{ node: "b", bootId: "" }] },
    requests: new Map([["known", null]]),
  };
  lists.committed(index, { ...command, ...what }, replica as unknown as Replica);
}

test("a list counts from its entry on, and the previous list for a grace period", () => {
  let nowMs = 0;
  const lists = new MemberLists(list("a b c"), () => nowMs);
  nowMs = 100_000;
  change(lists, 7, { members: list("a b c d e") });
  expect([lists.voters.join(" "), lists.madeAt(0), lists.madeAt(6)]).toEqual([
    "a b c d e",
    list("a b c"),
    undefined,
  ]);
  expect([lists.isMajority(["a", "b"], 101_000), lists.isMajority(["a", "b"], 110_000)]).toEqual([
    true,
    false,
  ]);
});

test.each([
  { name: "was refused", what: { refused: "no" } },
  { name: "repeats a request", what: { requestId: "known", members: list("a") } },
  {
    name: "removes a node that has just joined",
    what: { change: "remove", node: "b", members: list("a c") },
  },
] as const)("an entry that $name changes nothing", ({ what }) => {
  const lists = new MemberLists(list("a b (c)"), () => 0);
  change(lists, 7, what);
  expect(lists.voters).toEqual(["a", "b"]);
});
