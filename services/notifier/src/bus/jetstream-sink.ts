/**
 * The copy of every event on JetStream, for whoever subscribes. A recipient like any other, with a
 * cursor of its own; but where the copy ends counts more than that, whenever the way to it is new.
 */
import {
  type ClusterEvent,
  QuorateError,
  busSubjects,
  eventId,
  isQuorateError,
  reasonOf,
} from "@quorate/core";
import {
  BEGINNING,
  type CopyEnd,
  type Delivery,
  type DeliveryOutcome,
  type EventSink,
  type Position,
  comparePositions,
  copyLacks,
  positionOf,
} from "@quorate/notifier";
import { type Bus, type EventStream, ensureEventStream } from "@quorate/runtime";
import { eventToCloudEvent } from "@quorate/wire";

export const JETSTREAM_SINK = "jetstream";

export interface JetStreamSinkOptions {
  readonly bus: Bus;
  readonly cluster: string;
  /** How many the mesh has now: the stream has copies on up to five. */
  readonly servers: () => number;
}

interface Way {
  readonly stream: EventStream;
  /** How many there were. */
  readonly servers: number;
  /** Where the copy ended when the way was new; null: events simply follow. */
  end: CopyEnd | null;
  /** What is written can be read. */
  isProven: boolean;
  /** Of the last message. If another one is there, somebody else writes, or the stream was lost. */
  sequence: number;
}

/** So often in a row no server has JetStream before it counts as switched off: some seconds. */
const OFF_AFTER = 5;

export function createJetStreamSink({ bus, cluster, servers }: JetStreamSinkOptions): EventSink {
  let way: Way | null = null;
  let timesOff = 0;
  /** A single nats-server runs unclustered, and drops its streams when a second one joins it. */
  let wasUnclustered = false;

  async function open(): Promise<Way> {
    const present = servers();
    wasUnclustered ||= present === 1;
    if (way?.servers === present) return way;
    const stream = await ensureEventStream({ bus, cluster, servers: present });
    const end = await stream.end();
    timesOff = 0;
    return { stream, servers: present, end, isProven: false, sequence: end.sequence };
  }

  /** Resolves with the sequence of the message. `last`: that of the one before it. */
  function send({ stream }: Way, delivery: Delivery, last: number): Promise<number> {
    const { event } = delivery;
    const payload = new TextEncoder().encode(JSON.stringify(eventToCloudEvent(event, cluster)));
    const subject = busSubjects(cluster).events(event.type);
    return stream.publishEvent(subject, messageId(delivery), payload, last);
  }

  async function publish(to: Way, delivery: Delivery): Promise<void> {
    const sequence = await send(to, delivery, to.sequence);
    to.sequence = Math.max(to.sequence, sequence); // that of an older one when it is there already
    if (to.isProven) return;
    if (!(await to.stream.hasMessage(sequence))) {
      await to.stream.remove();
      throw new QuorateError("QUORATE_STORE_CORRUPT", "the stream was damaged, and is made again");
    }
    to.isProven = true;
  }

  /**
   * Events that follow each other, sent without waiting for the answers. Each is taken only behind
   * the one before it, so that none can be missing. Gives how many were, from the first on.
   */
  async function publishNext(to: Way, events: readonly ClusterEvent[]): Promise<number> {
    const { sequence } = to;
    const sent = events.map((event, at) => send(to, { event, id: eventId(event) }, sequence + at));
    const answers = await Promise.allSettled(sent);
    const isNext = (answer: PromiseSettledResult<number>, at: number): boolean =>
      answer.status === "fulfilled" && answer.value === sequence + at + 1;
    const failed = answers.findIndex((answer, at) => !isNext(answer, at));
    const taken = failed < 0 ? events.length : failed;
    to.sequence = sequence + taken;
    if (failed >= 0) way = null; // what it has must be compared again
    return taken;
  }

  function behind({ servers: present, sequence }: Way, after: Position): DeliveryOutcome {
    const isExpected = wasUnclustered && present > 1 && sequence === 0;
    wasUnclustered = false;
    return { kind: "behind", after, ...(isExpected && { isExpected }) };
  }

  function troubleOf(error: unknown): DeliveryOutcome {
    const reason = reasonOf(error);
    const code = isQuorateError(error) ? error.code : null;
    if (code === "QUORATE_WIRE_INVALID") return { kind: "refused", reason };
    way = null; // what it has must be compared again
    timesOff = code === "QUORATE_NOT_FOUND" ? timesOff + 1 : 0;
    return timesOff > OFF_AFTER ? { kind: "off", reason } : { kind: "failed", reason };
  }

  return {
    async deliver(delivery) {
      try {
        way = await open();
        const lacks = way.end === null ? "nothingBefore" : copyLacks(way.end, delivery);
        if (lacks === "notThis") return { kind: "delivered" };
        way.end = null;
        if (lacks !== "nothingBefore") return behind(way, lacks);
        await publish(way, delivery);
        const { next = [] } = delivery;
        return {
          kind: "delivered",
          ...(next.length > 0 && { more: await publishNext(way, next) }),
        };
      } catch (error) {
        return troubleOf(error);
      }
    },
  };
}

/** An old event that was asked for again says nothing of where the copy ends. */
function messageId({ event, id, after = BEGINNING }: Delivery): string {
  return comparePositions(positionOf(event), after) > 0 ? id : `again-${id}`;
}
