/** Masks known secrets, and text that looks like a secret, in reports. Pure. */
import { SECRET_MASK, isSecretName } from "@quorate/core";

const LENGTH_MIN = 4;
/**
 * Matches values that are too common to mask throughout a report, even if a secret parameter has
 * such a value.
 */
const PLAIN = /^(?:true|false|yes|no|on|off|none|null|public|private|default|\d{1,5}|\*+)$/i;

/**
 * NAME and VALUE together match `name=value`, `name: value` and `"name": "value"`. VALUE does not
 * match absolute file paths, so such paths are not masked.
 */
const NAME = /(?<![\w-])([\w-]{1,80})\\?["']?\s{0,3}[=:]\s{0,3}\\?["']?/g;
const VALUE = /(?![/*[{]|null\b)[^\s"'\\,;&}]+/y;
/**
 * Patterns of text that looks like a secret, each with its replacement. The quantifiers are
 * bounded, so that long lines cannot cause slow backtracking.
 */
const PATTERNS: readonly (readonly [RegExp, string])[] = [
  [/(:\/\/)[^/\s"'@]{1,300}@/g, `$1${SECRET_MASK}@`],
  [/\b(Bearer|Basic)\s{1,3}[\w+/=.~-]{8,}/gi, `$1 ${SECRET_MASK}`],
  [/(--token[\s=]+)[^\s"']+/g, `$1${SECRET_MASK}`],
];
const PAIR = /(name=\\?"([^"\\]{1,100})\\?" value=\\?")([^"\\]*)/g;

export function secretHider(secrets: readonly string[]): (text: string) => string {
  const known = secrets.filter((one) => one.length >= LENGTH_MIN && !PLAIN.test(one));
  const forms = [...new Set(known.flatMap(formsOf))].toSorted((a, b) => b.length - a.length);
  const whole =
    forms.length === 0 ? null : new RegExp(forms.map((one) => RegExp.escape(one)).join("|"), "g");
  return (text) => {
    const clean = whole === null ? text : text.replaceAll(whole, SECRET_MASK);
    const pairs = clean.replaceAll(PAIR, (all, head: string, name: string) =>
      isSecretName(name) ? `${head}${SECRET_MASK}` : all,
    );
    const rest = PATTERNS.reduce((left, [pattern, mask]) => left.replaceAll(pattern, mask), pairs);
    return withoutNamedValues(rest);
  };
}

function withoutNamedValues(text: string): string {
  let clean = "";
  let copied = 0;
  for (const match of text.matchAll(NAME)) {
    // Do not mask the text after "key: ", because log messages use "key" as an ordinary word
    const isWord = match[0].startsWith("key: ");
    if (match.index < copied || isWord || !isSecretName(match[1]!)) continue;
    const start = match.index + match[0].length;
    VALUE.lastIndex = start;
    const [value] = VALUE.exec(text) ?? [];
    if (value === undefined) continue;
    clean += text.slice(copied, start) + SECRET_MASK;
    copied = start + value.length;
  }
  return clean + text.slice(copied);
}

/** Returns the secret as it would appear in plain text, JSON, XML, URLs and Base64. */
function formsOf(secret: string): readonly string[] {
  const json = JSON.stringify(secret).slice(1, -1);
  const xml = secret.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll('"', "&quot;");
  const base64 = btoa(String.fromCodePoint(...new TextEncoder().encode(secret)));
  const forms = [secret, json, xml, xml.replaceAll(">", "&gt;"), encodeURIComponent(secret)];
  return [...forms, base64, base64.replace(/=+$/, "")];
}
