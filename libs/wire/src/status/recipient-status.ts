/**
 * Converts the delivery status of event recipients, with their silences and undeliverable events
 * (dead letters), to and from protobuf.
 */
import type { ClusterEvent, EventSeverity, LogIndex, WallMs } from "@quorate/core";
import {
  type DeadLetterProto,
  type EventFilterProto,
  type RecipientProto,
  RecipientStateProto,
  type SilenceProto,
} from "../gen/quorate/policy/v1/notify_service.ts";
import {
  clusterEventFromProto,
  clusterEventToProto,
  eventSeverityFromProto,
  eventSeverityToProto,
} from "../events/cluster-event.ts";
import {
  type EnumTable,
  count32,
  countFromOne,
  enumTable,
  fieldsOf,
  milliseconds,
  optionalMilliseconds,
  text,
} from "../wire-field.ts";

/**
 * Selects events. An empty list of patterns matches everything, and `*` is a wildcard in all
 * patterns.
 */
export interface EventFilter {
  readonly match: readonly string[];
  readonly severityMin: EventSeverity;
  readonly nodes: readonly string[];
  /** Patterns for resource names, including the names of groups and clones. */
  readonly resources: readonly string[];
}

export interface SilenceStatus {
  /**
   * The name of the silenced recipient, or the name of a sink if all of that sink's recipients are
   * silenced.
   */
  readonly recipient: string;
  readonly untilMs: WallMs;
  readonly events: EventFilter;
  readonly reason: string;
  readonly by: string;
  readonly atMs: WallMs;
}

export interface RecipientStatus {
  readonly name: string;
  /** The sink's name in `notifier.sinks`. */
  readonly sink: string;
  readonly kind: string;
  readonly gets: EventFilter;
  /** Set if the recipient was added with `quorate notify add`. */
  readonly isClusterWide?: true;
  /**
   * `failing`: deliveries currently fail. `ended`: the recipient has unsubscribed. `incomplete`:
   * some nodes lack the recipient in their quorate.yaml.
   */
  readonly state: "ok" | "failing" | "ended" | "incomplete";
  /** When the state stopped being `ok`. Null while it is `ok`. */
  readonly sinceMs: WallMs | null;
  readonly reason: string;
  readonly waiting: number;
  readonly deadLetters: number;
  /**
   * Human-readable descriptions of the rules, such as quiet hours and rate limits, that hold events
   * back and send them later as a summary.
   */
  readonly later: readonly string[];
  /** The active silences. */
  readonly silences: readonly SilenceStatus[];
}

/** An event that could not be delivered to a recipient. */
export interface DeadLetterStatus {
  readonly id: LogIndex;
  readonly recipient: string;
  readonly reason: string;
  /** When delivery was abandoned. */
  readonly atMs: WallMs;
  readonly event: ClusterEvent;
}

const at = fieldsOf("Recipient");
const inFilter = fieldsOf("EventFilter");
const inSilence = fieldsOf("Silence");
const inLetter = fieldsOf("DeadLetter");

const states: EnumTable<RecipientStatus["state"], RecipientStateProto> = enumTable({
  ok: RecipientStateProto.OK,
  failing: RecipientStateProto.FAILING,
  ended: RecipientStateProto.ENDED,
  incomplete: RecipientStateProto.INCOMPLETE,
});

export function eventFilterToProto(filter: EventFilter): EventFilterProto {
  const severityMin = eventSeverityToProto(filter.severityMin, inFilter("severity_min"));
  const { match, nodes, resources } = filter;
  return { match: [...match], severityMin, nodes: [...nodes], resources: [...resources] };
}

/** An absent filter matches all events. */
export function eventFilterFromProto(proto: EventFilterProto | null | undefined): EventFilter {
  const { match = [], nodes = [], resources = [], severityMin = 0 } = proto ?? {};
  const isGiven = severityMin !== 0;
  return {
    match,
    severityMin: isGiven ? eventSeverityFromProto(severityMin, inFilter("severity_min")) : "info",
    nodes,
    resources,
  };
}

export function recipientStatusToProto(status: RecipientStatus): RecipientProto {
  return {
    name: text(status.name, at("name")),
    sink: text(status.sink, at("sink")),
    kind: text(status.kind, at("kind")),
    gets: eventFilterToProto(status.gets),
    state: states.toProto(status.state, at("state")),
    sinceMs: optionalMilliseconds(status.sinceMs, at("since_ms")),
    reason: status.reason,
    waiting: count32(status.waiting, at("waiting")),
    deadLetters: count32(status.deadLetters, at("dead_letters")),
    silences: status.silences.map(silenceToProto),
    later: [...status.later],
    isClusterWide: status.isClusterWide ?? null,
  };
}

export function recipientStatusFromProto(proto: RecipientProto): RecipientStatus {
  return {
    name: text(proto.name, at("name")),
    sink: text(proto.sink, at("sink")),
    kind: text(proto.kind, at("kind")),
    gets: eventFilterFromProto(proto.gets),
    state: states.fromProto(proto.state, at("state"), "failing"),
    sinceMs: proto.sinceMs ?? null,
    reason: proto.reason,
    waiting: proto.waiting,
    deadLetters: proto.deadLetters,
    silences: proto.silences.map(silenceFromProto),
    later: proto.later,
    ...(proto.isClusterWide === true ? { isClusterWide: true } : {}),
  };
}

function silenceToProto(silence: SilenceStatus): SilenceProto {
  return {
    recipient: text(silence.recipient, inSilence("recipient")),
    untilMs: milliseconds(silence.untilMs, inSilence("until_ms")),
    events: eventFilterToProto(silence.events),
    reason: silence.reason,
    by: silence.by,
    atMs: milliseconds(silence.atMs, inSilence("at_ms")),
  };
}

function silenceFromProto(proto: SilenceProto): SilenceStatus {
  const { recipient, untilMs, events, reason, by, atMs } = proto;
  return { recipient, untilMs, events: eventFilterFromProto(events), reason, by, atMs };
}

export function deadLetterToProto(letter: DeadLetterStatus): DeadLetterProto {
  return {
    id: countFromOne(letter.id, inLetter("id")),
    recipient: text(letter.recipient, inLetter("recipient")),
    reason: letter.reason,
    atMs: milliseconds(letter.atMs, inLetter("at_ms")),
    event: clusterEventToProto(letter.event),
  };
}

export function deadLetterFromProto(proto: DeadLetterProto): DeadLetterStatus {
  const { id, recipient, reason, atMs, event } = proto;
  return { id, recipient, reason, atMs, event: clusterEventFromProto(event) };
}
