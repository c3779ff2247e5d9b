/**
 * Signatures of webhooks, as Standard Webhooks 1.0 has them: over the id, the time and the body, so
 * that a recorded call cannot be played again. `Quorate-Signature`, over the body alone, stays for
 * those who check it.
 */
import { createHmac } from "node:crypto";

export interface SignedCall {
  readonly id: string;
  readonly atMs: number;
  readonly body: string;
}

const PREFIX = "whsec_";

/** `secret`: `whsec_` and base64, as other senders give it, or any text. Null: not signed. */
export function signedHeaders(
  { id, atMs, body }: SignedCall,
  secret: string | null,
): Readonly<Record<string, string>> {
  const seconds = String(Math.floor(atMs / 1_000));
  const head = { "webhook-id": id, "webhook-timestamp": seconds, "quorate-timestamp": seconds };
  if (secret === null) return head;
  const key = secret.startsWith(PREFIX)
    ? Buffer.from(secret.slice(PREFIX.length), "base64")
    : Buffer.from(secret);
  const signature = createHmac("sha256", key).update(`${id}.${seconds}.${body}`).digest("base64");
  const former = createHmac("sha256", secret).update(body).digest("hex");
  return {
    ...head,
    "webhook-signature": `v1,${signature}`,
    "quorate-signature": `sha256=${former}`,
  };
}
