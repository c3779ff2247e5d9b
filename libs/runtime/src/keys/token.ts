/**
 * Tokens that let a stranger in once he is expected: a new node that joins, a person who logs in.
 * A token is never stored. Each has the pin of the cluster's authority, so that whoever uses it
 * knows the right server before he sends anything, and a code that only holders of the cluster key
 * can make.
 *
 * Written in letters and digits, the bytes are: version (1), end in seconds since 1970 (4), pin
 * (16), code (16), purpose and name as text, checksum (4).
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
  /** In whole seconds. */
  readonly expiresAt: Date;
}

export interface Token extends Required<TokenContent> {
  /** First half of the SHA-256 of the authority's public key (SPKI). */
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
/** Without those that look alike: 0 and O, I and l. */
const DIGITS = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz";
const BASE = BigInt(DIGITS.length);

/** While a new cluster key goes round it is made with the former, which every node knows. */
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
 * What it says, to whoever has no key: nobody vouches for it yet.
 * @throws QuorateError QUORATE_USAGE when it is no token, mistyped or cut.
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

/** @throws QuorateError QUORATE_USAGE when it does not count here and now; the message says why. */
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
  const message = `the token expired at ${timeText(expiresAt)} (${clocks}): make a new one`;
  throw new QuorateError("QUORATE_USAGE", message);
}

const MISTYPED = "the token is mistyped or not complete: copy the whole of it again";
const NEWER = "the token was made by a newer version of Quorate: install the same version here";
const FOREIGN =
  "the token was made by another cluster, or before this one got new keys: make a new one";

function timeText(time: Date): string {
  return time
    .toISOString()
    .replace("T", " ")
    .replace(/\.\d+Z$/, " UTC");
}

/** How a token names the authority with this cluster key. */
function authorityPin(key: string): Buffer {
  return tokenPin(pinOf(createPublicKey(authorityKey(key))));
}

/** From the whole pin of an authority. */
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

/** Null: another character is in it, or it is too short or too long for a token. */
function decode(text: string): Buffer | null {
  if (text.length > LENGTH_MAX) return null;
  let value = 0n;
  for (const character of text) {
    const digit = DIGITS.indexOf(character);
    if (digit === -1) return null;
    value = value * BASE + BigInt(digit);
  }
  // The first byte is the version: below 16, and never 0
  const bytes = Buffer.from(`0${value.toString(16)}`, "hex");
  return bytes.length > TEXT_AT + CHECKSUM_BYTES ? bytes : null;
}
