/** Manages event recipients, undeliverable events (dead letters) and silences. */
import { unaryCall } from "@quorate/runtime/rpc";
import {
  type DeadLetterStatus,
  type EventFilter,
  type NotifyServiceClient,
  type RecipientStatus,
  deadLetterFromProto,
  eventFilterToProto,
  recipientStatusFromProto,
} from "@quorate/wire";
import type { CallLimits } from "./call-limits.ts";

export interface NotifyCalls {
  /** Lists the recipients that the active notifier knows. */
  listRecipients(): Promise<readonly RecipientStatus[]>;
  /** Sends one test notification, and waits up to a minute for the result. */
  testRecipient(request: { recipient: string; by: string }): Promise<TestOutcome>;
  /** Lists the events that could not be delivered, oldest first. */
  listDeadLetters(): Promise<readonly DeadLetterStatus[]>;
  /** Redelivers the dead letters, or discards them if `forget` is true. */
  takeDeadLetters(request: { ids: readonly number[]; forget: boolean; by: string }): Promise<void>;
  /**
   * Suppresses notifications to the recipients, and returns the time at which the suppression ends.
   */
  silenceRecipients(request: SilenceRequest): Promise<number>;
  /** Resumes notifications to the given silenced recipients, or to all if `recipients` is empty. */
  endSilences(request: { recipients: readonly string[]; by: string }): Promise<void>;
}

export interface TestOutcome {
  readonly delivered: boolean;
  /** How long the delivery took, or null if no result was received. */
  readonly elapsedMs: number | null;
  /** Why delivery failed, or "" on success. */
  readonly reason: string;
}

export interface SilenceRequest {
  /**
   * Names of the recipients to silence. The name of a sink (a notification channel in quorate.yaml)
   * selects all of that sink's recipients.
   */
  readonly recipients: readonly string[];
  readonly forMs: number;
  /** The events to suppress. By default, all events are suppressed. */
  readonly events?: EventFilter;
  readonly reason: string;
  readonly by: string;
}

/** The timeout for `testRecipient`. The server answers within a minute. */
const TEST_MS = 75_000;

export function notifyCalls(client: NotifyServiceClient, limits: CallLimits): NotifyCalls {
  return {
    async listRecipients() {
      const { recipients } = await unaryCall(client, "listRecipients", {}, limits.read);
      return recipients.map(recipientStatusFromProto);
    },
    async testRecipient(request) {
      const outcome = await unaryCall(client, "testRecipient", request, TEST_MS);
      return { ...outcome, elapsedMs: outcome.elapsedMs ?? null };
    },
    async listDeadLetters() {
      const { letters } = await unaryCall(client, "listDeadLetters", {}, limits.read);
      return letters.map(deadLetterFromProto);
    },
    async takeDeadLetters({ ids, ...request }) {
      await unaryCall(client, "takeDeadLetters", { ...request, ids: [...ids] }, limits.change);
    },
    async silenceRecipients({ recipients, events, ...request }) {
      const filter = events === undefined ? null : eventFilterToProto(events);
      const whole = { ...request, recipients: [...recipients], events: filter };
      return (await unaryCall(client, "silenceRecipients", whole, limits.change)).untilMs;
    },
    async endSilences({ recipients, by }) {
      const request = { recipients: [...recipients], by };
      await unaryCall(client, "endSilences", request, limits.change);
    },
  };
}
