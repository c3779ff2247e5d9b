/**
 * Randomized safety tests, one cluster per seed. The faults are:
 * - Messages are lost, duplicated, reordered and cut by partitions.
 * - A node handles a Ready in three stages (store, send, apply), interleaved with other events, and
 *   may crash at any of them.
 * - Members compact their logs, so lagging ones need snapshots, whose parts can be lost too.
 * - With every second seed, voters are added and removed.
 * - With every third seed, one store at a time is restored from an old copy while its last messages
 *   are still in flight.
 *
 * After every event, the properties of Raft paper figure 3 are checked against the whole history.
 * At the end all faults heal and the cluster must make progress. Rerun a failing seed with `-t
 * "seed N"`.
 */
import { type NodeName, Prng, assert } from "@quorate/core";
import { expect, test } from "vitest";
import { type Raft, createRaft } from "./raft.ts";
import type {
  Entry,
  HardState,
  Input,
  Members,
  Message,
  RaftConfig,
  Ready,
  Snapshot,
} from "./types.ts";

const ELECTION_TICKS = 6;
const IN_FLIGHT_NETWORK_MAX = 120;
/** Number of voters by seed: mostly 3 or 5, sometimes an even number or a single voter. */
const SIZES = [3, 5, 3, 5, 3, 5, 2, 4, 1];
const seeds = Array.from({ length: 400 }, (_, seed) => seed);

test.each(seeds)(
  "figure 3 holds under random faults, and the cluster recovers: seed %i",
  (seed) => {
    const world = new World(seed);
    for (let event = 0; event < 4_000; event += 1) world.disturb();
    world.healAndConverge();
  },
);

// With equal clock rates and no restarts, no newer leader can exist while a leader holds its lease.
test.each(seeds.slice(0, 150))("a held lease excludes another leader: seed %i", (seed) => {
  const world = new World(seed);
  for (let round = 0; round < 200; round += 1) {
    world.tickAll();
    world.checkLease();
    world.deliverSome();
    world.checkLease();
  }
});

test("the random faults cause enough elections, conflicts, snapshots and restores", () => {
  const totals = { leaders: 0, committed: 0, replaced: 0, installed: 0, changed: 0, restored: 0 };
  for (const seed of seeds.slice(0, 90)) {
    const world = new World(seed);
    for (let event = 0; event < 4_000; event += 1) world.disturb();
    totals.leaders += world.leaders.size;
    totals.committed += world.committed.length;
    totals.replaced += world.replaced;
    totals.installed += world.installed;
    totals.restored += world.restored;
    totals.changed += world.committed.filter(isChange).length;
  }
  expect(totals.leaders).toBeGreaterThan(60 * 4);
  expect(totals.committed).toBeGreaterThan(60 * 20);
  expect(totals.replaced).toBeGreaterThan(60 * 5);
  expect(totals.installed).toBeGreaterThan(60);
  expect(totals.changed).toBeGreaterThan(30);
  expect(totals.restored).toBeGreaterThan(60);
});

interface Disk {
  hardState: HardState;
  entries: Entry[];
  snapshot: Snapshot;
  /**
   * Index of the last membership change that this member applied, or 0 if there is none. The value
   * survives restarts.
   */
  changedAt: number;
  /**
   * True if the disk was restored from a copy and the hard state does not record that yet. While
   * this is true, every start reports the store as stale.
   */
  isStale: boolean;
}

/** True for a membership change entry: one bitmask byte for the voters and one for the learners. */
function isChange({ data }: Entry): boolean {
  return data.length === 2;
}

const NO_SNAPSHOT: Snapshot = { index: 0, term: 0, data: new Uint8Array(0) };

function entryAt({ entries }: Disk, index: number): Entry | undefined {
  return entries[index - (entries[0]?.index ?? 0)];
}

function lastIndexOf({ entries, snapshot }: Disk): number {
  return entries.at(-1)?.index ?? snapshot.index;
}

