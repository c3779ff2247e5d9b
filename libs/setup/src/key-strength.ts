/** Checks that a secret is strong enough to derive a cluster's keys from. */

const LENGTH_MIN = 20;
/** The minimum number of distinct characters, and of distinct steps from one to the next. */
const VARIETY_MIN = 8;
/** Random base64 of 32 bytes has about 22 words and numbers, and a passphrase about five. */
const WORDS_MIN = 10;
const WORD = /[A-Z]?[a-z]+|[A-Z]+|\d+/g;
/** Includes a UUID, and the line that md5sum prints. */
const HEXADECIMAL = /^[\da-f\s-]+$/i;
const PRINTABLE = /^[\s!-~]*$/;

/**
 * The secrets that anyone would try first. Never remove one: the list also identifies the cluster
 * keys that releases up to 0.8.0 derived from them.
 */
export const PUBLISHED_SECRETS: readonly string[] = [
  // Heartbeat's `crc`, and Corosync without a key
  "",
  // The examples in the PVFS2 paper of 2007, and in earlier versions of our manual
  "dcdebc13c41977eac8cca0023266a8b16d234262",
  "0f8e5b1c7a9d42638be07f15c4a6d2903e7b8c51",
  // Heartbeat's sample file, and how-tos
  "HI!",
  "Hello!",
  "PutYourSuperSecretKeyHere",
  "heartbeat",
  "password",
  "secret",
  // Heartbeat's guide pipes `openssl md5` into authkeys, where this label then becomes the key
  "(stdin)=",
  "MD5(stdin)=",
  "SHA1(stdin)=",
  // MD5, SHA-1 and SHA-256 of nothing, which such a pipe yields if its first command fails
  "d41d8cd98f00b204e9800998ecf8427e",
  "da39a3ee5e6b4b0d3255bfef95601890afd80709",
  "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
  // The placeholder in deploy/nats-server.conf
  "CHANGE-ME",
];

/**
 * Returns why the key is weak, as a phrase that completes "the key ...", or null if it looks
 * random. The phrase never includes the key.
 */
export function weaknessOfKey(key: string | Uint8Array): string | null {
  const whole =
    typeof key === "string" ? key : Array.from(key, (byte) => String.fromCharCode(byte)).join("");
  const isText = typeof key === "string" || PRINTABLE.test(whole);
  const text = isText ? whole.trim() : whole;
  if (text === "") return "is missing";
  if (text.length < LENGTH_MIN) return `has fewer than ${LENGTH_MIN} characters`;
  // Quotes, a label or a file name around an example add nothing secret
  const examples = PUBLISHED_SECRETS.filter((one) => one.length >= LENGTH_MIN);
  if (examples.some((one) => text.toLowerCase().includes(one.toLowerCase())))
    return "is a published example";
  const codes = Array.from(text, (character) => character.charCodeAt(0));
  const steps = codes.slice(1).map((code, at) => code - codes[at]!);
  if (Math.min(new Set(codes).size, new Set(steps).size) < VARIETY_MIN)
    return "is a simple pattern";
  const isPhrase = isText && !HEXADECIMAL.test(text) && (text.match(WORD)?.length ?? 0) < WORDS_MIN;
  return isPhrase ? "looks like a passphrase" : null;
}
