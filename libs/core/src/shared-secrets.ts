/** The text of a shared secret's document, and the rules for its name and value. */
import { isValidSecretName } from "./secret-reference.ts";
import { sharedItems } from "./shared-items.ts";

export interface SharedSecret {
  readonly value: string;
  /** The user who set it. */
  readonly by: string;
  readonly atMs: number;
  /** The index of the log entry that set it. */
  readonly version: number;
}

/** In characters. The document's limit has room for a value that is escaped throughout. */
export const SECRET_LENGTH_MAX = 4_096;

export function secretText({ value, by, atMs }: Omit<SharedSecret, "version">): string {
  return JSON.stringify({ value, by, atMs });
}

/** Returns the secrets among the replicated documents, by name. Only `secretText` writes them. */
export function sharedSecrets(
  documents: ReadonlyMap<string, { readonly version: number; readonly text: string }>,
): ReadonlyMap<string, SharedSecret> {
  return new Map(
    [...sharedItems(documents, "secret")].map(([name, { version, text }]) => [
      name,
      { ...(JSON.parse(text) as Omit<SharedSecret, "version">), version },
    ]),
  );
}

/** The message omits the name, which may be a password that was typed in its place. */
export function secretNameProblem(name: string): string | null {
  return isValidSecretName(name)
    ? null
    : "the name of a secret has 1 to 64 letters, digits, dots, hyphens or underscores, " +
        "and begins with a letter or digit";
}

/** Says why a value cannot be shared, without quoting it. Returns null if it can. */
export function secretValueProblem(value: string): string | null {
  if (value.trim() === "") return "the secret is empty";
  if (/[\r\n]/.test(value))
    return "a secret is one line, but this has several. Share a key with `quorate file push`";
  if (value.length > SECRET_LENGTH_MAX)
    return `a secret has at most ${SECRET_LENGTH_MAX} characters, but this has ${value.length}`;
  // A NUL would cut the value short, and an escape sequence is an accident that nobody can see
  return /[^\P{Cc}\t]/u.test(value) ? "the secret contains a control character" : null;
}
