import { expect, test, vi } from "vitest";
import { World } from "./world.ts";

const AUTHORITY = { term: 1, view: 1 };

// Its successor has an inbox of its own, and counts its requests anew: an answer that reached it would be taken for that of another request.
test.each([
  {
    name: "an answer reaches the process that asked",
    restarts: false,
    want: ["executorReply", "fenceReply"],
  },
  { name: "an answer does not reach a process that was started since", restarts: true, want: [] },
])("$name", ({ restarts, want }) => {
  const world = new World({ seed: 1, nodes: 3, groups: 1, mutation: null });
  for (const node of world.nodes.values()) node.powerOn();
  const asker = world.nodes.get("n1")!;
  const heard = vi.spyOn(asker, "onInput");
  world.sendExecutorRequest("n1", {
    node: "n2",
    token: 1,
    timeoutMs: 1_000,
    request: { kind: "claim", authority: AUTHORITY, dc: "n1" },
  });
  world.sendFenceRequest("n1", "n2", {
    authority: AUTHORITY,
    fenceId: "f",
    action: "off",
    target: "n3",
    targetBootId: null,
    devices: [],
    timeoutMs: 5_000,
  });
  if (restarts) {
    asker.crash();
    asker.start();
  }
  world.run(200); // nobody leads so early, and nothing else is said
  expect(heard.mock.calls.map(([{ kind }]) => kind).toSorted()).toEqual(want);
});
