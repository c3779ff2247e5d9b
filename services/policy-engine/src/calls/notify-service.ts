/**
 * NotifyService: lists and tests notification recipients, and manages their dead letters
 * (undeliverable events) and silences (muted periods).
 */
import { randomUUID } from "node:crypto";
import type { DeadLetter, Replica } from "@quorate/replica";
import type { Engine, MissingRecipient, EventSubscriptions } from "@quorate/policy-engine";
import {
  type NodeName,
  QuorateError,
  SINKS_DOCUMENT,
  parseSharedSinks,
  retryStale,
} from "@quorate/core";
import {
  type ListedRecipient,
  RECIPIENTS_DOCUMENT,
  type RecipientReport,
  type Route,
  SILENCES_DOCUMENT,
  SILENCES_MAX,
  type Silence,
  endSilences,
  holdTexts,
  inForce,
  isNamed,
  parseRecipients,
  parseSilences,
  reportRecipients,
  silencesText,
  withSilence,
} from "@quorate/notifier";
import { type Clock, type Logger, rpcHandler } from "@quorate/runtime";
import {
  type EndSilencesRequestProto,
  type EventFilter,
  type ListDeadLettersResponseProto,
  type ListRecipientsResponseProto,
  type NotifyServiceServer,
  NotifyServiceService,
  type RecipientStatus,
  type SilenceRecipientsRequestProto,
  type SilenceRecipientsResponseProto,
  type SilenceStatus,
  type TakeDeadLettersRequestProto,
  type TestRecipientRequestProto,
  deadLetterToProto,
  eventFilterFromProto,
  recipientStatusToProto,
} from "@quorate/wire";
import { publishedEvent } from "./prepare-event-for-clients.ts";
import { notifyTest } from "./test-notification-call.ts";
import { submitDocument } from "./document-changes.ts";
import type { Requests } from "./submit-to-log.ts";

export interface NotifyServiceParts {
  readonly config: { readonly node: NodeName };
  readonly engine: Pick<Engine, "replica">;
  readonly requests: Pick<Requests, "submit">;
  readonly subscriptions: EventSubscriptions;
  /** Returns the recipients that only some nodes have. */
  readonly missing: () => readonly MissingRecipient[];
  readonly clock: Clock;
  readonly log: Logger;
}

const DAY_MS = 86_400_000;
const SILENCE_MS_MAX = 30 * DAY_MS;
const REASON_LENGTH_MAX = 500;

