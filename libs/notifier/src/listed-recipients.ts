/**
 * The document `recipients` of a cluster: whom its notifiers tell of events. The one that delivers
 * writes it, so that every node can say who gets what. Pure.
 */
import type { Route } from "./routing.ts";

export interface ListedRecipient {
  /** `email`, `webhook`, ... */
  readonly kind: string;
  readonly route: Route;
}

export const RECIPIENTS_DOCUMENT = "recipients";

/** The same for the same recipients: it is written again only when it changes. */
export function recipientsText(recipients: readonly ListedRecipient[]): string {
  const plain = recipients.map(({ kind, route }) => ({ kind, route }));
  return `${JSON.stringify(plain, null, 2)}\n`;
}

/** `text` null: no notifier has written it yet. What later versions write is passed over. */
export function parseRecipients(text: string | null): readonly ListedRecipient[] {
  if (text === null) return [];
  try {
    const read: unknown = JSON.parse(text);
    return Array.isArray(read) ? read.filter(isListed) : [];
  } catch {
    return [];
  }
}

function isListed(value: unknown): value is ListedRecipient {
  const { kind, route } = (value ?? {}) as Partial<ListedRecipient>;
  return typeof kind === "string" && typeof route?.name === "string" && Array.isArray(route.match);
}
