/**
 * Signs webhooks according to Standard Webhooks 1.0. That signature covers the id, the time and the
 * body, which prevents replays. A second header, `Quorate-Signature`, covers only the body and is
 * kept for existing receivers.
 */
import { createHmac } from "node:crypto";

export interface SignedCall {
  readonly id: string;
  readonly atMs: number;
  readonly body: string;
}

const PREFIX = "whsec_";

/**
 * Returns the headers for a webhook request. `secret` is either `whsec_` followed by base64, or any
 * text. If `secret` is null, the request is not signed.
 */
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
  const bodySignature = createHmac("sha256", secret).update(body).digest("hex");
  return {
    ...head,
    "webhook-signature": `v1,${signature}`,
    "quorate-signature": `sha256=${bodySignature}`,
  };
}
