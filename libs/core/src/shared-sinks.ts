/** The replicated document with the cluster-wide recipients (`quorate notify add`). */
import { SECRET_MASK } from "./secrets.ts";

export const SINKS_DOCUMENT = "sinks";

export interface SharedSink {
  /** An entry as in `notifier.sinks` of quorate.yaml. Anything but its name is unchecked. */
  readonly settings: { readonly name: string; readonly [key: string]: unknown };
  /** The contents of the secret files that the settings name, by path. No node reads the files. */
  readonly secrets: Readonly<Record<string, string>>;
}

export function sharedSinksText(sinks: readonly SharedSink[]): string {
  return JSON.stringify(sinks);
}

/** Returns null if the text is not such a document. No text is an empty list. */
export function parseSharedSinks(text: string | null): readonly SharedSink[] | null {
  if (text === null || text === "") return [];
  try {
    const list: unknown = JSON.parse(text);
    return Array.isArray(list) && list.every(isSharedSink) ? list : null;
  } catch {
    return null;
  }
}

/** Keeps only the name and the kind, because any other setting may hold a credential. */
export function maskedSink({ settings: { name, kind } }: SharedSink): SharedSink {
  return { settings: { name, kind, masked: SECRET_MASK }, secrets: {} };
}

export function isMaskedSink({ settings }: SharedSink): boolean {
  return settings["masked"] === SECRET_MASK;
}

function isSharedSink(value: unknown): value is SharedSink {
  const { settings, secrets } = (value ?? {}) as Partial<SharedSink>;
  if (typeof settings?.name !== "string" || typeof secrets !== "object" || secrets === null)
    return false;
  return Object.values(secrets).every((secret) => typeof secret === "string");
}
