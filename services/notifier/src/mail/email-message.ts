/** Composes the alert mail for an event, with its message and its data fields. */
import { type ClusterEvent, eventId, incidentId } from "@quorate/core";
import { composeHtml } from "./email-html.ts";
import { nextStep } from "./next-step.ts";
import type { Fact } from "../cluster/format-event-data.ts";

export interface EmailMessage {
  readonly subject: string;
  readonly text: string;
  readonly html: string;
  /**
   * The Message-ID header. It is the same for every delivery of an event, so that mail clients can
   * detect duplicates.
   */
  readonly messageId: string;
  /**
   * The In-Reply-To header, which groups the mails of one incident (the handling of one failure)
   * into a thread. Absent for an incident's first mail, and for events outside an incident.
   */
  readonly inReplyTo?: string;
  readonly references?: string;
  readonly priority: "high" | "normal";
  readonly headers: Readonly<Record<string, string>>;
}

const SUBJECT_MAX = 180;
/** A longer data field, such as an agent's error, is left out if the message has it already. */
const REPEATED_LENGTH_MAX = 80;

/** The domain of `from` is used for the message id. */
export function composeEmail(
  event: ClusterEvent,
  options: { readonly cluster: string; readonly from: string },
): EmailMessage {
  const { cluster } = options;
  const domain = /@([A-Za-z0-9.-]+)/.exec(options.from)?.[1] ?? "localhost";
  const id = eventId(event);
  const first = incidentId(event) ?? id;
  const messageId = (of: string): string => `<quorate.${cluster}.${of}@${domain}>`;
  const thread = { inReplyTo: messageId(first), references: messageId(first) };
  const facts = factsOf(event, cluster);
  return {
    subject: oneLine(`[quorate ${cluster}] ${event.severity} ${event.message}`).slice(
      0,
      SUBJECT_MAX,
    ),
    text: composeText(event, facts),
    html: composeHtml(event, cluster, REPEATED),
    messageId: messageId(id),
    ...(first === id ? {} : thread),
    priority: event.severity === "critical" || event.severity === "error" ? "high" : "normal",
    headers: {
      "List-Id": `Events of the cluster ${cluster} <${cluster}.quorate.${domain}>`,
      "Auto-Submitted": "auto-generated",
      "X-Quorate-Event": event.type.slice(0, SUBJECT_MAX),
      "X-Quorate-Id": eventId(event),
      "X-Quorate-Severity": event.severity,
    },
  };
}

const REPEATED = "This mail may arrive more than once. Duplicates have the same event id.";

function factsOf(event: ClusterEvent, cluster: string): readonly Fact[] {
  const facts: readonly (readonly [string, string | null])[] = [
    ["Cluster", cluster],
    ["Event", event.type],
    ["Severity", event.severity],
    ["Time", new Date(event.atMs).toISOString()],
    ["Node", event.node],
    ["Resource", event.resource],
    ...Object.entries(event.data)
      .filter(([name]) => name !== "remedy")
      .filter(([, value]) => value.length <= REPEATED_LENGTH_MAX || !event.message.includes(value))
      .toSorted(([a], [b]) => (a < b ? -1 : 1)),
    ["Event id", eventId(event)],
  ];
  return facts.filter((fact): fact is Fact => fact[1] !== null && fact[1] !== "");
}

function composeText(event: ClusterEvent, facts: readonly Fact[]): string {
  const width = Math.max(...facts.map(([name]) => name.length)) + 2;
  const lines = facts.map(
    ([name, value]) =>
      `${`${oneLine(name)}:`.padEnd(width)}${value.split("\n").join(`\n${" ".repeat(width)}`)}`,
  );
  const paragraphs = [event.message, nextStep(event), lines.join("\n"), REPEATED];
  return `${paragraphs.filter((text) => text !== null).join("\n\n")}\n`;
}

function oneLine(text: string): string {
  return text.replaceAll(/\s+/g, " ").trim();
}