export function createNotifyService(parts: NotifyServiceParts): {
  readonly definition: typeof NotifyServiceService;
  readonly implementation: NotifyServiceServer;
} {
  const { engine, requests, clock, log } = parts;
  const textOf = (name: string): string | null => engine.replica.documents.get(name)?.text ?? null;
  const recipients = (): readonly ListedRecipient[] => parseRecipients(textOf(RECIPIENTS_DOCUMENT));

  function list(): ListRecipientsResponseProto {
    const reports = recipientReports(engine.replica, clock.wallMs());
    const shared = parseSharedSinks(textOf(SINKS_DOCUMENT))?.map(({ settings }) => settings.name);
    const statuses = withMissing(reports.map(statusOf), parts.missing()).map(
      (status): RecipientStatus =>
        shared?.includes(status.sink) === true ? { ...status, isClusterWide: true } : status,
    );
    return { recipients: statuses.map(recipientStatusToProto) };
  }

  function listLetters(): ListDeadLettersResponseProto {
    const { deadLetters, founding } = engine.replica;
    const letters = deadLetters.map((letter) =>
      deadLetterToProto({
        ...letter,
        event: publishedEvent(letter.event, { founding, seesValues: false }),
      }),
    );
    return { letters };
  }

  async function take({ ids, forget, by }: TakeDeadLettersRequestProto): Promise<object> {
    const known = new Set(engine.replica.deadLetters.map(({ id }) => id));
    const unknown = ids.filter((id) => !known.has(id));
    if (unknown.length > 0) {
      const message =
        `there is no dead letter ${unknown.join(", ")}. Nothing was changed. ` +
        "See `quorate notify deadletters`";
      throw new QuorateError("QUORATE_NOT_FOUND", message);
    }
    if (ids.length === 0) return {};
    if (!forget) requireRecipients(engine.replica.deadLetters.filter(({ id }) => ids.includes(id)));
    const atMs = clock.wallMs();
    const command = { kind: "letters", atMs, ids: [...ids], forget, by } as const;
    await requests.submit((requestId) => ({ ...command, requestId }));
    return {};
  }

  /**
   * Throws if the recipient of a dead letter (undeliverable event) no longer exists, because an
   * event can be redelivered only to its original recipient.
   */
  function requireRecipients(letters: readonly DeadLetter[]): void {
    const all = recipients();
    const isGone = ({ recipient }: DeadLetter): boolean =>
      !all.some(({ route }) => isNamed(route, recipient));
    const gone = new Set(letters.filter(isGone).map(({ recipient }) => recipient));
    if (gone.size === 0) return;
    const message =
      `${[...gone].join(", ")}: no such recipient any more. Nothing was changed; ` +
      "use --drop to discard its events";
    throw new QuorateError("QUORATE_NOT_FOUND", message);
  }

  async function silence(
    request: SilenceRecipientsRequestProto,
  ): Promise<SilenceRecipientsResponseProto> {
    const { forMs, reason, by } = request;
    if (forMs < 1 || forMs > SILENCE_MS_MAX) {
      throw new QuorateError("QUORATE_USAGE", "a silence must last between 1 ms and 30 days");
    }
    demandKnown(recipients(), request.recipients);
    const fromMs = clock.wallMs();
    const untilMs = fromMs + forMs;
    const about = partsOf(eventFilterFromProto(request.events));
    const told = { fromMs, untilMs, ...about, reason: reason.slice(0, REASON_LENGTH_MAX), by };
    // Create one silence (muted period) per recipient, so that each silence can be ended separately
    const added = request.recipients.map((name) => ({
      id: randomUUID(),
      recipients: [name],
      ...told,
    }));
    await changeSilences(by, (present) =>
      added.reduce((before, one) => withSilence(before, one, fromMs), present),
    );
    return { untilMs };
  }

  async function end({ recipients: names, by }: EndSilencesRequestProto): Promise<object> {
    const nowMs = clock.wallMs();
    const isOf = ({ recipients: silenced }: Silence, name: string): boolean =>
      silenced.includes(name);
    await changeSilences(by, (present) => {
      const known = present.filter((one) => inForce(one, nowMs));
      const loud = names.filter((name) => !known.some((one) => isOf(one, name)));
      if (loud.length > 0) {
        const message = `${loud.join(", ")}: not silenced. Nothing was changed`;
        throw new QuorateError("QUORATE_NOT_FOUND", message);
      }
      const isMeant = (one: Silence): boolean =>
        names.length === 0 || names.some((name) => isOf(one, name));
      return endSilences(present, isMeant, nowMs);
    });
    return {};
  }

  function changeSilences(
    by: string,
    change: (present: readonly Silence[]) => readonly Silence[],
  ): Promise<void> {
    return retryStale(async () => {
      const expected = engine.replica.documents.get(SILENCES_DOCUMENT)?.version ?? 0;
      const changed = change(parseSilences(textOf(SILENCES_DOCUMENT)));
      if (changed.length > SILENCES_MAX) {
        const message = `the limit of ${SILENCES_MAX} silences is reached: end some first`;
        throw new QuorateError("QUORATE_USAGE", message);
      }
      const document = { name: SILENCES_DOCUMENT, expected, text: silencesText(changed), by };
      await submitDocument({ engine, requests, clock }, document);
    });
  }

  const test = notifyTest(parts);
  const implementation: NotifyServiceServer = {
    listRecipients: rpcHandler(list, log),
    testRecipient: rpcHandler((request: TestRecipientRequestProto) => {
      demandKnown(recipients(), [request.recipient]);
      return test(request);
    }, log),
    listDeadLetters: rpcHandler(listLetters, log),
    takeDeadLetters: rpcHandler(take, log),
    silenceRecipients: rpcHandler(silence, log),
    endSilences: rpcHandler(end, log),
  };
  return { definition: NotifyServiceService, implementation };
}

