/** Converts Raft messages and Raft's persistent state to and from protobuf. */
import type { Entry, HardState, Message } from "@quorate/raft";
import {
  EntryProto,
  HardStateProto,
  MessageProto,
  type SnapshotPartProto,
} from "../gen/quorate/raft/v1/raft.ts";
import {
  count,
  countFromOne,
  decodeWire,
  encodeWire,
  fieldsOf,
  invalid,
  present,
  text,
} from "../wire-field.ts";
import { pooledCopy } from "./entry-pool.ts";

type Body = NonNullable<MessageProto["body"]>;

const inEntry = fieldsOf("Entry");
const inHardState = fieldsOf("HardState");
const inPart = fieldsOf("SnapshotPart");
const inMessage = fieldsOf("Message");

export function encodeEntry(entry: Entry): Uint8Array {
  return encodeWire("Entry", EntryProto, entryToProto(entry));
}

export function decodeEntry(bytes: Uint8Array): Entry {
  return entryFromProto(decodeWire("Entry", EntryProto, bytes));
}

function entryToProto(entry: Entry): EntryProto {
  return {
    index: countFromOne(entry.index, inEntry("index")),
    term: countFromOne(entry.term, inEntry("term")),
    data: entry.data,
  };
}

/** Decodes a log entry. Copies the entry's data, because the entry outlives the receive buffer. */
function entryFromProto(proto: EntryProto): Entry {
  return {
    index: countFromOne(proto.index, inEntry("index")),
    term: countFromOne(proto.term, inEntry("term")),
    data: pooledCopy(proto.data),
  };
}

export function encodeHardState(state: HardState): Uint8Array {
  return encodeWire("HardState", HardStateProto, hardStateToProto(state));
}

export function decodeHardState(bytes: Uint8Array): HardState {
  return hardStateFromProto(decodeWire("HardState", HardStateProto, bytes));
}

function hardStateToProto(state: HardState): HardStateProto {
  return {
    term: count(state.term, inHardState("term")),
    votedFor: state.votedFor === null ? null : text(state.votedFor, inHardState("voted_for")),
    commit: count(state.commit, inHardState("commit")),
    doubt: state.doubt ?? 0,
  };
}

function hardStateFromProto(proto: HardStateProto): HardState {
  const votedFor = proto.votedFor ?? null;
  return {
    term: proto.term,
    votedFor: votedFor === null ? null : text(votedFor, inHardState("voted_for")),
    commit: proto.commit,
    ...doubtOf(proto),
  };
}

export function messageToProto(message: Message): MessageProto {
  return {
    from: text(message.from, inMessage("from")),
    to: text(message.to, inMessage("to")),
    term: count(message.term, inMessage("term")),
    body: bodyToProto(message),
  };
}

function bodyToProto(message: Message): Body {
  switch (message.kind) {
    case "preVote":
    case "vote": {
      const { lastIndex, lastTerm, force } = message;
      return {
        $case: message.kind,
        value: {
          lastIndex: count(lastIndex, inMessage("last_index")),
          lastTerm: count(lastTerm, inMessage("last_term")),
          force,
          doubt: message.doubt ?? 0,
        },
      };
    }
    case "preVoteReply":
    case "voteReply":
      return {
        $case: message.kind,
        value: { granted: message.granted, doubt: message.doubt ?? 0 },
      };
    case "append":
      return {
        $case: "append",
        value: {
          prevIndex: count(message.prevIndex, inMessage("prev_index")),
          prevTerm: count(message.prevTerm, inMessage("prev_term")),
          entries: message.entries.map(entryToProto),
          commit: count(message.commit, inMessage("commit")),
          round: count(message.round, inMessage("round")),
          endsDoubt: message.endsDoubt ?? 0,
        },
      };
    case "appendReply": {
      const { accepted, index, round, doubt = 0 } = message;
      const counts = {
        index: count(index, inMessage("index")),
        round: count(round, inMessage("round")),
      };
      return { $case: "appendReply", value: { accepted, ...counts, doubt } };
    }
    case "timeoutNow":
      return { $case: "timeoutNow", value: {} };
    case "snapshot":
      return { $case: "snapshot", value: snapshotPartToProto(message) };
    case "snapshotReply": {
      const { index, held, round } = message;
      const value = {
        index: count(index, inMessage("index")),
        held: count(held, inMessage("held")),
        round: count(round, inMessage("round")),
        doubt: message.doubt ?? 0,
      };
      return { $case: "snapshotReply", value };
    }
    case "read":
      return { $case: "read", value: { id: count(message.id, inMessage("id")) } };
    case "readReply": {
      const index = count(message.index, inMessage("index"));
      return { $case: "readReply", value: { id: count(message.id, inMessage("id")), index } };
    }
  }
}

