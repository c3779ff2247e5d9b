/**
 * What one command of crmsh becomes here: other command lines, or a word on what to do instead.
 * Pure.
 */

export interface Word {
  /** What stands behind it, as its usage line shows it. */
  readonly usage: string;
  /** Null: the arguments do not fit. */
  readonly make: (args: readonly string[]) => Meaning | null;
}

export type Meaning =
  /** Arguments of `quorate`, one call after the other while they succeed. */
  | { readonly kind: "calls"; readonly calls: readonly (readonly string[])[] }
  | { readonly kind: "refused"; readonly instead: string };

export function calls(...all: readonly (readonly string[])[]): Meaning {
  return { kind: "calls", calls: all };
}

/** One of Pacemaker's tools. Null and undefined are left out. */
export function tool(name: string, ...args: readonly (string | null | undefined)[]): string[] {
  return ["crm", name, ...args.filter((arg): arg is string => typeof arg === "string")];
}

export function refused(instead: string): Word {
  return { usage: "...", make: () => ({ kind: "refused", instead }) };
}

/** `set NAME VALUE`, `delete NAME` or `show NAME`, of an attribute. */
export function readAttributeWords(args: readonly string[]): {
  readonly verb: "delete" | "set" | "show";
  readonly name: string;
  readonly value: string;
} | null {
  const [verb = "", name = "", value = "", ...more] = args;
  const count = verb === "set" ? 3 : 2;
  if (!["delete", "set", "show"].includes(verb) || args.length !== count || more.length > 0)
    return null;
  return { verb: verb as "delete" | "set" | "show", name, value };
}
