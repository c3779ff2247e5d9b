/** Scenarios in which one of two nodes loses or regains its vote or its mark (ADR 0029). */
import { PeerVote, RACE_DELAY_MS } from "@quorate/policy-engine";
import { type Undo, during, replace } from "../faults/patch-methods.ts";
import { FAILOVER_MS, RECOVERY_MS } from "../faults/two-node-script.ts";
import type { SimNode } from "../sim-node.ts";
import { World } from "../world.ts";
import { isIn, start } from "./two-node-scenarios.ts";

/** Covers a boot, an election and a promotion. */
const REJOIN_MS = 6_000;

/** n2 fails after a third node has come and gone, and before the DC has marked n1 again. */
export function failAfterMemberChange(): void {
  const { stage, n1, n2 } = start();
  const n3 = stage.world.addMachine();
  const change = (kind: "add" | "remove"): void =>
    stage.send(n1, (about) => ({
      kind: "members",
      change: kind,
      node: "n3",
      by: "root",
      ...about,
    }));
  n3.powerOn();
  stage.run(FAILOVER_MS);
  change("add");
  stage.await("n3 gets no vote", REJOIN_MS, hasVoters(n1, 3));
  stage.run(FAILOVER_MS);
  n3.powerOff();
  stage.awaitFencing("succeeded");
  during(loseMarks(), () => {
    change("remove");
    stage.await("n3 is not removed", REJOIN_MS, hasVoters(n1, 2));
    n2.powerOff();
    stage.forbid("n1 fences without a mark", RACE_DELAY_MS + FAILOVER_MS, isIn(n1, "fencing"));
  });
}

/** The DC fails when it alone knows that the promotion of a third node has committed. */
export function loseDcAfterPromotion(): void {
  const { stage, n1, n2 } = start();
  const [dc, other] = n1.engine?.raftStatus.role === "leader" ? [n1, n2] : [n2, n1];
  stage.world.addMachine().powerOn();
  stage.run(FAILOVER_MS);
  const isPromoted = hasVoters(dc, 3);
  const loseCommit = replace(World, "sendPacket", (original) => {
    return function (this: World, ...input) {
      if (!isPromoted()) original.apply(this, input);
    };
  });
  during(loseCommit, () => {
    const add = { kind: "members", change: "add", node: "n3", by: "root" } as const;
    stage.send(dc, (about) => ({ ...add, ...about }));
    stage.await("n3 gets no vote", REJOIN_MS, isPromoted);
    dc.unplugged = true;
    dc.powerOff();
  });
  const hasNewLeader = (): boolean => (other.engine?.raftStatus.leader ?? dc.name) !== dc.name;
  stage.await("the survivors elect no leader", RECOVERY_MS, hasNewLeader);
}

/** n2 rejoins the view, but gets no entries. */
export function rejoinWithoutEntries(): void {
  const { stage, n1, n2 } = startWithSoleVoter();
  const loseAppends = replace(World, "sendPacket", (original) => {
    return function (this: World, from, to, packet) {
      if (packet.kind !== "raft" || to !== "n2") original.call(this, from, to, packet);
    };
  });
  n2.powerOn();
  during(loseAppends, () =>
    stage.forbid("n2 gets its vote too early", REJOIN_MS, hasVoters(n1, 2)),
  );
  stage.await("n2 gets no vote", REJOIN_MS, hasVoters(n1, 2));
}

export function rejoinUnmarkedSoleVoter(): void {
  const { stage, n1, n2 } = startWithSoleVoter();
  n1.powerOff();
  for (const node of [n1, n2]) node.powerOn();
  during(loseMarks(), () =>
    stage.forbid("n2 gets its vote too early", REJOIN_MS, hasVoters(n1, 2)),
  );
  stage.await("n2 gets no vote", REJOIN_MS, hasVoters(n1, 2));
}

/** The rebooted sole voter gets a fence intent before its mark, and the first attempt fails. */
export function rejoinSoleVoterWithFenceIntent(): void {
  const { stage, n1, n2 } = startWithSoleVoter();
  n1.powerOff();
  for (const node of [n1, n2]) node.powerOn();
  during(loseMarks(), () => {
    stage.run(REJOIN_MS);
    stage.world.expectFencing("n1");
    stage.world.power.fail("pdu", "login");
    stage.setAttribute(n1, "terminate", "true");
    stage.await("n2 gets no vote", REJOIN_MS, hasVoters(n2, 2));
    stage.world.power.healAll();
    stage.await("n1 is not fenced", RECOVERY_MS, () => !n1.powered);
  });
}

/** The promotion of n2 is held up until n2 has come back with an empty store. */
export function replaceStoreOfLearner(): void {
  const { stage, n1, n2 } = startWithSoleVoter();
  n2.powerOn();
  const holdPromotion = replace(PeerVote, "mayPromote", () => () => false);
  during(holdPromotion, () => {
    stage.run(REJOIN_MS);
    n2.powerOff();
    n2.swapDisk();
    n2.powerOn();
    // n1 gets the first packet of the new store
    stage.run(100);
  });
  stage.forbid("n2 gets its vote too early", REJOIN_MS, hasVoters(n1, 2));
}

/** The sole voter is restored from a backup, so the learner has the newer log. */
export function restoreSoleVoterBehindLearner(): void {
  const { stage, n1, n2 } = startWithSoleVoter();
  const backup = n1.disk.copy(true);
  n2.powerOn();
  stage.await("n2 gets no vote", REJOIN_MS, isIn(n2, "ready"));
  stage.setAttribute(n2, "shutdown", "1");
  stage.await("n2 keeps its vote", REJOIN_MS, isIn(n2, "learner"));
  stage.run(FAILOVER_MS);
  for (const node of [n1, n2]) node.powerOff();
  n1.swapDisk(backup);
  for (const node of [n1, n2]) node.powerOn();
  stage.await("n1 remains without a DC", RECOVERY_MS, () => n1.active.size > 0);
}

function startWithSoleVoter(): ReturnType<typeof start> {
  const { stage, n1, n2 } = start();
  n2.powerOff();
  stage.await("n1 does not continue alone", FAILOVER_MS, isIn(n1, "sole-voter"));
  stage.run(FAILOVER_MS);
  return { stage, n1, n2 };
}

function hasVoters(node: SimNode, count: number): () => boolean {
  return () => node.engine?.electorate.voters.length === count;
}

/** Drops the DC's proposals of marks, which would otherwise be committed within milliseconds. */
function loseMarks(): Undo {
  return replace(PeerVote, "due", (original) => {
    return function (this: PeerVote, ...input) {
      return original.apply(this, input).filter(({ kind }) => kind !== "attribute");
    };
  });
}
