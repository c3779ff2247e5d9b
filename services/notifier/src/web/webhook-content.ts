/** What a webhook sends of an event: headers and body, in the form that its service takes. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { ClusterEvent } from "@quorate/core";
import { troublesOf } from "@quorate/notifier";
import { type WebhookForm, namesIn, parseWebhookForm } from "@quorate/runtime";
import { type CloudEvent, eventToCloudEvent } from "@quorate/wire";
import { type FormContext, fillForm } from "./fill-form.ts";

export interface Content {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
  /**
   * The body is a list of alerts that are resolved by their end time. Alertmanager fires an alert
   * whose end lies in its own future, so the sender must know the recipient's clock first.
   */
  readonly needsClock?: boolean;
}

export interface ContentContext {
  readonly cluster: string;
  readonly token: string | null;
  /** The recipient's clock, if it is known. */
  readonly recipientMs?: number;
}

/** Whether its service keeps a list of alerts, and wants to know when they are over. */
export function isOfTroubles(form: string): boolean {
  if (form.startsWith("cloudevents") || form === "otlp") return false;
  try {
    return readForm(form).isOfTroubles;
  } catch {
    return false; // each delivery says what is wrong with it
  }
}

/**
 * The requests for an event, in order: none or several if the form is about troubles.
 * @throws Error that says what is wrong with the form
 */
export function contentsOf(
  event: ClusterEvent,
  form: string,
  context: ContentContext,
): readonly Content[] {
  const cloudEvent = eventToCloudEvent(event, context.cluster);
  if (form === "cloudevents") return [structured(cloudEvent)];
  if (form === "cloudevents-binary") return [binary(cloudEvent)];
  const read = readForm(form);
  if (context.token === null && namesIn(read.body).includes("token")) {
    throw new Error(`${fileOf(form)} has {{token}}: name the file of the token, as tokenFile`);
  }
  const contexts = read.isOfTroubles
    ? troublesOf(event, context.cluster).map((trouble) => ({ ...context, trouble }))
    : [context];
  const contents = contexts.map((one) => formContent(read, event, one));
  // A form without the severity, such as PagerDuty's, resolves all severities with one request
  const distinct = new Map(contents.map((content) => [content.body, content]));
  return [...distinct.values()].filter(({ body }) => body !== "null");
}

function formContent(form: WebhookForm, event: ClusterEvent, context: FormContext): Content {
  const headers = { "content-type": `${form.contentType}; charset=utf-8` };
  const body = JSON.stringify(fillForm(form, event, context));
  const hasEndTime = Array.isArray(form.body) && namesIn(form.body).includes("trouble.until");
  return { headers, body, needsClock: hasEndTime && context.trouble?.isOver === true };
}

/** Source: CloudEvents HTTP binding 1.0.2, 3.2. */
function structured(event: CloudEvent): Content {
  const headers = { "content-type": "application/cloudevents+json; charset=utf-8" };
  return { headers, body: JSON.stringify(event) };
}

/** Source: CloudEvents HTTP binding 1.0.2, 3.1. */
function binary({ data, datacontenttype, ...attributes }: CloudEvent): Content {
  const named = Object.entries(attributes).map(([name, value]) => [`ce-${name}`, inHeader(value)]);
  const headers = { ...Object.fromEntries(named), "content-type": datacontenttype };
  return { headers, body: JSON.stringify(data) };
}

/** All but the printable ASCII signs, and space, `"` and `%`. */
function inHeader(value: string): string {
  return value.replaceAll(/[^!#$&-~]+/g, (part) =>
    [...Buffer.from(part)]
      .map((byte) => `%${byte.toString(16).toUpperCase().padStart(2, "0")}`)
      .join(""),
  );
}

/** Each time again: people change their forms, and want to see what comes of it. */
function readForm(form: string): WebhookForm {
  const file = fileOf(form);
  const text = readFileSync(file, "utf8");
  try {
    return parseWebhookForm(text);
  } catch (error) {
    throw new Error(`${file}: ${(error as Error).message}`, { cause: error });
  }
}

/** Those that come with Quorate are in a directory above this program. */
function fileOf(form: string): string {
  if (form.startsWith("/")) return form;
  const name = join("deploy", "notify", "forms", `${form}.json`);
  for (let at = import.meta.dirname; dirname(at) !== at; at = dirname(at)) {
    if (existsSync(join(at, name))) return join(at, name);
  }
  throw new Error(`${name} of Quorate is missing on this node`);
}
