/**
 * Lenient parsing: accepts keys in any case, quoted numbers, `yes` and `no`, and a single string
 * for a list. Also suggests corrections for unknown keys.
 */
import { editDistance } from "@quorate/core";
import type { EnvKind } from "@quorate/setup";
import { z } from "zod";
import { type ConfigPath, dottedPath } from "./config-path.ts";

type Schema = z.core.$ZodType;
type Shape = Readonly<Record<string, Schema>>;

/** Normalizes a value for the schema. Anything unrecognized is left for the schema to report. */
export function normalize(schema: Schema, value: unknown): unknown {
  const kind = z.globalRegistry.get(schema)?.["env"] as EnvKind | undefined;
  if (kind !== undefined) return normalizeScalar(kind, value);
  const inner = unwrapped(schema);
  if (inner !== schema) return normalize(inner, value);
  if (inner instanceof z.ZodArray) {
    return Array.isArray(value) ? value.map((item) => normalize(inner.element, item)) : value;
  }
  const shape = shapeOf(inner);
  if (shape === null || !isMapping(value)) return value;
  const entries = Object.entries(value).map(([key, child]) => {
    const known = normalizeKey(shape, key, value);
    return [known, shape[known] === undefined ? child : normalize(shape[known], child)];
  });
  return Object.fromEntries(entries) as unknown;
}

function normalizeScalar(kind: EnvKind, value: unknown): unknown {
  if (typeof value !== "string") return value;
  if (kind !== "list") return envValue(kind, value);
  return value === "" ? value : [value];
}

/**
 * Converts a string to the key's type. An invalid string is returned unchanged, so that schema
 * validation reports it.
 */
export function envValue(kind: EnvKind, text: string): unknown {
  switch (kind) {
    case "integer":
      return /^-?\d{1,15}$/.test(text) ? Number(text) : text;
    case "flag":
      if (/^(?:true|yes|on)$/i.test(text)) return true;
      return /^(?:false|no|off)$/i.test(text) ? false : text;
    case "nullable":
      return text === "" || text === "null" ? null : text;
    case "list":
      return text.split(",").map((item) => item.trim());
    case "word":
      return text.toLowerCase();
    case "text":
      return text;
  }
}

/**
 * Corrects the letter case of a key to match the schema, unless the correctly spelled key is also
 * present.
 */
function normalizeKey(shape: Shape, key: string, siblings: Readonly<Record<string, unknown>>) {
  if (Object.hasOwn(shape, key)) return key;
  const small = key.toLowerCase();
  const known = Object.keys(shape).find((name) => name.toLowerCase() === small);
  return known === undefined || Object.hasOwn(siblings, known) ? key : known;
}

/** Returns a hint for the unknown key at `path`, such as `; did you mean "deadTimeMs"?`. */
export function keyAdvice(schema: Schema, path: ConfigPath): string {
  const key = String(path.at(-1));
  const section = path.slice(0, -1).filter((part) => typeof part === "string");
  const here = Object.keys(shapeAt(schema, section) ?? {});
  if (here.includes(key)) return " for an entry of this kind";
  const near = nearestKey(key, here);
  if (near !== null) return `; did you mean "${near}"?`;
  const elsewhere = allKeys(schema).filter((known) => known.at(-1) === key);
  const [place] = elsewhere;
  if (place !== undefined && elsewhere.length === 1) {
    return `; it belongs ${place.length > 1 ? `under ${dottedPath(place.slice(0, -1))}` : "at the top level"}`;
  }
  return here.length === 0 ? "" : `; valid keys: ${here.join(", ")}`;
}

function nearestKey(given: string, known: readonly string[]): string | null {
  const plain = given.toLowerCase().replaceAll(/[_-]/g, "");
  const [nearest] = known
    .map((key) => ({ key, distance: distanceOf(plain, key.toLowerCase()) }))
    .filter(({ key, distance }) => distance <= Math.max(1, Math.floor(key.length / 3)))
    .toSorted((a, b) => a.distance - b.distance);
  return nearest?.key ?? null;
}

/**
 * Returns the edit distance, except that the distance is 1 if either string is a prefix, suffix or
 * anagram of the other.
 */
function distanceOf(given: string, key: string): number {
  const [short, long] = given.length < key.length ? [given, key] : [key, given];
  const isPart = short.length > 2 && (long.startsWith(short) || long.endsWith(short));
  const isMixed = lettersOf(given) === lettersOf(key);
  return isPart || isMixed ? Math.min(1, editDistance(given, key)) : editDistance(given, key);
}

function lettersOf(word: string): string {
  return word.split("").toSorted().join("");
}

function shapeAt(schema: Schema, section: readonly string[]): Shape | null {
  const inner = unwrapped(schema);
  if (inner instanceof z.ZodArray) return shapeAt(inner.element, section);
  const shape = shapeOf(inner);
  const [key, ...rest] = section;
  if (key === undefined || shape === null) return shape;
  const child = shape[key];
  return child === undefined ? null : shapeAt(child, rest);
}

/**
 * Returns an object schema's keys and their schemas. For a discriminated union, returns the keys of
 * all variants.
 */
function shapeOf(schema: Schema): Shape | null {
  if (schema instanceof z.ZodObject) return schema.shape as Shape;
  if (!(schema instanceof z.ZodDiscriminatedUnion)) return null;
  const shapes = (schema.options as readonly Schema[]).map((option) => shapeOf(option) ?? {});
  return Object.assign({}, ...shapes) as Shape;
}

function unwrapped(schema: Schema): Schema {
  const isWrapper =
    schema instanceof z.ZodDefault ||
    schema instanceof z.ZodPrefault ||
    schema instanceof z.ZodOptional;
  return isWrapper ? unwrapped(schema.def.innerType) : schema;
}

function allKeys(schema: Schema, above: readonly string[] = []): (readonly string[])[] {
  const inner = unwrapped(schema);
  if (inner instanceof z.ZodArray) return allKeys(inner.element, above);
  return Object.entries(shapeOf(inner) ?? {}).flatMap(([key, child]) => {
    const path = [...above, key];
    return [path, ...allKeys(child, path)];
  });
}

function isMapping(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
