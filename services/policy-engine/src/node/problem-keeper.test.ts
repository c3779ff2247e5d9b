/** Three nodes with one log: what is wrong with one of them, all know, and the DC tells it once. */
import { parseCib } from "@quorate/cib";
import { type Command, applyCommand, createReplica } from "@quorate/policy-engine";
import type { Finding } from "@quorate/core";
import { silentLogger } from "@quorate/runtime";
import { expect, test } from "vitest";
import { createAttributeDesk } from "../calls/attribute-desk.ts";
import { createProblemKeeper } from "./problem-keeper.ts";

const NAMES = ["a", "b", "c"];
const FULL: Finding = {
  kind: "disk",
  severity: "critical",
  node: "b",
  resource: null,
  text: "b: THE DISK IS FULL",
};
const STOPPED: Finding = {
  kind: "resource-stopped",
  severity: "critical",
  node: null,
  resource: "web",
  text: "web is stopped though it should run",
};

function cluster() {
  const parsed = parseCib(`<cib admin_epoch="0" epoch="0" num_updates="0"><configuration>
    <crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>`);
  if (!parsed.ok) throw new Error("the document is valid");
  const replica = createReplica(NAMES, parsed.value.cib);
  const events: string[] = [];
  let nowMs = 0;
  const clock = { nowMs: () => nowMs, wallMs: () => 1_000_000 + nowMs };
  const apply = (command: Command): void => {
    const outcome = applyCommand(replica, replica.applied + 1, command);
    const told = outcome.events.filter(({ type }) => type.startsWith("cluster."));
    events.push(...told.map(({ type, message }) => `${type}: ${message}`));
  };
  const lead = (dc: string): void => {
    const members = NAMES.map((node) => ({ node, bootId: `${node}1` }));
    apply({ kind: "view", atMs: nowMs, dc, members, gone: [] });
  };
  lead("a");
  let requests = 0;
  const found = new Map<string, readonly Finding[]>();
  const keepers = new Map(
    NAMES.map((node) => {
      const parts = {
        engine: {
          replica,
          connectedQuorum: true,
          get raftStatus() {
            const { dc } = replica.view;
            return { role: dc === node ? "leader" : "follower", leader: dc } as never;
          },
        },
        node,
        clock,
        log: silentLogger,
        requests: {
          async submit(make: (requestId: string) => Command) {
            requests += 1;
            apply(make(`r${requests}`));
            return { index: replica.applied, error: null, events: [] };
          },
        },
      };
      const own = (): readonly Finding[] => found.get(node) ?? [];
      return [node, createProblemKeeper({ ...parts, own, desk: createAttributeDesk(parts) })];
    }),
  );
  return {
    events,
    lead,
    find: (node: string, findings: readonly Finding[]): void => void found.set(node, findings),
    decide: (node: string, findings: readonly Finding[]): void =>
      keepers.get(node)!.onDecision(findings),
    /** What each node knows afterwards. */
    pass: async (seconds: number) => {
      for (let second = 0; second < seconds; second += 1) {
        nowMs += 1_000;
        for (const keeper of keepers.values()) await keeper.tick();
      }
      return [...keepers.values()].map((keeper) => keeper.problems().map(({ text }) => text));
    },
  };
}

test("a full disk of one node: all know it, one event when it begins and one when it ends", async () => {
  const { events, find, decide, pass } = cluster();
  decide("a", []);
  expect(await pass(5)).toEqual([[], [], []]);
  find("b", [FULL]);
  expect(await pass(8)).toEqual([[FULL.text], [FULL.text], [FULL.text]]);
  expect(events).toEqual([`cluster.problem: ${FULL.text}`]);
  find("b", []);
  expect(await pass(30)).toEqual([[], [], []]);
  expect(events.slice(1)).toEqual([expect.stringMatching(/^cluster.problem-ended: Over after /)]);
});

test("a new DC goes on: nothing is told twice, and the end is told", async () => {
  const { events, lead, find, decide, pass } = cluster();
  find("b", [FULL]);
  decide("a", [STOPPED]);
  await pass(8);
  expect(events).toHaveLength(2);
  lead("c");
  decide("c", [STOPPED]);
  expect(await pass(60)).toEqual(NAMES.map(() => [FULL.text, STOPPED.text]));
  expect(events).toHaveLength(2);
  decide("c", []);
  expect(await pass(30)).toEqual(NAMES.map(() => [FULL.text]));
  expect(events.slice(2)).toEqual([expect.stringContaining("Over after 77 s: web is stopped")]);
});
