/** A node that was asked to leave is shown as "stopped" only if it left cleanly. */
import { parseCib } from "@quorate/cib";
import type { MembershipReport, PeerReport } from "@quorate/membership";
import { readState } from "@quorate/scheduler";
import { expect, test } from "vitest";
import { type Command, type LostNode, applyCommand, createReplica } from "@quorate/replica";
import { outlookOf } from "../explain/local-status-view.ts";

const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>`;
const boot = (node: string) => ({ node, bootId: `${node}1` });

test.each([
  { name: "left in good order", how: "left", isSilent: true, want: "stopped" },
  { name: "was lost on its way out", how: "lost", isSilent: true, want: "unclean" },
  { name: "is silent, and not yet declared lost", how: null, isSilent: true, want: "unclean" },
  { name: "is still leaving", how: null, isSilent: false, want: "online" },
] as const)("a node that $name is $want", ({ how, isSilent, want }) => {
  const parsed = parseCib(CIB);
  if (!parsed.ok) throw new Error("the test CIB is invalid");
  const replica = createReplica(["a", "b"], parsed.value.cib);
  const gone: LostNode[] = how === null ? [] : [{ node: "b", reason: "", how }];
  const members = how === null ? ["a", "b"] : ["a"];
  const log: Command[] = [
    { kind: "view", atMs: 1, dc: "a", members: ["a", "b"].map(boot), gone: [] },
    ...["a", "b"].map((node): Command => ({
      kind: "joined",
      atMs: 2,
      ...boot(node),
      session: node,
      history: [],
    })),
    { kind: "attribute", atMs: 3, requestId: "q", node: "b", name: "shutdown", value: "1" },
    { kind: "view", atMs: 4, dc: "a", members: members.map(boot), gone },
  ];
  log.forEach((command, at) => expect(applyCommand(replica, at + 1, command).error).toBeNull());
  const state = isSilent ? "suspected" : "alive";
  const peer = {
    ...boot("b"),
    state,
    majoritySuspects: isSilent,
    links: [],
  } as unknown as PeerReport;
  const report = {
    ...boot("a"),
    connectedQuorum: true,
    peers: [peer],
  } as unknown as MembershipReport;
  const { cib } = outlookOf({ replica, node: "a", report, own: [] });
  const node = readState(cib, 1_000_000).nodes.find(({ name }) => name === "b")!;
  expect(node.unclean ? "unclean" : node.online ? "online" : "stopped").toBe(want);
});
