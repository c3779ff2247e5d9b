/**
 * Takes secrets out of texts that leave the machine: those that are known, and what looks like one.
 * Pure.
 */
import { type XmlElement, SECRET_MASK, attribute, descendants, isSecretName } from "@quorate/cib";

const LENGTH_MIN = 4;
/** Values that people give to parameters with such names, and that stand everywhere. */
const PLAIN = /^(?:true|false|yes|no|on|off|none|null|public|private|default|\d{1,5}|\*+)$/i;
/** More names than commands mask on a terminal: agents of others have their own. */
const SECRET_NAME = /pass|pwd|secret|token|community|cred|(?:^|[_-])key$/i;

const WORDS = "passw(?:or)?d|passphrase|pwd|secret|token|community";
/** `name=value`, `"name": "value"`. A path names a file, which is no secret. */
const WRITTEN = new RegExp(
  String.raw`((?:${WORDS})[\w-]{0,40}\\?["']?\s{0,3}[=:]\s{0,3}\\?["']?)` +
    String.raw`(?![/*[{]|null\b)[^\s"'\\,;&}]+`,
  "gi",
);
/** Each part has a limit: a long line takes no longer for its length. */
const PATTERNS: readonly (readonly [RegExp, string])[] = [
  [/(:\/\/)[^/\s"'@]{1,300}@/g, `$1${SECRET_MASK}@`],
  [/\b(Bearer|Basic)\s{1,3}[\w+/=.~-]{8,}/gi, `$1 ${SECRET_MASK}`],
  [/(--token[\s=]+)[^\s"']+/g, `$1${SECRET_MASK}`],
  [WRITTEN, `$1${SECRET_MASK}`],
];
const PAIR = /(name=\\?"([^"\\]{1,100})\\?" value=\\?")([^"\\]*)/g;

/** Values of secret parameters, wherever they stand in the configuration. */
export function secretsOfCib(root: XmlElement): readonly string[] {
  return [...descendants(root)].flatMap((element) => {
    const name = element.name === "nvpair" ? (attribute(element, "name") ?? "") : "";
    const isSecret = isSecretName(name) || SECRET_NAME.test(name);
    return isSecret ? [attribute(element, "value") ?? ""] : [];
  });
}

export function secretHider(secrets: readonly string[]): (text: string) => string {
  const known = secrets.filter((one) => one.length >= LENGTH_MIN && !PLAIN.test(one));
  const forms = [...new Set(known.flatMap(formsOf))].toSorted((a, b) => b.length - a.length);
  const whole = forms.length === 0 ? null : new RegExp(forms.map(escaped).join("|"), "g");
  return (text) => {
    const clean = whole === null ? text : text.replaceAll(whole, SECRET_MASK);
    const pairs = clean.replaceAll(PAIR, (all, head: string, name: string) =>
      isSecretName(name) ? `${head}${SECRET_MASK}` : all,
    );
    return PATTERNS.reduce((left, [pattern, mask]) => left.replaceAll(pattern, mask), pairs);
  };
}

/** As it stands in JSON, XML, addresses and logins. */
function formsOf(secret: string): readonly string[] {
  const json = JSON.stringify(secret).slice(1, -1);
  const xml = secret.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll('"', "&quot;");
  const base64 = btoa(String.fromCodePoint(...new TextEncoder().encode(secret)));
  const forms = [secret, json, xml, xml.replaceAll(">", "&gt;"), encodeURIComponent(secret)];
  return [...forms, base64, base64.replace(/=+$/, "")];
}

function escaped(text: string): string {
  return text.replaceAll(/[\\^$.*+?()[\]{}|/-]/g, String.raw`\$&`);
}
