/**
 * Forms of webhooks: JSON files, such as those in deploy/notify/forms, that say how an event looks
 * for the service which gets it. `{{message}}` in a text stands for a value. docs/notify.md has
 * them all.
 */
import { editDistance, reasonOf } from "@quorate/core";
import { z } from "zod";

export type Json = null | boolean | number | string | readonly Json[] | JsonObject;
export interface JsonObject {
  readonly [key: string]: Json;
}

const MARKUPS = ["none", "slack", "markdown"] as const;
/** What a service makes of signs in a text: values are written so that they stay what they are. */
export type Markup = (typeof MARKUPS)[number];

export interface WebhookForm {
  readonly markup: Markup;
  /** Only events that begin or end a trouble are sent, and those that tell more about one. */
  readonly isOfTroubles: boolean;
  readonly contentType: string;
  /** So many characters of a value at most. */
  readonly longestValue: number;
  /** By name: which value chooses, and the word for each thing that it can be. */
  readonly words: Readonly<Record<string, Readonly<Partial<Record<FormValue, Choice>>>>>;
  readonly body: Json;
}

type Choice = Readonly<Record<string, string>>;

/** And `facts.NAME`, and the names in `words`. */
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

/** Throws an error for people that says what is wrong, and where. */
export function parseWebhookForm(text: string): WebhookForm {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw new Error(`is no JSON: ${reasonOf(error)}`, { cause: error });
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
    throw new Error(`body: {{${strange}}} is no value; did you mean {{${nearest}}}?`);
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
