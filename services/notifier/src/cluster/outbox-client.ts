/**
 * What the notifier asks of the policy-engine of its node: whether the DC is here, the outbox, the
 * cursors, the configuration, and to note an alarm.
 */
import { type XmlElement, parseXml } from "@quorate/cib";
import { type ClusterEvent, QuorateError } from "@quorate/core";
import type { Alarm, KeptCursor, Position } from "@quorate/notifier";
import { createRpcClient, followStream, serviceAddress, unaryCall } from "@quorate/runtime";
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
   * Name of the DC as this node knows it; null: none. Rejects with QUORATE_DISCONNECTED or
   * QUORATE_TIMEOUT.
   */
  dc(): Promise<string | null>;
  /** Whether the cluster has that node, as far as this one knows. Rejects likewise. */
  isOnline(node: string): Promise<boolean>;
  cursors(): Promise<readonly KeptCursor[]>;
  /** Of the CIB, as this node has it. */
  configuration(): Promise<XmlElement>;
  /** Resolves when it is on its way into the log: whether the DC is on another node. */
  commit(recipient: string, position: Position): Promise<{ readonly isElsewhere: boolean }>;
  /** Events after `from()`, which is asked again each time the stream has to be opened again. */
  follow(from: () => Position, onEvent: (event: ClusterEvent) => void): { close(): void };
  raise(alarm: Alarm, node: string): Promise<void>;
  close(): void;
}

const CALL_MS = 3_000;
const RETRY_MS = 500;

export function createOutboxClient(runDirectory: string): OutboxClient {
  const address = serviceAddress(runDirectory, "policy-engine");
  const events = createRpcClient(EventServiceClient, address);
  const policy = createRpcClient(PolicyServiceClient, address);
  const cib = createRpcClient(CibServiceClient, address);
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
      const section = cibSectionToProto("configuration");
      const { xml } = await unaryCall(cib, "query", { section, latest: false }, CALL_MS);
      const parsed = parseXml(xml);
      if (parsed.ok) return parsed.value;
      throw new QuorateError("QUORATE_WIRE_INVALID", "the policy-engine sent no configuration");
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
