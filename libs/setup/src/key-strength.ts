/** Checks that an imported cluster's key is strong enough to derive the new secrets from. */

const LENGTH_MIN = 20;
/** Minimum number of distinct characters or bytes in a key. */
const DIFFERENT_MIN = 8;

/**
 * Returns why the key is weak, as a phrase that completes "the key ...", or null if the key is
 * strong. The phrase never includes the key.
 */
export function weaknessOfKey(key: string | Uint8Array): string | null {
  if (key.length === 0) return "is missing, so anyone can derive the new secrets";
  if (key.length < LENGTH_MIN) {
    return `has only ${key.length} characters, so the secrets derived from it can be guessed`;
  }
  if (new Set<string | number>(key).size >= DIFFERENT_MIN) return null;
  return "has too few distinct characters, so the secrets derived from it can be guessed";
}