export function messageFromProto(proto: MessageProto | null | undefined): Message {
  const { from, to, term, body } = present(proto, inMessage(""));
  const head = { from: text(from, inMessage("from")), to: text(to, inMessage("to")), term };
  const known = present(body, inMessage("body"));
  switch (known.$case) {
    case "preVote":
    case "vote": {
      const { lastIndex, lastTerm, force } = known.value;
      return { ...head, kind: known.$case, lastIndex, lastTerm, force, ...doubtOf(known.value) };
    }
    case "preVoteReply":
    case "voteReply":
      return { ...head, kind: known.$case, granted: known.value.granted, ...doubtOf(known.value) };
    case "appendReply": {
      const { accepted, index, round } = known.value;
      return { ...head, kind: "appendReply", accepted, index, round, ...doubtOf(known.value) };
    }
    case "append": {
      const { prevIndex, prevTerm, commit, round, endsDoubt } = known.value;
      const entries = consecutive(prevIndex, known.value.entries.map(entryFromProto));
      const place = { prevIndex, prevTerm, entries, commit, round };
      return { ...head, kind: "append", ...place, ...(endsDoubt === 0 ? {} : { endsDoubt }) };
    }
    case "timeoutNow":
      return { ...head, kind: "timeoutNow" };
    case "snapshot":
      return { ...head, ...snapshotPartFromProto(known.value) };
    case "snapshotReply": {
      const { index, held, round } = known.value;
      return { ...head, kind: "snapshotReply", index, held, round, ...doubtOf(known.value) };
    }
    case "read":
      return { ...head, kind: "read", id: known.value.id };
    case "readReply": {
      const { id, index } = known.value;
      return { ...head, kind: "readReply", id, index };
    }
  }
}

/**
 * Decodes the `doubt` field, which marks a sender whose store is stale. The value 0 means not
 * stale, and is decoded as an absent field.
 */
function doubtOf({ doubt }: { readonly doubt: number }): { readonly doubt?: number } {
  return doubt === 0 ? {} : { doubt };
}

type Part = Extract<Message, { kind: "snapshot" }>;

function snapshotPartToProto(part: Part): SnapshotPartProto {
  const { at, size, checksum, offset, data, round, anew = false } = part;
  return {
    index: countFromOne(at.index, inPart("index")),
    term: countFromOne(at.term, inPart("term")),
    size: countFromOne(size, inPart("size")),
    checksum,
    offset: count(offset, inPart("offset")),
    data,
    round: count(round, inPart("round")),
    anew,
  };
}

/**
 * Decodes a snapshot part. Copies the part's data, because the part outlives the receive buffer.
 */
function snapshotPartFromProto(proto: SnapshotPartProto): Omit<Part, "from" | "to" | "term"> {
  const { checksum, offset, data, round } = proto;
  const size = countFromOne(proto.size, inPart("size"));
  if (offset + data.length > size)
    throw invalid(inPart("data"), "goes beyond the end of the snapshot");
  const index = countFromOne(proto.index, inPart("index"));
  const at = { index, term: countFromOne(proto.term, inPart("term")) };
  const part = { at, size, checksum, offset, data: new Uint8Array(data), round };
  return { kind: "snapshot", ...part, ...(proto.anew ? { anew: true } : {}) };
}

/**
 * Rejects entries whose indexes have gaps. Raft would append them unchecked, and corrupt the log
 * beyond repair.
 */
function consecutive(prevIndex: number, entries: readonly Entry[]): readonly Entry[] {
  entries.forEach((entry, place) => {
    if (entry.index !== prevIndex + 1 + place)
      throw invalid(inMessage("entries"), "do not follow prev_index without a gap");
  });
  return entries;
}
