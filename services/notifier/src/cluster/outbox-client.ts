/**
 * The notifier's client for the local policy-engine. It looks up the DC, reads the outbox and the
 * configuration, commits cursors, and publishes events about delivery problems.
 */
import {
  type CibSection,
  type XmlElement,
  hasReferences,
  makeElement,
  parseXml,
} from "@quorate/cib";
import { type ClusterEvent, QuorateError, isQuorateError } from "@quorate/core";
import type { Alarm, KeptCursor, Position } from "@quorate/notifier";
import { createLocalRpcClient, followStream, serviceAddress, unaryCall } from "@quorate/runtime";
import {
  CibServiceClient,
  EventServiceClient,
  type FollowResponseProto,
  PolicyServiceClient,
  type RaiseAlarmRequestProto,
  cibSectionToProto,
  clusterEventFromProto,
  eventSeverityToProto,
} from "@quorate/wire";

export interface OutboxClient {
  /**
   * Returns the DC known to this node, or null. Rejects with QUORATE_DISCONNECTED or
   * QUORATE_TIMEOUT.
   */
  dc(): Promise<string | null>;
  /** True if the node is online, as far as this node knows. Rejects like `dc`. */
  isOnline(node: string): Promise<boolean>;
  cursors(): Promise<readonly KeptCursor[]>;
  /** Returns the local `configuration` element, with at least the nodes and all that alerts use. */
  configuration(): Promise<XmlElement>;
  /**
   * Resolves once the cursor is submitted to the log. `isElsewhere` is true if the DC is another
   * node.
   */
  commit(recipient: string, position: Position): Promise<{ readonly isElsewhere: boolean }>;
  /** Streams the events after `from()`, which is evaluated on every reconnect. */
  follow(from: () => Position, onEvent: (event: ClusterEvent) => void): { close(): void };
  /** Calls `onChange` for each new DC, and when the stream of these events opens or closes. */
  followElections(onChange: (isOpen: boolean) => void): { close(): void };
  raise(alarm: Alarm, node: string): Promise<void>;
  close(): void;
}

const ELECTED = "dc.elected";
const CALL_MS = 3_000;
const RETRY_MS = 500;

export function createOutboxClient(runDirectory: string): OutboxClient {
  const address = serviceAddress(runDirectory, "policy-engine");
  const events = createLocalRpcClient(EventServiceClient, address);
  const policy = createLocalRpcClient(PolicyServiceClient, address);
  const cib = createLocalRpcClient(CibServiceClient, address);

  async function query(section: CibSection): Promise<XmlElement> {
    const request = { section: cibSectionToProto(section), latest: false };
    const parsed = parseXml((await unaryCall(cib, "query", request, CALL_MS)).xml);
    if (parsed.ok) return parsed.value;
    throw new QuorateError(
      "QUORATE_WIRE_INVALID",
      "the policy-engine sent an unreadable configuration",
    );
  }

  return {
    dc: async () =>
      (await unaryCall(policy, "status", { brief: true }, CALL_MS)).status?.dc ?? null,
    async isOnline(node) {
      const { status } = await unaryCall(policy, "status", {}, CALL_MS);
      return status?.nodes.some(({ name, online }) => name === node && online) === true;
    },
    async cursors() {
      const { cursors } = await unaryCall(events, "cursors", {}, CALL_MS);
      return cursors.map(({ recipient, index, ordinal }) => ({
        recipient,
        position: { index, ordinal },
      }));
    },
    async configuration() {
      const alerts = await query("alerts").catch((error: unknown) => {
        if (isQuorateError(error) && error.code === "QUORATE_NOT_FOUND")
          return makeElement("alerts");
        throw error;
      });
      if (hasReferences(alerts)) return query("configuration");
      return makeElement("configuration", {}, [await query("nodes"), alerts]);
    },
    async commit(recipient, position) {
      const request = { cursor: { recipient, ...position } };
      const { isElsewhere } = await unaryCall(events, "commitCursor", request, CALL_MS);
      return { isElsewhere };
    },
    follow: (from, onEvent) =>
      followStream<FollowResponseProto>({
        open: () =>
          events.follow({ fromIndex: from().index, fromOrdinal: from().ordinal, live: true }),
        onMessage: ({ event }) => {
          if (event !== null) onEvent(clusterEventFromProto(event));
        },
        onState: () => {},
        retryMs: RETRY_MS,
      }),
    followElections: (onChange) =>
      followStream<FollowResponseProto>({
        open: () =>
          events.follow({ fromIndex: 0, fromOrdinal: 0, fromNow: true, live: true, type: ELECTED }),
        onMessage: ({ event }) => {
          if (event === null || event.type === ELECTED) onChange(true);
        },
        onState: (state) => {
          if (state === "closed") onChange(false);
        },
        retryMs: RETRY_MS,
      }),
    async raise(alarm, node) {
      const request: RaiseAlarmRequestProto = {
        type: alarm.type,
        severity: eventSeverityToProto(alarm.severity),
        node,
        message: alarm.message,
        data: new Map(Object.entries(alarm.data)),
      };
      await unaryCall(policy, "raiseAlarm", request, CALL_MS);
    },
    close: () => {
      events.close();
      policy.close();
      cib.close();
    },
  };
}
