/** Schedules a mutated CIB. The result is a decision, an error message, or an exception (a bug). */
import { parseCib } from "@quorate/cib";
import { schedule } from "../src/index.ts";

export type FuzzAnswer =
  | { readonly kind: "decided" }
  /** `message` is the first error with its position. An empty message indicates a bug. */
  | { readonly kind: "refused"; readonly message: string }
  | { readonly kind: "thrown"; readonly stack: string };

export function scheduleMutated(text: string, nowMs: number): FuzzAnswer {
  try {
    const loaded = parseCib(text);
    if (!loaded.ok) {
      const error = loaded.error.issues.find(({ severity }) => severity === "error");
      return {
        kind: "refused",
        message:
          error == null || error.place === null
            ? ""
            : `${error.place.line}:${error.place.column} ${error.path} ${error.message}`,
      };
    }
    JSON.stringify(schedule(loaded.value.cib, nowMs));
    return { kind: "decided" };
  } catch (error) {
    return {
      kind: "thrown",
      stack: error instanceof Error ? (error.stack ?? error.message) : String(error),
    };
  }
}
