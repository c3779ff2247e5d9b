/** Builds a webhook's headers and body for an event, in the form that the service expects. */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import type { ClusterEvent } from "@quorate/core";
import { alertUpdatesOf } from "@quorate/notifier";
import { type WebhookForm, namesIn, parseWebhookForm } from "@quorate/setup";
import { type CloudEvent, eventToCloudEvent } from "@quorate/wire";
import { badInputText, isBadInput, readBytes } from "@quorate/runtime/input";
import { type FormContext, fillForm } from "./render-webhook-template.ts";

export interface Content {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
  /**
   * True if the body is a list of alerts that are resolved by setting their end time. Alertmanager
   * keeps an alert firing if the end time is in the future by Alertmanager's own clock, so the
   * sender must first learn the time on that clock.
   */
  readonly needsClock?: boolean;
}

export interface ContentContext {
  readonly cluster: string;
  readonly token: string | null;
  /** The recipient's current time, if known. */
  readonly recipientMs?: number;
}

/**
 * True if the service behind this form (body template) tracks open alerts, and must be notified
 * when they are resolved.
 */
export async function tracksAlerts(form: string): Promise<boolean> {
  if (form.startsWith("cloudevents") || form === "otlp") return false;
  try {
    return (await readForm(form)).isOfTroubles;
  } catch {
    return false; // the template is invalid; each delivery will report that error
  }
}

/**
 * Returns the HTTP requests for an event, in order. For a service that tracks open alerts, there
 * may be none or several.
 * @throws Error if the form (body template) is invalid
 */
export async function contentsOf(
  event: ClusterEvent,
  form: string,
  context: ContentContext,
): Promise<readonly Content[]> {
  const cloudEvent = eventToCloudEvent(event, context.cluster);
  if (form === "cloudevents") return [structured(cloudEvent)];
  if (form === "cloudevents-binary") return [binary(cloudEvent)];
  const read = await readForm(form);
  if (context.token === null && namesIn(read.body).includes("token")) {
    throw new Error(`${fileOf(form)} uses {{token}}, but the sink has no tokenFile; set one`);
  }
  const contexts = read.isOfTroubles
    ? alertUpdatesOf(event, context.cluster).map((trouble) => ({ ...context, trouble }))
    : [context];
  const contents = contexts.map((one) => formContent(read, event, one));
  // Drop duplicate requests. An alert is resolved once per possible severity, and those requests
  // are identical if the template omits the severity, as PagerDuty's template does.
  const distinct = new Map(contents.map((content) => [content.body, content]));
  return [...distinct.values()].filter(({ body }) => body !== "null");
}

function formContent(form: WebhookForm, event: ClusterEvent, context: FormContext): Content {
  const headers = { "content-type": `${form.contentType}; charset=utf-8` };
  const body = JSON.stringify(fillForm(form, event, context));
  const hasEndTime = Array.isArray(form.body) && namesIn(form.body).includes("trouble.until");
  return { headers, body, needsClock: hasEndTime && context.trouble?.isOver === true };
}

/**
 * Encodes an event in structured mode, with everything in the body. Source: CloudEvents HTTP
 * binding 1.0.2, 3.2.
 */
function structured(event: CloudEvent): Content {
  const headers = { "content-type": "application/cloudevents+json; charset=utf-8" };
  return { headers, body: JSON.stringify(event) };
}

/**
 * Encodes an event in binary mode, with its attributes in headers. Source: CloudEvents HTTP binding
 * 1.0.2, 3.1.
 */
function binary({ data, datacontenttype, ...attributes }: CloudEvent): Content {
  const named = Object.entries(attributes).map(([name, value]) => [`ce-${name}`, inHeader(value)]);
  const headers = { ...Object.fromEntries(named), "content-type": datacontenttype };
  return { headers, body: JSON.stringify(data) };
}

/** Percent-encodes spaces, `"`, `%` and everything outside printable ASCII. */
function inHeader(value: string): string {
  return value.replaceAll(/[^!#$&-~]+/g, (part) =>
    [...Buffer.from(part)]
      .map((byte) => `%${byte.toString(16).toUpperCase().padStart(2, "0")}`)
      .join(""),
  );
}

/**
 * Reads the form (body template). The file is read on every delivery, so that edits take effect at
 * once.
 */
async function readForm(form: string): Promise<WebhookForm> {
  const file = fileOf(form);
  const text = await readBytes(file).then(String, (error: unknown) => {
    throw isBadInput(error) ? new Error(badInputText(file, error)) : error;
  });
  try {
    return parseWebhookForm(text);
  } catch (error) {
    throw new Error(`${file}: ${(error as Error).message}`, { cause: error });
  }
}

/**
 * Returns the path of a form (body template). Built-in forms are searched for in this module's
 * parent directories.
 */
function fileOf(form: string): string {
  if (form.startsWith("/")) return form;
  const name = join("deploy", "notify", "forms", `${form}.json`);
  for (let at = import.meta.dirname; dirname(at) !== at; at = dirname(at)) {
    if (existsSync(join(at, name))) return join(at, name);
  }
  throw new Error(`Quorate's ${name} is missing on this node`);
}
