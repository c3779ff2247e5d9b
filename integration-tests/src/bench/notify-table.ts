/** Formats the results of the notifier benchmark and checks them against the goals. Pure. */
import { percentile, table } from "./table.ts";

/** The latency of one event to a webhook. */
export interface Trip {
  /** The time from raising the event until it is committed. */
  readonly commitMs: number;
  /** The time from raising the event until the webhook receives it. */
  readonly receivedMs: number;
}

export interface Backlog {
  readonly events: number;
  /** The time from the first to the last event that the webhook accepted. */
  readonly ms: number;
  /** The total CPU time of all notifiers. CPU time barely depends on the machine's other load. */
  readonly processorMs: number;
}

/** Resident memory while a webhook rejects all events. */
export interface Memory {
  /** The number of events raised so far. */
  readonly events: number;
  readonly notifierBytes: number;
  readonly policyEngineBytes: number;
}

export type NotifySample =
  | ({ readonly kind: "trip" } & Trip)
  | ({ readonly kind: "backlog" } & Backlog)
  | ({ readonly kind: "memory" } & Memory);

export const GOALS = {
  medianMs: 30,
  p99Ms: 250,
  perSecond: 500,
  /** The allowed memory growth of each service, from the first measurement to the last. */
  growthBytes: 100_000_000,
} as const;

export interface NotifyTable {
  readonly text: string;
  readonly isMet: boolean;
}

export function notifyTable(samples: readonly NotifySample[]): NotifyTable {
  const trips = samples.filter((sample) => sample.kind === "trip");
  const backlogs = samples.filter((sample) => sample.kind === "backlog");
  const memory = samples.filter((sample) => sample.kind === "memory");
  const rows = [...tripRows(trips), ...backlogs.flatMap(backlogRows), ...memoryRows(memory)];
  return {
    text: table(rows.map(({ cells }) => cells)),
    isMet: rows.every(({ isMet }) => isMet),
  };
}

interface Row {
  readonly cells: readonly string[];
  readonly isMet: boolean;
}

function tripRows(trips: readonly Trip[]): readonly Row[] {
  if (trips.length === 0) return [];
  const commit = trips.map(({ commitMs }) => commitMs);
  const received = trips.map(({ receivedMs }) => receivedMs);
  // Clamp to 0, because the event may reach the webhook before the client that raised the event
  // gets its reply
  const delivery = trips.map(({ commitMs, receivedMs }) => Math.max(0, receivedMs - commitMs));
  const isMet =
    percentile(delivery, 50) <= GOALS.medianMs && percentile(delivery, 99) <= GOALS.p99Ms;
  return [
    row(`quiet cluster, ${trips.length} events, ms`, ["median", "p99", "most"]),
    row("  raised to committed", spread(commit)),
    row(
      `  committed to received (goal: ${GOALS.medianMs}, ${GOALS.p99Ms})`,
      spread(delivery),
      isMet,
    ),
    row("  raised to received", spread(received)),
  ];
}

function backlogRows({ events, ms, processorMs }: Backlog): readonly Row[] {
  const perSecond = (events * 1_000) / ms;
  const name = `backlog of ${events.toLocaleString("en")}, events/s (goal: ${GOALS.perSecond})`;
  return [
    row(name, [perSecond.toFixed(0)], perSecond >= GOALS.perSecond),
    row("  processor time of the notifier, ms/event", [(processorMs / events).toFixed(2)]),
  ];
}

function memoryRows(memory: readonly Memory[]): readonly Row[] {
  const [first] = memory;
  if (first === undefined) return [];
  return [
    row("a webhook takes nothing; resident memory, MB", ["notifier", "policy-e."]),
    ...memory.map((one) => {
      const growth = Math.max(
        one.notifierBytes - first.notifierBytes,
        one.policyEngineBytes - first.policyEngineBytes,
      );
      const cells = [one.notifierBytes, one.policyEngineBytes].map((bytes) =>
        (bytes / 1e6).toFixed(0),
      );
      const name = `  after ${one.events.toLocaleString("en")} events`;
      return row(name, cells, growth <= GOALS.growthBytes);
    }),
  ];
}

function row(name: string, cells: readonly string[], isMet = true): Row {
  return { cells: [name, ...cells, isMet ? "" : "MISSED"], isMet };
}

function spread(values: readonly number[]): readonly string[] {
  return [50, 99, 100].map((percent) => percentile(values, percent).toFixed(1));
}
