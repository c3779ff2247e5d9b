/**
 * Tokens that admit a joining node or a user who logs in. A token is never stored. It contains the
 * pin of the cluster's CA, so that the client can verify the server before sending anything, and an
 * HMAC that only holders of the cluster key can compute.
 *
 * The base58-encoded bytes are: version (1), expiry in Unix seconds (4), pin (16), HMAC (16),
 * purpose and name as text, checksum (4).
 */
import { createHash, createHmac, createPublicKey, timingSafeEqual } from "node:crypto";
import { QuorateError } from "@quorate/core";
import { authorityKey, commonKeyOf, pinOf, tokenKey, validKeysOf } from "./derived-keys.ts";
import type { KeyRing } from "./key-ring.ts";

export type TokenPurpose = "join" | "login";

export interface TokenContent {
  readonly purpose: TokenPurpose;
  /** The user that a login token is for, or the id of a join token. Default: empty. */
  readonly name?: string;
  /** Truncated to whole seconds. */
  readonly expiresAt: Date;
}

export interface Token extends Required<TokenContent> {
  /** The first half of the SHA-256 of the cluster CA's public key (SPKI). */
  readonly pin: Buffer;
}

const VERSION = 1;
const PIN_BYTES = 16;
const CODE_BYTES = 16;
const CHECKSUM_BYTES = 4;
const PIN_AT = 5;
const CODE_AT: number = PIN_AT + PIN_BYTES;
const TEXT_AT: number = CODE_AT + CODE_BYTES;
const LENGTH_MAX = 500;
/** The base58 alphabet, which omits the look-alikes 0, O, I and l. */
const DIGITS = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz";
const BASE = BigInt(DIGITS.length);

/**
 * Creates a token. During a key rotation the token is signed with the previous key, which every
 * node has.
 */
export function makeToken(options: TokenContent & { readonly ring: KeyRing }): string {
  const { ring, purpose, name = "", expiresAt } = options;
  const key = commonKeyOf(ring);
  const head = Buffer.alloc(PIN_AT);
  head.writeUInt8(VERSION);
  head.writeUInt32BE(Math.floor(expiresAt.getTime() / 1_000), 1);
  const text = Buffer.from(`${purpose} ${name}`.trimEnd());
  const pin = authorityPin(key);
  const body = Buffer.concat([head, pin, codeOf(key, head, text), text]);
  return encode(Buffer.concat([body, checksumOf(body)]));
}

/**
 * Decodes a token without authenticating it, which needs no key.
 * @throws QuorateError QUORATE_USAGE if the token is malformed, mistyped or truncated.
 */
export function readToken(text: string): Token {
  const bytes = decode(text.trim());
  const body = bytes?.subarray(0, -CHECKSUM_BYTES);
  if (!bytes || !body || !checksumOf(body).equals(bytes.subarray(-CHECKSUM_BYTES))) {
    throw new QuorateError("QUORATE_USAGE", MISTYPED);
  }
  const [purpose = "", ...name] = body.toString("utf8", TEXT_AT).split(" ");
  if (body[0] !== VERSION || !isPurpose(purpose)) throw new QuorateError("QUORATE_USAGE", NEWER);
  return {
    purpose,
    name: name.join(" "),
    expiresAt: new Date(body.readUInt32BE(1) * 1_000),
    pin: body.subarray(PIN_AT, CODE_AT),
  };
}

/**
 * @throws QuorateError QUORATE_USAGE if the token is from another cluster, has expired, or is for
 *   another purpose.
 */
export function checkToken(
  ring: KeyRing,
  text: string,
  wanted: { readonly purpose: TokenPurpose; readonly now: Date },
): Token {
  const token = readToken(text);
  const bytes = decode(text.trim())!;
  const content = [bytes.subarray(0, PIN_AT), bytes.subarray(TEXT_AT, -CHECKSUM_BYTES)] as const;
  const code = bytes.subarray(CODE_AT, TEXT_AT);
  const isOurs = validKeysOf(ring).some((key) => timingSafeEqual(codeOf(key, ...content), code));
  if (!isOurs) throw new QuorateError("QUORATE_USAGE", FOREIGN);
  if (token.purpose !== wanted.purpose) {
    const message = `this token is for \`quorate ${token.purpose}\`, not for \`quorate ${wanted.purpose}\``;
    throw new QuorateError("QUORATE_USAGE", message);
  }
  refuseExpired(token, wanted.now);
  return token;
}

/** @throws QuorateError QUORATE_USAGE */
function refuseExpired({ expiresAt }: Pick<Token, "expiresAt">, now: Date): void {
  if (now < expiresAt) return;
  const clocks = `it is ${timeText(now)} on this machine`;
  const message = `the token expired at ${timeText(expiresAt)} (${clocks}): create a new one`;
  throw new QuorateError("QUORATE_USAGE", message);
}

const MISTYPED = "the token is mistyped or incomplete: copy all of it again";
const NEWER = "the token was issued by a newer version of Quorate: install the same version here";
const FOREIGN =
  "the token was issued by another cluster, or before the cluster key changed: create a new one";

function timeText(time: Date): string {
  return time
    .toISOString()
    .replace("T", " ")
    .replace(/\.\d+Z$/, " UTC");
}

/** Returns the public key hash ("pin") that tokens carry for the CA of this cluster key. */
function authorityPin(key: string): Buffer {
  return tokenPin(pinOf(createPublicKey(authorityKey(key))));
}

/** Truncates the hash of a CA's public key to the length used in tokens. */
export function tokenPin(pin: Buffer): Buffer {
  return pin.subarray(0, PIN_BYTES);
}

function codeOf(key: string, head: Buffer, text: Buffer): Buffer {
  const code = createHmac("sha256", tokenKey(key)).update(head).update(text).digest();
  return code.subarray(0, CODE_BYTES);
}

function checksumOf(body: Buffer): Buffer {
  return createHash("sha256").update(body).digest().subarray(0, CHECKSUM_BYTES);
}

function isPurpose(text: string): text is TokenPurpose {
  return text === "join" || text === "login";
}

function encode(bytes: Buffer): string {
  let rest = BigInt(`0x${bytes.toString("hex")}`);
  let text = "";
  for (; rest > 0n; rest /= BASE) text = DIGITS.charAt(Number(rest % BASE)) + text;
  return text;
}

/** Returns null if the text has an invalid character or the wrong length. */
function decode(text: string): Buffer | null {
  if (text.length > LENGTH_MAX) return null;
  let value = 0n;
  for (const character of text) {
    const digit = DIGITS.indexOf(character);
    if (digit === -1) return null;
    value = value * BASE + BigInt(digit);
  }
  // Restore the leading hex zero: the first byte is the version, which is between 1 and 15.
  const bytes = Buffer.from(`0${value.toString(16)}`, "hex");
  return bytes.length > TEXT_AT + CHECKSUM_BYTES ? bytes : null;
}
