import type { MembershipReport, PeerReport } from "@quorate/membership";
import { expect, test } from "vitest";
import { RecentContacts } from "./fence-confirmation-guard.ts";

function report(peer: Partial<PeerReport>, connectedQuorum = true): MembershipReport {
  const c: PeerReport = {
    node: "c",
    state: "suspected",
    bootId: "c1",
    session: "C1",
    suspectedBy: [],
    majoritySuspects: false,
    mutual: false,
    progress: null,
    links: [],
    ...peer,
  };
  return { node: "a", bootId: "a1", session: "A1", sequence: 1, connectedQuorum, peers: [c] };
}

const heardOnlyByB = { heardBy: ["b"] };

test.each<{ name: string; report: MembershipReport | null; leads: boolean; want: RegExp | null }>([
  { name: "no node reaches it", report: report({ heardBy: [] }), leads: true, want: null },
  {
    name: "never seen by this node",
    report: report({ state: "pending" }),
    leads: true,
    want: null,
  },
  {
    name: "reachable from this node",
    report: report({ state: "alive" }),
    leads: true,
    want: /^c is still reachable from a,/,
  },
  {
    name: "it is shutting down",
    report: report({ state: "leaving" }),
    leads: true,
    want: /from a,/,
  },
  {
    name: "reachable from a peer",
    report: report(heardOnlyByB),
    leads: true,
    want: /^c is still reachable from b,/,
  },
  {
    name: "reachable from a peer, checked on a follower",
    report: report(heardOnlyByB),
    leads: false,
    want: /from b,/,
  },
  {
    name: "the DC has no quorum",
    report: report({}, false),
    leads: true,
    want: /^the DC has no quorum/,
  },
  {
    name: "the DC has no membership report yet",
    report: null,
    leads: true,
    want: /^the DC has no quorum/,
  },
  { name: "a follower leaves it to the DC", report: null, leads: false, want: null },
])("objection to confirming that c is off: $name", ({ report: known, leads, want }) => {
  const claim = { target: "c", askedOn: "a" };
  const why = new RecentContacts().objection(claim, { report: known, leads }, 10_000);
  if (want === null) expect(why).toBeNull();
  else expect(why).toMatch(want);
});
