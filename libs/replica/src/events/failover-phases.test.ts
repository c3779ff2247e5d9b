/** The phase durations in `group.failover-completed`, from the last heartbeat to the last start. */
import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { applyCommand } from "../apply/apply.ts";
import type { Command } from "../state/command.ts";
import { createReplica } from "../state/replica.ts";

const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/><resources>
  <primitive id="web" class="ocf" provider="x" type="y"/></resources><constraints/></configuration><status/></cib>`;

const AGENT = { class: "ocf", provider: "x", type: "y" };

const started = (atMs: number): object => ({
  operation: {
    transitionKey: "1:1:0:dc",
    resource: "web",
    task: "start",
    intervalMs: 0,
    agent: AGENT,
    targetRc: 0,
    meta: {},
    parameters: {},
  },
  callId: 1,
  status: "done",
  rc: 0,
  exitReason: "",
  startedAtMs: atMs,
  rcChangedAtMs: atMs,
  execMs: 5,
  queueMs: 0,
});

test.each([{ silentMs: 648 }, {}])("a node that was silent: %o", (silence) => {
  const parsed = parseCib(CIB);
  if (!parsed.ok) throw new Error("the CIB has errors");
  const replica = createReplica(["a", "b"], parsed.value.cib);
  const members = ["a", "b"].map((node) => ({ node, bootId: `${node}1` }));
  const joins = { kind: "joined", session: "s", history: [] };
  const runs = { kind: "results", session: "s", reportSequence: 1 };
  const fence = {
    fenceId: "f",
    target: "b",
    bootId: "b1",
    action: "off",
    gateway: "a",
    devices: [],
  };
  const entries: readonly object[] = [
    { kind: "view", atMs: 1_000, dc: "a", members, gone: [] },
    { ...joins, atMs: 1_001, node: "a", bootId: "a1" },
    { ...joins, atMs: 1_002, node: "b", bootId: "b1" },
    { ...runs, atMs: 1_100, node: "b", results: [started(1_100)] },
    {
      kind: "view",
      atMs: 9_000,
      dc: "a",
      members: members.slice(0, 1),
      gone: [{ node: "b", reason: "silent", how: "lost", ...silence }],
    },
    { kind: "fenceStarted", atMs: 9_010, ...fence, reason: "b is lost" },
    {
      kind: "fenceEnded",
      atMs: 9_110,
      fenceId: "f",
      outcome: "succeeded",
      device: "pdu",
      detail: "",
    },
    { ...runs, atMs: 9_400, node: "a", results: [started(9_400)] },
  ];
  const events = entries.flatMap(
    (entry, at) => applyCommand(replica, at + 1, entry as Command).events,
  );
  expect(events.at(-1)).toMatchObject({
    type: "group.failover-completed",
    data: {
      elapsedMs: "400",
      silentMs: "silentMs" in silence ? "648" : "",
      fencingMs: "110",
      startMs: "290",
      cause: "b is lost",
    },
  });
});
