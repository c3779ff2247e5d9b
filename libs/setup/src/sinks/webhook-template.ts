/**
 * Webhook forms are JSON templates, such as those in deploy/notify/forms, that format an event for
 * the receiving service. docs/reference/recipients.md lists placeholders such as `{{message}}`.
 */
import { editDistance, reasonOf } from "@quorate/core";
import { z } from "zod";

export type Json = null | boolean | number | string | readonly Json[] | JsonObject;
export interface JsonObject {
  readonly [key: string]: Json;
}

const MARKUPS = ["none", "slack", "markdown"] as const;
/** The receiving service's markup language. Values are escaped for it. */
export type Markup = (typeof MARKUPS)[number];

export interface WebhookForm {
  readonly markup: Markup;
  /** If true, only events that open, update or resolve an alert are sent. */
  readonly isOfTroubles: boolean;
  readonly contentType: string;
  /** Maximum length of a substituted value, in characters. */
  readonly longestValue: number;
  /**
   * Custom placeholders, by name. Each custom placeholder has a lookup table that maps the value of
   * a built-in placeholder, such as `severity`, to a string.
   */
  readonly words: Readonly<Record<string, Readonly<Partial<Record<FormValue, Choice>>>>>;
  readonly body: Json;
}

type Choice = Readonly<Record<string, string>>;

/** The built-in placeholders. `facts.NAME` and the names in `words` are also valid. */
const FORM_VALUES = [
  "id",
  "type",
  "severity",
  "message",
  "time",
  "unixTime",
  "cluster",
  "node",
  "resource",
  "group",
  "place",
  "source",
  "incident",
  "facts",
  "details",
  "token",
  "trouble.key",
  "trouble.name",
  "trouble.severity",
  "trouble.state",
  "trouble.node",
  "trouble.resource",
  "trouble.from",
  "trouble.until",
] as const;
export type FormValue = (typeof FORM_VALUES)[number];

export const PLACEHOLDER: RegExp = /\{\{\s*([A-Za-z][\w.-]*)\s*\}\}/g;

const VALUE_LENGTH_MAX = 10_000;

const formSchema = z.strictObject({
  about: z.string().optional(),
  markup: z.enum(MARKUPS).default("none"),
  only: z.literal("troubles").optional(),
  contentType: z
    .string()
    .regex(/^[\w.+-]+\/[\w.+-]+$/)
    .default("application/json"),
  longestValue: z.int().min(1).max(VALUE_LENGTH_MAX).default(VALUE_LENGTH_MAX),
  words: z
    .record(z.string(), z.partialRecord(z.enum(FORM_VALUES), z.record(z.string(), z.string())))
    .default({}),
  body: z.json(),
});

/** Throws an error with a user-facing message if the form is invalid. */
export function parseWebhookForm(text: string): WebhookForm {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw new Error(`is not valid JSON: ${reasonOf(error)}`, { cause: error });
  }
  const parsed = formSchema.safeParse(value);
  if (!parsed.success) {
    const flaws = parsed.error.issues.map(({ path, message }) => `${path.join(".")}: ${message}`);
    throw new Error(flaws.join("; "));
  }
  const { markup, only, contentType, longestValue, words, body } = parsed.data;
  const known: readonly string[] = [...FORM_VALUES, ...Object.keys(words)];
  const strange = namesIn(body).find((name) => !known.includes(name) && !name.startsWith("facts."));
  if (strange !== undefined) {
    const nearest = known.toSorted(
      (a, b) => editDistance(a, strange) - editDistance(b, strange),
    )[0];
    throw new Error(`body: unknown placeholder {{${strange}}}; did you mean {{${nearest}}}?`);
  }
  const isOfTroubles = only === "troubles";
  const needsTrouble = namesIn(body).find((name) => name.startsWith("trouble."));
  if (needsTrouble !== undefined && !isOfTroubles) {
    throw new Error(`body: {{${needsTrouble}}} needs "only": "troubles" beside the body`);
  }
  return { markup, isOfTroubles, contentType, longestValue, words, body: body as Json };
}

export function namesIn(body: unknown): readonly string[] {
  if (typeof body === "string") return [...body.matchAll(PLACEHOLDER)].map(([, name = ""]) => name);
  if (typeof body !== "object" || body === null) return [];
  return Object.values(body).flatMap(namesIn);
}
