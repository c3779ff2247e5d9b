/**
 * The replicated `recipients` document. The active notifier writes it, so that every node can list
 * the recipients and their filters.
 */
import type { Route } from "./routing.ts";

export interface ListedRecipient {
  /** The sink kind, such as `email` or `webhook`. */
  readonly kind: string;
  readonly route: Route;
}

export const RECIPIENTS_DOCUMENT = "recipients";

/**
 * Serialises the list deterministically, because the document is rewritten whenever its text
 * changes.
 */
export function recipientsText(recipients: readonly ListedRecipient[]): string {
  const plain = recipients.map(({ kind, route }) => ({ kind, route }));
  return `${JSON.stringify(plain, null, 2)}\n`;
}

/**
 * Parses the document; `text` is null if it has not been written yet. Skips entries in an unknown
 * format, which a later version may write.
 */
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
