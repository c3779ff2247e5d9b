/** Validates parameter values against the types in the agent's metadata. */

export interface TypedParameter {
  readonly type?: string;
  readonly options?: readonly string[];
  readonly default: string | null;
}

/** Shell agents accept all of these spellings. */
const BOOLEAN = /^(?:true|false|yes|no|on|off|1|0|y|n|t|f)$/i;
const INTEGER = /^[+-]?\d+$/;
const TIME = /^\d+(?:\.\d+)?\s*[a-z]*$/i;

const TYPES: Readonly<Record<string, readonly [pattern: RegExp, expected: string]>> = {
  boolean: [BOOLEAN, "true or false"],
  integer: [INTEGER, "an integer"],
  second: [TIME, "a number of seconds"],
};

/** Describes the expected value, or returns null if the value is valid or cannot be checked. */
export function expectedValue(
  { type = "string", options = [], default: defaultValue }: TypedParameter,
  given: string,
): string | null {
  const value = given.trim();
  if (value === "") return null;
  if (options.length > 0) {
    const isListed = [defaultValue, ...options].some(
      (one) => one?.toLowerCase() === value.toLowerCase(),
    );
    return isListed ? null : `one of ${options.join(", ")}`;
  }
  const [pattern, expected] = Object.hasOwn(TYPES, type) ? TYPES[type]! : [];
  if (pattern === undefined || expected === undefined || pattern.test(value)) return null;
  // Some agents declare the wrong type, so skip the type check if the agent's own default value
  // does not match the declared type.
  const isMeant = (defaultValue ?? "") === "" || pattern.test(defaultValue!.trim());
  return isMeant ? expected : null;
}