/** Returns the delivery status of each recipient. */
export function recipientReports(replica: Replica, nowMs: number): readonly RecipientReport[] {
  const { cursors, outbox, deadLetters, documents } = replica;
  return reportRecipients({
    recipients: parseRecipients(documents.get(RECIPIENTS_DOCUMENT)?.text ?? null),
    cursors: [...cursors].map(([recipient, position]) => ({ recipient, position })),
    outbox,
    givenUpFor: deadLetters.map(({ recipient }) => recipient),
    silences: parseSilences(documents.get(SILENCES_DOCUMENT)?.text ?? null),
    nowMs,
  });
}

/** @throws QuorateError QUORATE_NOT_FOUND if a name matches neither a recipient nor a sink. */
function demandKnown(recipients: readonly ListedRecipient[], names: readonly string[]): void {
  const unknown = names.filter((name) => !recipients.some(({ route }) => isNamed(route, name)));
  if (unknown.length === 0) return;
  const known = recipients.map(({ route }) => route.name).join(", ") || "none yet";
  const message = `there is no recipient ${unknown.join(", ")}. Known recipients: ${known}`;
  throw new QuorateError("QUORATE_NOT_FOUND", message);
}

function statusOf({ kind, route, trouble, silences, ...report }: RecipientReport): RecipientStatus {
  const { name, sink = name } = route;
  return {
    ...report,
    name,
    sink,
    kind,
    gets: filterOf(route),
    sinceMs: trouble?.sinceMs ?? null,
    reason: trouble?.reason ?? "",
    later: holdTexts(route.hold ?? {}),
    silences: silences.map(silenceStatusOf),
  };
}

/** Marks the recipients that some nodes lack, and adds those that the delivering node lacks. */
function withMissing(
  listed: readonly RecipientStatus[],
  missing: readonly MissingRecipient[],
): readonly RecipientStatus[] {
  const unlisted = missing
    .filter(({ name }) => !listed.some(({ sink }) => sink === name))
    .map(({ name }) => {
      const route = { name, match: [], severityMin: "info" } as const;
      const counts = { waiting: 0, deadLetters: 0, silences: [] };
      return statusOf({ kind: "unknown", route, state: "ok", trouble: null, ...counts });
    });
  return [...listed, ...unlisted].map((status) => {
    const { missingOn, presentOn = [] } = missing.find(({ name }) => name === status.sink) ?? {};
    if (missingOn === undefined || status.state !== "ok") return status;
    const reason = `in quorate.yaml of ${presentOn.join(", ")}, but not of ${missingOn.join(", ")}`;
    return { ...status, state: "incomplete", reason };
  });
}

function silenceStatusOf(silence: Silence): SilenceStatus {
  const { recipients, untilMs, types: match, nodes, resources, reason, by, fromMs: atMs } = silence;
  const events = filterOf({ match, nodes, resources });
  return { recipient: recipients.join(", "), untilMs, events, reason, by, atMs };
}

type Lists = Partial<Record<"match" | "nodes" | "resources", readonly string[] | undefined>>;

function filterOf({
  match = [],
  severityMin = "info",
  nodes = [],
  resources = [],
}: Lists & Partial<Pick<Route, "severityMin">>): EventFilter {
  return { match, severityMin, nodes, resources };
}

/** Returns only the non-empty lists of the filter. */
function partsOf({
  match: types,
  nodes,
  resources,
}: EventFilter): Pick<Silence, "types" | "nodes" | "resources"> {
  const lists = Object.entries({ types, nodes, resources });
  return Object.fromEntries(lists.filter(([, list]) => list.length > 0));
}
