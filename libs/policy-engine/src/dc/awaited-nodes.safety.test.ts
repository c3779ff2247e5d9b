/** A cold start must not wait for a node forever, because no resource starts during that wait. */
import { parseCib } from "@quorate/cib";
import type { PeerReport } from "@quorate/membership";
import { expect, test } from "vitest";
import { createReplica } from "@quorate/replica";
import { proposeView } from "./view/view-policy.ts";

const RULES = { commandDeadTimeMs: 5_000, admitProgressMs: 2_000, initialDeadTimeMs: 60_000 };
const LATE =
  "it sent heartbeats, but was not ready for commands within 65000 ms of the start (initial-dead-time plus command-dead-time)";

function verdict(change: Partial<PeerReport>, nowMs: number): string {
  const parsed = parseCib(
    `<cib admin_epoch="0" epoch="0" num_updates="0"><configuration><crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>`,
  );
  if (!parsed.ok) throw new Error("the test CIB is invalid");
  const peer: PeerReport = {
    node: "b",
    state: "alive",
    bootId: "b1",
    session: "s",
    suspectedBy: [],
    majoritySuspects: false,
    mutual: true,
    progress: { policyEngineAgeMs: 1, executorAgeMs: 1 },
    links: [],
    ...change,
  };
  const report = {
    node: "a",
    bootId: "a1",
    session: "s",
    sequence: 1,
    connectedQuorum: true,
    peers: [peer],
  };
  const { gone, awaited, members } = proposeView({
    replica: createReplica(["a", "b"], parsed.value.cib),
    report,
    nowMs,
    startedAtMs: 0,
    ownView: false,
    uncommandable: new Map(),
    rules: RULES,
  });
  return gone[0] !== undefined
    ? `${gone[0].how}: ${gone[0].reason}`
    : awaited.length > 0
      ? "awaited"
      : `${members.length} members`;
}

test.each<{ name: string; peer: Partial<PeerReport> }>([
  {
    name: "whose executor never starts",
    peer: { progress: { policyEngineAgeMs: 1, executorAgeMs: null } },
  },
  { name: "that is reachable in one direction only", peer: { mutual: false } },
  {
    name: "that was briefly reachable and died before it was admitted",
    peer: { state: "suspected", mutual: false, majoritySuspects: true, suspectedBy: ["a", "c"] },
  },
  { name: "that is shutting down", peer: { state: "leaving" } },
])(
  "a node that was never admitted, $name, is awaited until the deadline and then lost",
  ({ peer }) => {
    expect([verdict(peer, 64_999), verdict(peer, 65_000)]).toEqual(["awaited", `lost: ${LATE}`]);
  },
);

test("a node that is ready is admitted at any time", () =>
  expect([verdict({}, 1), verdict({}, 1_000_000)]).toEqual(["2 members", "2 members"]));
