/**
 * Publishes this notifier's recipient list to the cluster, so that every node can report the
 * recipients' status.
 */
import { setTimeout as pause } from "node:timers/promises";
import { QUORATE_ERRORS, isQuorateError } from "@quorate/core";
import { type ListedRecipient, RECIPIENTS_DOCUMENT, recipientsText } from "@quorate/notifier";
import type { ClusterClient } from "../cluster/cluster-client.ts";

export interface RecipientListParts {
  readonly recipients: readonly ListedRecipient[];
  readonly cluster: Pick<ClusterClient, "document" | "putDocument">;
  /** The local node, recorded as the author. */
  readonly node: string;
  /** Aborted when another notifier takes over or the recipients change. */
  readonly end: AbortSignal;
}

const RETRY_MS = 5_000;

/**
 * Writes the recipient list to the cluster, retrying until the write succeeds. The write needs
 * quorum. Never rejects.
 */
export async function publishRecipients(parts: RecipientListParts): Promise<void> {
  const { end } = parts;
  while (!end.aborted && !(await tryPublish(parts).catch(isFinal))) {
    await pause(RETRY_MS, undefined, { signal: end, ref: false }).catch(() => {});
  }
}

/** True if the error is permanent. Retrying would only add log entries. */
function isFinal(error: unknown): boolean {
  return isQuorateError(error) && !QUORATE_ERRORS[error.code].retryable;
}

async function tryPublish({ recipients, cluster, node: by }: RecipientListParts): Promise<boolean> {
  const text = recipientsText(recipients);
  const present = await cluster.document(RECIPIENTS_DOCUMENT);
  if (present.text === text) return true;
  await cluster.putDocument({ name: RECIPIENTS_DOCUMENT, expected: present.version, text, by });
  return true;
}