interface Member {
  readonly config: RaftConfig;
  disk: Disk;
  /** An earlier copy of the disk. */
  copy: Disk | null;
  /** The member's Raft instance, or null while the member is crashed. */
  raft: Raft | null;
  inbox: Input[];
  /** The Ready being processed, and the last completed stage. */
  pending: { readonly ready: Ready; done: "nothing" | "stored" | "sent" } | null;
  applied: number;
}

class World {
  /** Winner of each term. */
  readonly leaders = new Map<number, NodeName>();
  /** Every entry that any node has applied, in index order. */
  readonly committed: Entry[] = [];
  /** Number of stored entries that were overwritten. */
  replaced = 0;
  /** Number of snapshots that followers installed. */
  installed = 0;
  /** Number of stores restored from an old copy. */
  restored = 0;
  readonly #prng: Prng;
  readonly #members: Member[];
  readonly #names: readonly NodeName[];
  readonly #restartOneIn: number;
  readonly #contestOneIn: number;
  /** The initial membership. */
  readonly #initialMembers: Members;
  readonly #changes: boolean;
  readonly #restores: boolean;
  /**
   * For the log matching check: maps an entry's index and term to its data and its predecessor's
   * term.
   */
  readonly #entries = new Map<string, string>();
  /** The term in which each committed entry was first applied. */
  readonly #committedIn: number[] = [];
  #network: Message[] = [];
  #faulty = false;
  #side = new Map<NodeName, number>();
  #proposals = 0;
  #starts = 0;

