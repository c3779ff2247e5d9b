/** Describes a JSON value once, for both its type and its validation. */

/** A list is written as `[item]`. With `oneOf`, an unknown value counts as the first one. */
export type Shaped<Shape> = Shape extends keyof Scalars
  ? Scalars[Shape]
  : Shape extends readonly [infer Item]
    ? readonly Shaped<Item>[]
    : Shape extends { readonly orNull: infer Value }
      ? Shaped<Value> | null
      : Shape extends { readonly oneOf: readonly (infer Choice)[] }
        ? Choice
        : { readonly [Key in keyof Shape]: Shaped<Shape[Key]> };

interface Scalars {
  string: string;
  number: number;
  boolean: boolean;
}

/** The upper limit on the length of lists and strings. */
const LENGTH_MAX = 65_536;

/**
 * Returns the value without its unknown keys. A missing list is empty, and a missing flag is false.
 * @throws TypeError if the value has another shape
 */
export function readShaped(shape: keyof Scalars | object, value: unknown): unknown {
  if (shape === "boolean") return value === true;
  if (shape === "number" && Number.isFinite(value)) return value;
  if (shape === "string" && typeof value === "string" && value.length <= LENGTH_MAX) return value;
  if (typeof shape === "string") throw new TypeError(`not a ${shape}`);
  if (Array.isArray(shape)) {
    if (value === undefined) return [];
    if (!Array.isArray(value) || value.length > LENGTH_MAX) throw new TypeError("not a list");
    return value.map((item) => readShaped(shape[0], item));
  }
  const { orNull, oneOf } = shape as { orNull?: object; oneOf?: readonly unknown[] };
  if (orNull !== undefined) return (value ?? null) === null ? null : readShaped(orNull, value);
  if (oneOf !== undefined) return oneOf.includes(value) ? value : oneOf[0];
  if (typeof value !== "object" || value === null) throw new TypeError("not an object");
  return Object.fromEntries(
    Object.entries(shape).map(([key, field]) => [key, readShaped(field, Reflect.get(value, key))]),
  );
}
