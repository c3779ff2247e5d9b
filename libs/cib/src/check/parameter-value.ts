/** Values of parameters against the types that agents give in their meta-data. */

export interface TypedParameter {
  readonly type?: string;
  readonly options?: readonly string[];
  readonly default: string | null;
}

/** Agents in shell take all of them. */
const BOOLEAN = /^(?:true|false|yes|no|on|off|1|0|y|n|t|f)$/i;
const INTEGER = /^[+-]?\d+$/;
const TIME = /^\d+(?:\.\d+)?\s*[a-z]*$/i;

const TYPES: Readonly<Record<string, readonly [pattern: RegExp, expected: string]>> = {
  boolean: [BOOLEAN, "true or false"],
  integer: [INTEGER, "an integer"],
  second: [TIME, "a number of seconds"],
};

/** What the value should be; null: it is good, or nobody knows. */
export function expectedValue(
  { type = "string", options = [], default: usual }: TypedParameter,
  given: string,
): string | null {
  const value = given.trim();
  if (value === "") return null;
  if (options.length > 0) {
    const isListed = [usual, ...options].some((one) => one?.toLowerCase() === value.toLowerCase());
    return isListed ? null : `one of ${options.join(", ")}`;
  }
  const [pattern, expected] = Object.hasOwn(TYPES, type) ? TYPES[type]! : [];
  if (pattern === undefined || expected === undefined || pattern.test(value)) return null;
  // Some agents call a text an integer, and have one as their own default
  const isMeant = (usual ?? "") === "" || pattern.test(usual!.trim());
  return isMeant ? expected : null;
}
