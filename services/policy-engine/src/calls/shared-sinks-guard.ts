/** Protects the document with the cluster-wide recipients, which holds their secrets. */
import { QuorateError, maskedSink, parseSharedSinks, sharedSinksText } from "@quorate/core";
import { usableSink } from "@quorate/setup";

const SINKS_MAX = 64;

export function maskedSinksText(text: string): string {
  return sharedSinksText((parseSharedSinks(text) ?? []).map(maskedSink));
}

/** @throws QuorateError if the cluster may not store this text. */
export function checkSinksText(text: string): void {
  const sinks = parseSharedSinks(text);
  const names = new Set(sinks?.map(({ settings }) => settings.name));
  if (sinks === null || names.size < sinks.length || sinks.length > SINKS_MAX) {
    const message = `expected a list of at most ${SINKS_MAX} recipients with different names`;
    throw new QuorateError("QUORATE_USAGE", message);
  }
  for (const sink of sinks) {
    const usable = usableSink(sink);
    if (!usable.ok) throw new QuorateError("QUORATE_USAGE", `recipient ${usable.error}`);
  }
}
