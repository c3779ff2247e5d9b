/** Tells the cluster to whom this notifier delivers, so that every node can say how that goes. */
import { setTimeout as pause } from "node:timers/promises";
import { DOCUMENTS_LEVEL, QUORATE_ERRORS, isQuorateError } from "@quorate/core";
import { type ListedRecipient, RECIPIENTS_DOCUMENT, recipientsText } from "@quorate/notifier";
import type { ClusterClient } from "../cluster/cluster-client.ts";

export interface RecipientListParts {
  readonly recipients: readonly ListedRecipient[];
  readonly cluster: Pick<ClusterClient, "featureLevel" | "document" | "putDocument">;
  /** Who writes it. */
  readonly node: string;
  /** Another notifier delivers, or there are other recipients. */
  readonly end: AbortSignal;
}

const RETRY_MS = 5_000;

/**
 * Tries until it is written: without a majority, and beside releases before 0.3.0, it cannot be.
 * Never rejects.
 */
export async function tellRecipients(parts: RecipientListParts): Promise<void> {
  const { end } = parts;
  while (!end.aborted && !(await isTold(parts).catch(isFinal))) {
    await pause(RETRY_MS, undefined, { signal: end, ref: false }).catch(() => {});
  }
}

/** Each try would be an entry of the log. */
function isFinal(error: unknown): boolean {
  return isQuorateError(error) && !QUORATE_ERRORS[error.code].retryable;
}

async function isTold({ recipients, cluster, node: by }: RecipientListParts): Promise<boolean> {
  if ((await cluster.featureLevel()) < DOCUMENTS_LEVEL) return false;
  const text = recipientsText(recipients);
  const present = await cluster.document(RECIPIENTS_DOCUMENT);
  if (present.text === text) return true;
  await cluster.putDocument({ name: RECIPIENTS_DOCUMENT, expected: present.version, text, by });
  return true;
}
