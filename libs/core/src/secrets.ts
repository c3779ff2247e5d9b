/**
 * Decides which values are secrets. The same rule masks secrets in the CIB shown to
 * non-administrators, and in agent output, events, metrics and reports. The rule is documented in
 * docs/security.md.
 */

export const SECRET_MASK = "********";

const SECRET_PART = /passw(?:or)?d(?!less)|passphrase|secret|token|community|credential/;
const SECRET_WORD = /^(?:creds?|psk|pin)$|(?<!by|com)pass$|pwd?$/;
const KEY_WORD = /(?<!mon|don|tur|hot)key$/;
/** A parameter such as `password_file` or `token_timeout` describes a secret but holds none. */
const DESCRIBING_WORD = /(?:file|path|dir|directory|timeout)$/;

/**
 * Matches `name=` in free text. Names are limited to 80 characters, so that scanning takes linear
 * time.
 */
const ASSIGNMENT = /(?<![\w-])([\w-]{1,80})(\s{0,3}=\s{0,3})/g;
const LONG_OPTION = /(?<![\w-])--([\w-]{1,80})(\s{1,3})(?!-)/g;
const ASSIGNED_VALUE = /'[^']+'|"[^"]+"|[^\s,;&'"]+/y;
/**
 * Matches the password in a URL, which may contain `@` and `/`. Digits between the colon and a
 * slash are a port number, not a password.
 */
const URL_PASSWORD = /(:\/\/[^\s:/@]{0,200}:)(?!\d{1,5}\/)\S{1,300}(?=@)/g;
const URL_TOKEN = /(\bhttps?:\/\/)[^\s:/@]{1,300}(?=@)/gi;
const AUTHORIZATION = /(\b(?:Bearer|Basic)\s{1,3})[\w+/=.~-]{8,}/g;
const URL_PATH = /(\bhttps?:\/\/[^\s/?"',]{1,300}[/?])[^\s"']+/gi;

/** True for `passwd`, `ipmi_password`, `bindpw`, `apiKey` and similar names. */
export function isSecretName(name: string): boolean {
  const plain = name.replaceAll(/(?<=[a-z])(?=[A-Z])/g, "_").toLowerCase();
  const words = plain.split(/[^a-z]+/).filter((word) => word !== "");
  const last = words.at(-1) ?? "";
  if (DESCRIBING_WORD.test(last)) return false;
  return (
    SECRET_PART.test(name.toLowerCase()) ||
    KEY_WORD.test(last) ||
    words.some((word) => SECRET_WORD.test(word))
  );
}

export interface ValueContext {
  /**
   * If true, the value is a secret regardless of the parameter's name, for example because the
   * agent marks the parameter as private.
   */
  readonly isPrivate?: boolean;
  /**
   * If true, HTTP URLs in the value are webhooks, so their paths are credentials and are masked.
   */
  readonly isWebhook?: boolean;
}

export interface MaskedValue {
  readonly text: string;
  /** The parts that were replaced by the mask. */
  readonly secrets: readonly string[];
}

/**
 * Masks the value of the parameter `name`. If the parameter is a secret, the whole value is masked;
 * otherwise only credentials embedded in the value are.
 */
export function maskValue(name: string, value: string, context: ValueContext = {}): MaskedValue {
  if (context.isPrivate === true || isSecretName(name))
    return { text: SECRET_MASK, secrets: [value] };
  const secrets: string[] = [];
  const mask = (match: string, prefix: string): string => {
    secrets.push(match.slice(prefix.length));
    return prefix + SECRET_MASK;
  };
  const isWebhook = context.isWebhook === true || /hook/i.test(name);
  const patterns = [URL_PASSWORD, URL_TOKEN, AUTHORIZATION, ...(isWebhook ? [URL_PATH] : [])];
  let text = patterns.reduce((rest, pattern) => rest.replaceAll(pattern, mask), value);
  for (const pattern of [ASSIGNMENT, LONG_OPTION]) text = maskAssigned(text, pattern, secrets);
  return { text, secrets: secrets.filter((secret) => secret !== SECRET_MASK) };
}

/**
 * Masks the value after each secret name that `pattern` finds, and appends the original value to
 * `secrets`.
 */
function maskAssigned(text: string, pattern: RegExp, secrets: string[]): string {
  let masked = "";
  let copied = 0;
  for (const match of text.matchAll(pattern)) {
    if (match.index < copied || !isSecretName(match[1]!)) continue;
    const start = match.index + match[0].length;
    ASSIGNED_VALUE.lastIndex = start;
    const [value] = ASSIGNED_VALUE.exec(text) ?? [];
    if (value === undefined) continue;
    secrets.push(value.replace(/^(["'])(.*)\1$/s, "$2"));
    masked += text.slice(copied, start) + SECRET_MASK;
    copied = start + value.length;
  }
  return masked + text.slice(copied);
}

/**
 * Returns the secrets in an agent's parameters, to be removed from its output. They are sorted
 * longest first: if one secret contains another, masking the shorter one first would leave part of
 * the longer one visible.
 */
export function parameterSecrets(
  parameters: Readonly<Record<string, string>>,
  contextOf: (name: string) => ValueContext = () => ({}),
): string[] {
  return Object.entries(parameters)
    .flatMap(([name, value]) => maskValue(name, value, contextOf(name)).secrets)
    .toSorted((a, b) => b.length - a.length);
}
