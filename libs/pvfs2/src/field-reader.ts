/** Validates user-written values and collects the problems by field path. */

export type FieldPath = readonly (string | number)[];

export interface FieldProblem {
  readonly path: FieldPath;
  readonly message: string;
}

interface TextRule {
  readonly pattern: RegExp;
  /** The text that follows "expected" in the error message. */
  readonly expected: string;
}

/** The maximum length of a text field. Real names, paths and passwords are shorter. */
const TEXT_MAX = 4096;
/** The maximum number of parameters or outlets of one device. */
const ENTRIES_MAX = 256;

/**
 * Reads fields and collects their problems. An invalid field is read as an empty value, so that the
 * remaining fields can still be checked.
 */
export class FieldReader {
  readonly #problems: FieldProblem[] = [];

  get problems(): readonly FieldProblem[] {
    return this.#problems;
  }

  report(path: FieldPath, message: string): void {
    this.#problems.push({ path, message });
  }

  mapping(
    value: unknown,
    path: FieldPath,
    keys: { readonly required: readonly string[]; readonly optional: readonly string[] },
  ): Readonly<Record<string, unknown>> {
    const known = [...keys.required, ...keys.optional];
    if (!isMapping(value)) {
      this.report(path, `expected a mapping with ${keys.required.join(", ")}`);
      return Object.fromEntries(keys.required.map((key) => [key, ALREADY_REPORTED]));
    }
    const fields: Record<string, unknown> = {};
    for (const key of Object.keys(value)) {
      if (known.includes(key)) fields[key] = value[key];
      else this.report([...path, key], `unknown key; expected ${known.join(", ")}`);
    }
    for (const key of keys.required.filter((one) => !Object.hasOwn(fields, one))) {
      this.report([...path, key], "is missing");
      fields[key] = ALREADY_REPORTED;
    }
    return fields;
  }

  list(value: unknown, path: FieldPath, most: number): readonly (readonly [unknown, FieldPath])[] {
    if (value === ALREADY_REPORTED) return [];
    if (!Array.isArray(value)) {
      this.report(path, "expected a list");
      return [];
    }
    if (value.length > most) {
      this.report(path, `has ${value.length} entries; at most ${most} are accepted`);
      return [];
    }
    return value.map((item: unknown, at) => [item, [...path, at]] as const);
  }

  text(value: unknown, path: FieldPath, { pattern, expected }: TextRule): string {
    if (value === ALREADY_REPORTED) return "";
    if (typeof value === "string" && value.length <= TEXT_MAX && pattern.test(value)) return value;
    const got = typeof value === "string" ? `"${value.slice(0, 80)}"` : "a list or a mapping";
    this.report(path, `expected ${expected}, got ${value === "" ? "nothing" : got}`);
    return "";
  }

  /** Reads a mapping of names to strings. A list of strings is joined with commas. */
  texts(value: unknown, path: FieldPath): ReadonlyMap<string, string> {
    if (!isMapping(value) || Object.keys(value).length > ENTRIES_MAX) {
      this.report(path, `expected a mapping of at most ${ENTRIES_MAX} names to values`);
      return new Map();
    }
    const rule = { pattern: /^[^\p{Cc}]+$/u, expected: "a value on one line" };
    return new Map(
      Object.entries(value).map(([name, one]) => {
        const items: readonly unknown[] = Array.isArray(one) ? one : [one];
        const parts = items.map((item) => this.text(item, [...path, name], rule));
        if (!/^[\w.-]{1,64}$/.test(name)) this.report([...path, name], "is not a valid name");
        return [name, parts.join(",")];
      }),
    );
  }
}

/** Marks a field whose problem has already been reported. */
const ALREADY_REPORTED = Symbol("wrong");

function isMapping(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