  constructor(seed: number) {
    this.#prng = new Prng(seed * 7_919 + 1);
    const size = SIZES[seed % SIZES.length]!;
    this.#changes = seed % 2 === 1;
    this.#restores = seed % 3 === 0 && size > 1;
    this.#names = ["a", "b", "c", "d", "e"].slice(0, this.#changes ? 5 : size);
    this.#initialMembers = { voters: this.#names.slice(0, size), learners: [] };
    this.#restartOneIn = this.#any([8, 40, 200]);
    this.#contestOneIn = this.#any([40, 100, 10_000]);
    // With only one entry in flight, entries of older terms reach a majority before the leader's
    // own entries do (Raft paper figure 8).
    const limits = { appendBytesMax: 12, inFlightMax: this.#any([1, 1, 2, 5]) };
    this.#members = this.#names.map((node) => ({
      config: {
        node,
        ...this.#initialMembers,
        electionTicks: ELECTION_TICKS,
        heartbeatTicks: 2,
        ...limits,
      },
      disk: {
        hardState: { term: 0, votedFor: null, commit: 0 },
        entries: [],
        snapshot: NO_SNAPSHOT,
        changedAt: 0,
        isStale: false,
      },
      copy: null,
      raft: null,
      inbox: [],
      pending: null,
      applied: 0,
    }));
    for (const member of this.#members) this.#start(member);
  }

  /** Performs one random simulation event. */
  disturb(): void {
    this.#faulty = true;
    if (this.#prng.below(this.#contestOneIn) === 0) this.#contest();
    if (this.#prng.below(20) === 0) this.#makeSnapshot(this.#any(this.#members));
    if (this.#changes && this.#prng.below(20) === 0)
      this.#changeMembers(this.#any(this.#proposers()));
    if (this.#restores && this.#prng.below(60) === 0) this.#copyOrRestore(this.#any(this.#members));
    const member = this.#any(this.#members);
    const dice = this.#prng.below(1_000);
    if (dice < 140) this.#give(member, { kind: "tick" });
    else if (dice < 520) this.#deliverOne();
    else if (dice < 760) this.#finish(member);
    else if (dice < 900) this.#work(member);
    else if (dice < 915) this.#loseOne();
    else if (dice < 930) this.#repeatOne();
    else if (dice < 955) this.#propose(this.#any(this.#proposers()));
    else if (dice < 962) this.#crash(member);
    else if (dice < 982) this.#startAnyCrashed();
    else if (dice < 985) this.#partition();
    else if (dice < 991) this.#side.clear();
    else if (dice < 994) this.#give(member, { kind: "peerDead", node: this.#any(this.#names) });
    else if (dice < 998) this.#give(member, { kind: "campaign" });
    else this.#give(member, { kind: "transfer", to: this.#any(this.#names) });
  }

  tickAll(): void {
    for (const member of this.#members) this.#giveAndFinish(member, { kind: "tick" });
    if (this.#prng.below(4) === 0) this.#propose(this.#any(this.#members));
    if (this.#prng.below(40) === 0) this.#partition();
    if (this.#prng.below(30) === 0) this.#side.clear();
  }

  deliverSome(): void {
    for (let count = this.#prng.below(4 * this.#members.length); count > 0; count -= 1) {
      this.#deliverOne();
      for (const member of this.#members) this.#finish(member);
    }
    while (this.#network.length > IN_FLIGHT_NETWORK_MAX) this.#loseOne();
  }

  checkLease(): void {
    const statuses = this.#members.flatMap(({ raft }) => (raft === null ? [] : [raft.status()]));
    const newest = Math.max(
      ...statuses.filter(({ role }) => role === "leader").map(({ term }) => term),
    );
    for (const { leaseHeld, term } of statuses) {
      assert(
        !leaseHeld || term >= newest,
        `the lease of term ${term} is held beside a leader of ${newest}`,
      );
    }
  }

  healAndConverge(): void {
    this.#faulty = false;
    this.#side.clear();
    for (const member of this.#members) if (member.raft === null) this.#start(member);
    for (let tick = 0; tick < 12 * ELECTION_TICKS; tick += 1) this.#quietRound();
    const leaders = this.#members.filter(({ raft }) => raft?.status().role === "leader");
    expect(leaders, "one leader after healing").toHaveLength(1);
    const before = this.committed.length;
    for (const leader of leaders) this.#propose(leader);
    for (let tick = 0; tick < ELECTION_TICKS; tick += 1) this.#quietRound();
    expect(this.committed.length, "proposals commit after healing").toBeGreaterThan(before);
    const { voters, learners } = this.#membersAt(this.committed.length);
    for (const { applied, raft, config } of this.#members) {
      if (![...voters, ...learners].includes(config.node)) continue;
      expect(applied, `${config.node} applied everything`).toBe(this.committed.length);
      expect(raft?.lastIndex(), `${config.node} holds nothing else`).toBe(this.committed.length);
    }
  }

  #quietRound(): void {
    for (const member of this.#members) this.#giveAndFinish(member, { kind: "tick" });
    for (let count = 0; this.#network.length > 0; count += 1) {
      assert(count < 10_000, "messages never end");
      const message = this.#network.shift();
      const member = this.#members.find(({ config }) => config.node === message?.to);
      if (message !== undefined && member !== undefined)
        this.#giveAndFinish(member, { kind: "message", message });
    }
  }

  /**
   * Copies the member's disk, or restores the copy. Only one store may be stale at a time, because
   * otherwise entries held only by two stale members would be lost. A copy with an outdated member
   * list is never restored; in production, the code that uses Raft prevents such a restore.
   */
  #copyOrRestore(member: Member): void {
    const { disk, copy } = member;
    if (copy === null) {
      member.copy = { ...disk, entries: [...disk.entries] };
      return;
    }
    const hasStaleStore = this.#members.some(
      (other) =>
        other !== member && (other.disk.isStale || other.disk.hardState.doubt !== undefined),
    );
    if (
      hasStaleStore ||
      copy.changedAt !==
        this.#members.reduce(
          (most, other) => Math.max(most, other.disk.changedAt, this.#lastChangeIn(other.disk)),
          0,
        )
    )
      return;
    this.restored += 1;
    member.copy = null;
    this.#crash(member);
    member.disk = { ...copy, isStale: true };
    this.#start(member);
  }

  #lastChangeIn({ entries }: Disk): number {
    return entries.findLast(isChange)?.index ?? 0;
  }

  #start(member: Member): void {
    const { config, disk } = member;
    this.#starts += 1;
    disk.changedAt = Math.max(disk.changedAt, this.#lastChange(disk.snapshot.index));
    member.raft = createRaft(
      { ...config, ...this.#membersAt(disk.changedAt) },
      { ...disk, entries: [...disk.entries] },
      this.#prng.below(2 ** 31) + this.#starts,
    );
    member.applied = disk.snapshot.index;
    member.pending = {
      ready: member.raft.step(disk.isStale ? [{ kind: "doubt" }] : []),
      done: "nothing",
    };
  }

  /**
   * Snapshots the applied state between two steps. A few entries are kept for slightly lagging
   * followers.
   */
  #makeSnapshot(member: Member): void {
    const { raft, pending, applied, disk } = member;
    if (raft === null || pending !== null || applied <= disk.snapshot.index) return;
    disk.snapshot = {
      index: applied,
      term: this.committed[applied - 1]!.term,
      data: this.#stateAt(applied),
    };
    this.#give(member, { kind: "compact", index: Math.max(0, applied - this.#prng.below(4)) });
  }

  #lastChange(upTo: number): number {
    return this.committed.slice(0, upTo).findLastIndex(isChange) + 1;
  }

  #membersAt(index: number): Members {
    const change = this.committed.slice(0, index).findLast(isChange);
    if (change === undefined) return this.#initialMembers;
    const [voters, learners] = [...change.data].map((bits) =>
      this.#names.filter((_, at) => (bits >> at) & 1),
    );
    return { voters: voters!, learners: learners! };
  }

  /**
   * Proposes a change to one member's role, but only on a leader that has applied both the first
   * entry of its term and the previous membership change.
   */
  #changeMembers(member: Member): void {
    const { raft, applied, pending, inbox } = member;
    if (
      raft === null ||
      pending !== null ||
      inbox.some(({ kind }) => kind === "members" || kind === "propose")
    )
      return;
    const { role, term } = raft.status();
    const later = Array.from({ length: raft.lastIndex() - applied }, (_, at) =>
      raft.entry(applied + 1 + at)!,
    );
    if (role !== "leader" || raft.termAt(applied) !== term || later.some(isChange)) return;
    const { voters, learners } = this.#membersAt(applied);
    const one = this.#any(this.#names);
    if (one === member.config.node) return; // a leader would transfer leadership first
    const without = (list: readonly NodeName[]): NodeName[] => list.filter((name) => name !== one);
    const next = this.#any([
      { voters: [...without(voters), one], learners: without(learners) },
      { voters: without(voters), learners: [...without(learners), one] },
      { voters: without(voters), learners: without(learners) },
    ]);
    if (next.voters.length === 0) return;
    const bits = (list: readonly NodeName[]): number =>
      list.reduce((sum, name) => sum | (1 << this.#names.indexOf(name)), 0);
    this.#give(member, {
      kind: "propose",
      data: [Uint8Array.of(bits(next.voters), bits(next.learners))],
    });
  }

  /** Queues a newly applied membership change ahead of all other inputs. */
  #queueMembers({ disk, applied, inbox }: Member): void {
    const changedAt = this.#lastChange(applied);
    if (changedAt <= disk.changedAt) return;
    disk.changedAt = changedAt;
    inbox.unshift({ kind: "members", members: this.#membersAt(changedAt) });
  }

  /**
   * Returns the state machine's data after entry `index`. The data is longer than one snapshot part
   * and differs for each index.
   */
  #stateAt(index: number): Uint8Array {
    const proposals = this.committed
      .slice(0, index)
      .flatMap(({ data }) => [...data.subarray(0, 2)]);
    return Uint8Array.of(index >> 8, index & 255, ...proposals.slice(-30));
  }

  #startAnyCrashed(): void {
    const crashed = this.#members.filter(({ raft }) => raft === null);
    if (crashed.length > 0) this.#start(this.#any(crashed));
  }

  /**
   * Ends all leases and makes one or two nodes campaign, so that leaders often change in
   * mid-operation.
   */
  #contest(): void {
    for (const member of this.#members) {
      for (const node of this.#names) this.#give(member, { kind: "peerDead", node });
    }
    for (let count = this.#prng.below(2); count >= 0; count -= 1)
      this.#give(this.#any(this.#members), { kind: "campaign" });
  }

  /**
   * Restarts a member right after it sent messages, which is the worst moment to lose the state
   * that those messages depend on.
   */
  #restart(member: Member): void {
    this.#crash(member);
    this.#start(member);
  }

  #crash(member: Member): void {
    member.raft = null;
    member.inbox = [];
    member.pending = null;
  }

  #give(member: Member, input: Input): void {
    if (member.raft !== null) member.inbox.push(input);
  }

  #giveAndFinish(member: Member, input: Input): void {
    this.#give(member, input);
    this.#finish(member);
  }

  #finish(member: Member): void {
    while (member.raft !== null && (member.pending !== null || member.inbox.length > 0))
      this.#work(member);
  }

  /** Performs the next stage of the pending Ready, or else steps with all queued inputs. */
  #work(member: Member): void {
    const { raft, pending } = member;
    if (raft === null) return;
    if (pending === null) {
      if (member.inbox.length === 0) return;
      const ready = raft.step(member.inbox);
      member.inbox = [];
      member.pending = { ready, done: "nothing" };
      this.#checkLeader(member, raft);
    } else if (pending.done === "nothing") {
      this.#store(member.disk, pending.ready);
      pending.done = "stored";
    } else if (pending.done === "stored") {
      this.#network.push(...pending.ready.messages);
      pending.done = "sent";
      while (this.#network.length > IN_FLIGHT_NETWORK_MAX) this.#loseOne();
      if (this.#faulty && this.#prng.below(this.#restartOneIn) === 0) this.#restart(member);
    } else {
      if (pending.ready.install !== null) this.#install(member, pending.ready.install);
      for (const entry of pending.ready.committed) this.#apply(member, entry);
      const { applied } = member;
      if (pending.ready.install !== null || pending.ready.committed.some(isChange))
        this.#queueMembers(member);
      if (pending.ready.snapshotWanted)
        this.#give(member, { kind: "snapshot", index: applied, data: this.#stateAt(applied) });
      member.pending = null;
    }
  }

  /** Checks state machine safety: a snapshot must equal the result of the committed entries. */
  #install(member: Member, { index, data }: Snapshot): void {
    this.installed += 1;
    assert(
      index > member.applied,
      `${member.config.node} goes back from ${member.applied} to ${index}`,
    );
    assert(
      data.join() === this.#stateAt(index).join(),
      `a snapshot is not the state after entry ${index}`,
    );
    member.applied = index;
  }

  #store(disk: Disk, { hardState, install, append, forget }: Ready): void {
    if (install !== null) {
      disk.entries = [];
      disk.snapshot = install;
    }
    if (forget !== null) disk.entries = disk.entries.filter(({ index }) => index >= forget);
    const first = append[0];
    if (first !== undefined) {
      this.replaced += Math.max(0, lastIndexOf(disk) - first.index + 1);
      disk.entries = [...disk.entries.filter(({ index }) => index < first.index), ...append];
      for (const entry of append) this.#checkEntry(disk, entry);
    }
    if (hardState !== null) {
      assert(
        hardState.term >= disk.hardState.term && hardState.commit >= disk.hardState.commit,
        "hard state goes back",
      );
      disk.hardState = hardState;
      if (hardState.doubt !== undefined) disk.isStale = false;
    }
  }

  /**
   * Checks election safety and leader completeness: a new leader's log has every entry committed in
   * older terms.
   */
  #checkLeader({ config, disk }: Member, raft: Raft): void {
    const { role, term } = raft.status();
    if (role !== "leader") return;
    const known = this.leaders.get(term);
    assert(
      known === undefined || known === config.node,
      `${known} and ${config.node} lead term ${term}`,
    );
    if (known !== undefined) return;
    this.leaders.set(term, config.node);
    for (const [offset, entry] of this.committed.entries()) {
      if ((this.#committedIn[offset] ?? 0) >= term || entry.index <= disk.snapshot.index) continue;
      assert(
        raft.entry(entry.index)?.term === entry.term,
        `leader of term ${term} lacks committed entry ${entry.index}`,
      );
    }
  }

  /**
   * Checks log matching: entries with the same index and term have the same data and predecessor in
   * every log.
   */
  #checkEntry(disk: Disk, entry: Entry): void {
    const { snapshot } = disk;
    const before =
      entry.index === snapshot.index + 1 ? snapshot.term : entryAt(disk, entry.index - 1)?.term;
    assert(
      before !== undefined && entryAt(disk, entry.index) === entry,
      `stored log has a gap at ${entry.index}`,
    );
    const key = `${entry.index}/${entry.term}`;
    const value = `${before} ${entry.data.join(",")}`;
    const known = this.#entries.get(key);
    assert(
      (known ?? value) === value,
      `entry ${key} is "${known}" in one log and "${value}" in another`,
    );
    this.#entries.set(key, value);
  }

  /**
   * Checks state machine safety: every member applies the same entries, in order and without gaps.
   */
  #apply(member: Member, entry: Entry): void {
    const { node } = member.config;
    assert(
      entry.index === member.applied + 1,
      `${node} applies ${entry.index} after ${member.applied}`,
    );
    member.applied = entry.index;
    const known = this.committed[entry.index - 1];
    if (known === undefined) this.#commit(member, entry);
    const same =
      known === undefined || (entry.term === known.term && entry.data.join() === known.data.join());
    assert(same, `${node} applies another entry ${entry.index} than was applied before`);
  }

  /**
   * Records that an entry was applied for the first time, and checks that a majority stored the
   * entry. The check is skipped in runs with membership changes or disk restores.
   */
  #commit(member: Member, entry: Entry): void {
    const { node } = member.config;
    const holders = this.#members.filter(
      ({ disk }) =>
        disk.snapshot.index >= entry.index || entryAt(disk, entry.index)?.term === entry.term,
    ).length;
    assert(
      this.#changes || this.#restores || 2 * holders > this.#members.length,
      `${node} applies ${entry.index}, stored by ${holders} only`,
    );
    this.committed.push(entry);
    this.#committedIn.push(member.raft?.status().term ?? 0);
  }

  /** Proposes one to three entries with unique data. */
  #propose(member: Member): void {
    const data = Array.from({ length: 1 + this.#prng.below(3) }, () => {
      this.#proposals += 1;
      return Uint8Array.of(this.#proposals >> 8, this.#proposals & 255, 1, 1, 1);
    });
    this.#give(member, { kind: "propose", data });
  }

  /**
   * Returns the nodes that believe they are leader (possibly several), or all nodes if there are
   * none.
   */
  #proposers(): readonly Member[] {
    const leading = this.#members.filter(({ raft }) => raft?.status().role === "leader");
    return leading.length > 0 ? leading : this.#members;
  }

  #deliverOne(): void {
    const message = this.#takeMessage();
    if (message === null || this.#side.get(message.from) !== this.#side.get(message.to)) return;
    const member = this.#members.find(({ config }) => config.node === message.to);
    if (member !== undefined) this.#give(member, { kind: "message", message });
  }

  #loseOne(): void {
    this.#takeMessage();
  }

  #repeatOne(): void {
    if (this.#network.length > 0) this.#network.push(this.#any(this.#network));
  }

  /**
   * Takes a message from the network. Usually picks among the three oldest messages, and sometimes
   * among all.
   */
  #takeMessage(): Message | null {
    if (this.#network.length === 0) return null;
    const at = this.#prng.below(
      this.#prng.below(4) === 0 ? this.#network.length : Math.min(3, this.#network.length),
    );
    return this.#network.splice(at, 1)[0] ?? null;
  }

  #partition(): void {
    this.#side = new Map(this.#names.map((name) => [name, this.#prng.below(2)]));
  }

  #any<T>(list: readonly T[]): T {
    const one = list[this.#prng.below(list.length)];
    assert(one !== undefined, "chosen from an empty list");
    return one;
  }
}
