/** Schemas and error messages for the individual values in quorate.yaml. */
import { z } from "zod";

/** How the text of an environment variable becomes the value of a key. */
export type EnvKind = "integer" | "flag" | "text" | "word" | "nullable" | "list";

const ABSOLUTE = /^\/\S*$/;

export function leaf<T>(
  env: EnvKind,
  expected: string,
  accepts: (value: unknown) => boolean,
  shown = true,
): z.ZodCustom<T, T> {
  const isTextual = env !== "integer" && env !== "flag" && env !== "list";
  const describeValue = (value: unknown): string =>
    describe(expected, value, shown) + (isTextual ? quoteAdvice(value) : "");
  return z.custom<T>(accepts, { error: (issue) => describeValue(issue.input) }).meta({ env });
}

export function isText(value: unknown, pattern: RegExp): boolean {
  return typeof value === "string" && pattern.test(value);
}

export function integer(min: number, max: number): z.ZodCustom<number, number> {
  const isWithin = (value: unknown): boolean =>
    Number.isInteger(value) && (value as number) >= min && (value as number) <= max;
  return leaf("integer", `integer ${min}..${max}`, isWithin);
}

export function flag(): z.ZodCustom<boolean, boolean> {
  return leaf("flag", "true or false", (value) => typeof value === "boolean");
}

export function text(expected: string, pattern: RegExp): z.ZodCustom<string, string> {
  return leaf("text", expected, (value) => isText(value, pattern));
}

export function word<T extends string>(words: readonly T[]): z.ZodCustom<T, T> {
  return leaf("word", `one of ${words.join(", ")}`, (value) => words.some((one) => one === value));
}

export function nullable(
  expected: string,
  pattern: RegExp,
): z.ZodCustom<string | null, string | null> {
  const isGood = (value: unknown): boolean => value === null || isText(value, pattern);
  return leaf("nullable", `${expected} or null`, isGood);
}

export function list(expected: string, pattern: RegExp, min = 0): z.ZodCustom<string[], string[]> {
  const isGood = (value: unknown): boolean =>
    Array.isArray(value) && value.length >= min && value.every((item) => isText(item, pattern));
  return leaf("list", `list of ${min > 0 ? `at least ${min} ` : ""}${expected}`, isGood);
}

export function path(): z.ZodCustom<string, string> {
  return text("absolute path", ABSOLUTE);
}

export function pathOrNull(): z.ZodCustom<string | null, string | null> {
  return nullable("absolute path", ABSOLUTE);
}

export function paths(min = 0): z.ZodCustom<string[], string[]> {
  return list("absolute paths", ABSOLUTE, min);
}

/**
 * The schema of the path of a secret file. Error messages omit an invalid value, because the user
 * may have entered the secret itself instead of a path.
 */
export function secretFile(): z.ZodCustom<string | null, string | null> {
  const expected = "absolute path of a file that holds the secret, or null";
  const isGood = (value: unknown): boolean => value === null || isText(value, ABSOLUTE);
  return leaf("nullable", expected, isGood, false);
}

/**
 * Suggests quotes if the value is a number or a boolean, since YAML parses an unquoted 2024 or true
 * that way.
 */
function quoteAdvice(value: unknown): string {
  const isOther = typeof value === "number" || typeof value === "boolean";
  return isOther ? "; put it in quotes if it is a string" : "";
}

function describe(expected: string, value: unknown, shown: boolean): string {
  if (value === undefined) return `is missing; expected ${expected}`;
  if (!shown) return `expected ${expected}`;
  const got = JSON.stringify(value).replaceAll(/\/\/[^/@\s"]*@/g, "//[redacted]@");
  return `expected ${expected}, got ${got}`;
}
