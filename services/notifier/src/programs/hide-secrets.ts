/** What servers answer may repeat what they were told, whole or cut somewhere, plain or encoded. */

const HIDDEN = "[redacted]";
/** Answers are cut before they are searched: pieces of a secret are found too. */
const TEXT_LENGTH_MAX = 2_000;
/** A shorter piece of a secret tells next to nothing, and stands in many words. */
const PIECE_LENGTH_MIN = 6;
const SECRET_LENGTH_MIN = 3;

/** The text without the secrets, and without pieces of them. */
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

/** Length of the longest piece of the secret that begins there; 0: none that matters. */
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
 * A login as SMTP and HTTP send it: by itself, and in the encodings of AUTH PLAIN, AUTH LOGIN and
 * Basic.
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
