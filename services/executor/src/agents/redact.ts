/** Removes secrets from agent output, which may repeat the agent's parameters. */
import { parameterSecrets } from "@quorate/core";
import { printable } from "@quorate/ocf";
import { OUTPUT_LENGTH_MAX } from "@quorate/runtime";

/** Minimum length of a value to be redacted. Shorter values occur in too many ordinary words. */
export const LENGTH_MIN = 3;

type Parameters = Readonly<Record<string, string>>;

const NONE: ReadonlySet<string> = new Set();

/** Replaces the secrets among `parameters` by `[redacted]`. */
export function redact(
  text: string,
  parameters: Parameters,
  privateNames: ReadonlySet<string> = NONE,
): string {
  return secretsOf(parameters, privateNames).reduce(
    (clean, value) => clean.replaceAll(value, "[redacted]"),
    text,
  );
}

/**
 * Returns an agent's stderr without secrets or control characters, for logs, events and the CIB.
 */
export function readableStderr(stderr: string, parameters: Parameters): string {
  return printable(withoutSecrets(stderr, parameters, NONE));
}

/**
 * Redacts secrets from stderr. If the output was truncated, its first characters are dropped too,
 * because they may be the tail of a secret.
 */
export function withoutSecrets(
  stderr: string,
  parameters: Parameters,
  privateNames: ReadonlySet<string>,
): string {
  const clean = redact(stderr, parameters, privateNames);
  const longest = secretsOf(parameters, privateNames)[0]?.length ?? 0;
  return stderr.length < OUTPUT_LENGTH_MAX ? clean : clean.slice(longest);
}

function secretsOf(parameters: Parameters, privateNames: ReadonlySet<string>): string[] {
  const secrets = parameterSecrets(parameters, (name) => ({ isPrivate: privateNames.has(name) }));
  return secrets.filter(({ length }) => length >= LENGTH_MIN);
}
