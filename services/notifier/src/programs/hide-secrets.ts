/** Redacts secrets from server replies, which may echo them whole, truncated or encoded. */

const HIDDEN = "[redacted]";
/**
 * Server replies are cut to this length before they are searched for secrets. A secret that is cut
 * in half is still redacted, because fragments are matched too.
 */
const TEXT_LENGTH_MAX = 2_000;
/**
 * Minimum length of a secret's fragment to be redacted. Shorter fragments reveal almost nothing and
 * occur in many ordinary words.
 */
const PIECE_LENGTH_MIN = 6;
const SECRET_LENGTH_MIN = 3;

/** Replaces secrets, and fragments of them, with `[redacted]`. */
export function hideSecrets(text: string, secrets: readonly string[]): string {
  const known = secrets.filter(({ length }) => length >= SECRET_LENGTH_MIN);
  const answer = text.slice(0, TEXT_LENGTH_MAX);
  let clean = "";
  for (let at = 0; at < answer.length;) {
    const length = Math.max(0, ...known.map((secret) => pieceAt(answer, at, secret)));
    clean += length === 0 ? answer.charAt(at) : HIDDEN;
    at += Math.max(length, 1);
  }
  return clean.replaceAll(/(?:\[redacted\]){2,}/g, HIDDEN);
}

/**
 * Returns the length of the longest fragment of `secret` that appears in `text` at index `at`, or 0
 * if that fragment is too short to redact.
 */
function pieceAt(text: string, at: number, secret: string): number {
  let found = 0;
  for (
    let length = Math.min(secret.length, PIECE_LENGTH_MIN);
    at + length <= text.length;
    length++
  ) {
    if (!secret.includes(text.slice(at, at + length))) break;
    found = length;
  }
  return found;
}

/**
 * Returns the password in plain text and as encoded for SMTP AUTH PLAIN, AUTH LOGIN and HTTP Basic.
 */
export function formsOfLogin(user: string, password: string): readonly string[] {
  const encoded = [
    password,
    `\0${user}\0${password}`,
    `${user}\0${user}\0${password}`,
    `${user}:${password}`,
  ];
  return [password, ...encoded.map((text) => Buffer.from(text).toString("base64"))];
}
