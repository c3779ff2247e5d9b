/** The replicated document `consoles`: a JSON object with the web console's URL on each node. */
import type { NodeName } from "./ids.ts";

export const CONSOLES_DOCUMENT = "consoles";

/** The URLs become links, so anything but a plain HTTP or HTTPS URL is dropped. */
export function parseConsoleUrls(text: string | null): Map<NodeName, string> {
  try {
    const entries = Object.entries(JSON.parse(text ?? "{}") as Record<string, string>);
    return new Map(entries.filter(([, url]) => isConsoleUrl(url)));
  } catch {
    return new Map();
  }
}

/** True for an HTTP or HTTPS URL that ends in a slash, without credentials, query or fragment. */
export function isConsoleUrl(value: unknown): boolean {
  return typeof value === "string" && /^https?:\/\/[\w.:[\]-]+\/(?:[\w.~-]+\/)*$/.test(value);
}
