/** Performs Raft's output: stores entries, sends messages, and applies what is committed. */
import { EXPECTED_PAUSE_ATTRIBUTE, type LogIndex, type Time, assert } from "@quorate/core";
import type { Entry, Message, RaftStatus, Ready, Snapshot } from "@quorate/raft";
import { applyCommand } from "@quorate/replica";
import type { EngineParts } from "./engine-parts.ts";
import type { LeaderDuties } from "./leader-duties.ts";

export class RaftOutput {
  readonly #parts: EngineParts;
  readonly #leader: LeaderDuties;
  /** The members last sent to the membership service in a `seed` effect. */
  #seeded = "";
  /**
   * The events up to this log index have been published. Installing a snapshot must not publish
   * those events again.
   */
  #publishedUpTo: LogIndex = 0;
  #isInTransition = false;

  constructor(parts: EngineParts, leader: LeaderDuties) {
    this.#parts = parts;
    this.#leader = leader;
  }

  get isInTransition(): boolean {
    return this.#isInTransition;
  }

  onReady(ready: Ready, time: Time): void {
    const { staleStore, store, twoNode, promotion, clientRequests, maintenance } = this.#parts;
    const { hardState, install, messages, status, committed, snapshotWanted } = ready;
    if (hardState !== null) staleStore.onHardState(hardState);
    store.persistReady(ready);
    for (const message of messages) this.#send(message);
    if (status !== null) this.#onStatus(status);
    if (install !== null) this.#install(install, time);
    for (const entry of committed) this.#apply(entry, time);
    twoNode.onApplied();
    this.#parts.migration.advance(time);
    if (status?.role === "preCandidate") promotion.onCampaign();
    if (ready.rival !== undefined) twoNode.onRival(ready.rival, time.nowMs);
    clientRequests.answerReads(ready);
    if (snapshotWanted) maintenance.offerSnapshot();
    else maintenance.snapshotIfDue();
  }

  #send(message: Message): void {
    const { store, out } = this.#parts;
    const head = store.head(store.clusterUuid!, message.to);
    out.send(message.to, { ...head, kind: "raft", message });
  }

  #onStatus(status: RaftStatus): void {
    const { observations, liveness, maintenance, consensus, dc, members, out } = this.#parts;
    const isNewLeader = status.leader !== observations.raft.leader;
    // A leader that takes over from its peer enters a new term without stepping down
    const isTenureOver = status.role !== "leader" || status.term !== observations.raft.term;
    observations.raft = status;
    liveness.onRaftStatus(status);
    if (isNewLeader) maintenance.onLeader();
    if (status.leader !== null) consensus.onLeader();
    if (isTenureOver && dc.leading) dc.stepDown();
    if (isTenureOver) members.settled();
    out.effect({ kind: "raftStatus", status });
    this.#seed();
  }

  /**
   * Installs a snapshot, and emits the events, client answers and membership changes of the entries
   * that the snapshot replaces.
   */
  #install(snapshot: Snapshot, time: Time): void {
    const { replica, maintenance, out, clientRequests, liveness, store } = this.#parts;
    this.#publishedUpTo = Math.max(this.#publishedUpTo, replica.applied);
    const events = maintenance.install(snapshot, this.#publishedUpTo);
    if (events.length > 0) out.effect({ kind: "events", events });
    clientRequests.settle(snapshot.index);
    // The snapshot may replace entries which show that executors have answered
    for (const node of replica.nodes.keys()) liveness.withdrawRequests(node);
    liveness.expectedPauses.refresh(time.nowMs);
    store.applyMemberList(replica.roster);
    this.#seed();
  }

  #apply(entry: Entry, time: Time): void {
    const { replica, maintenance, observations, dc, witness, migration } = this.#parts;
    const { index, data, term } = entry;
    assert(index === replica.applied + 1, `entry ${index} follows ${replica.applied}`);
    if (data.length === 0) replica.applied = index;
    else this.#applyCommand(entry, time);
    maintenance.compare();
    const isOwnTerm = observations.leads && term === observations.raft.term;
    if (isOwnTerm && !dc.leading && !witness.isWitness && migration.isOperating)
      this.#leader.becomeDc(term, time);
  }

  #applyCommand({ index, data }: Entry, time: Time): void {
    const { codec, maintenance, replica, members, store, liveness, dc, out, clientRequests } =
      this.#parts;
    const command = codec.decode(data);
    maintenance.onApplied(data.byteLength);
    const outcome = applyCommand(replica, index, command);
    if (command.kind === "members") {
      members.settled();
      store.applyMemberList(replica.roster);
    }
    // An older release refuses the store only if it knows that this entry is committed
    if (command.kind === "featureLevel") store.persistCommit();
    if (command.kind === "attribute" && command.name === EXPECTED_PAUSE_ATTRIBUTE)
      liveness.expectedPauses.refresh(time.nowMs);
    if (command.kind === "joined" && !dc.leading) liveness.withdrawRequests(command.node);
    const { events } = outcome;
    if (events.length > 0 && index > this.#publishedUpTo) out.effect({ kind: "events", events });
    if ("requestId" in command && clientRequests.markApplied(command.requestId))
      out.answer(command.requestId, outcome);
    if (dc.leading) dc.onApplied(index, command, outcome, time);
    if (command.kind === "view") this.#seed();
    if (command.kind === "transitionStarted") this.#isInTransition = true;
    // A DC that is deposed records no end of its transition, and its successor begins with a view
    if (command.kind === "transitionEnded" || command.kind === "view") this.#isInTransition = false;
  }

  /** Passes the view's members to the membership service whenever the members change. */
  #seed(): void {
    const { observations, replica, out } = this.#parts;
    const { leader } = observations.raft;
    const members = leader === null ? [] : replica.view.members.map(({ node }) => node);
    const text = members.join(" ");
    if (members.length === 0 || text === this.#seeded) return;
    this.#seeded = text;
    out.effect({ kind: "seed", members });
  }
}
