/** Reads the JetStream copy of the events, as a subscriber would see it. */
import { eventStreamName } from "@quorate/core";
import type { Bus } from "@quorate/runtime";
import type { Arrival } from "./check-delivered-events.ts";

interface StreamInfo {
  readonly state: { readonly first_seq: number; readonly last_seq: number };
}

interface StoredMessage {
  readonly message: { readonly data: string; readonly time: string };
}

const ANSWER_MS = 5_000;

/**
 * Returns the events whose type starts with `typePrefix`, in stream order. Rejects while JetStream
 * is unavailable.
 */
export async function readEventCopy(
  bus: Bus,
  cluster: string,
  typePrefix: string,
): Promise<readonly Arrival[]> {
  const stream = eventStreamName(cluster);
  const ask = async <Answer>(call: string, request: object): Promise<Answer> => {
    const payload = Buffer.from(JSON.stringify(request));
    const answer = await bus.request(`$JS.API.STREAM.${call}.${stream}`, payload, ANSWER_MS);
    const parsed = JSON.parse(Buffer.from(answer).toString()) as Answer & { error?: object };
    if (parsed.error !== undefined) throw new Error(JSON.stringify(parsed.error));
    return parsed;
  };
  const { state } = await ask<StreamInfo>("INFO", {});
  const arrivals: Arrival[] = [];
  for (let seq = Math.max(1, state.first_seq); seq <= state.last_seq; seq += 1) {
    const { message } = await ask<StoredMessage>("MSG.GET", { seq });
    const event = JSON.parse(Buffer.from(message.data, "base64").toString()) as {
      readonly id: string;
      readonly type: string;
    };
    if (!event.type.startsWith(`org.quorate.${typePrefix}`)) continue;
    arrivals.push({ id: event.id, atMs: Date.parse(message.time) });
  }
  return arrivals;
}
