import { printable } from "@quorate/ocf";
import { OUTPUT_LENGTH_MAX } from "@quorate/runtime";

const SECRET_NAME = /pass|pwd|secret|token|community|key|cred/i;
const LENGTH_MIN = 3;

type Parameters = Readonly<Record<string, string>>;

/**
 * Puts `[redacted]` in place of the values of parameters whose names look secret. What agents say
 * may repeat what they were told.
 */
export function redact(text: string, parameters: Parameters): string {
  return secretsOf(parameters).reduce(
    (clean, value) => clean.replaceAll(value, "[redacted]"),
    text,
  );
}

/**
 * What an agent wrote to stderr, fit for logs, events and the CIB. Secrets go before anything is
 * cut, or half of one could stay. Output that has lost its start may begin within a secret.
 */
export function readableStderr(stderr: string, parameters: Parameters): string {
  const clean = redact(stderr, parameters);
  const longest = secretsOf(parameters)[0]?.length ?? 0;
  return printable(stderr.length < OUTPUT_LENGTH_MAX ? clean : clean.slice(longest));
}

/** The longest first: one that holds another must go before it, or its rest would stay. */
function secretsOf(parameters: Parameters): string[] {
  const secrets = Object.entries(parameters).filter(
    ([name, value]) => SECRET_NAME.test(name) && value.length >= LENGTH_MIN,
  );
  return secrets.map(([, value]) => value).toSorted((a, b) => b.length - a.length);
}
