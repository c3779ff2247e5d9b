/**
 * The HTML part of an alert mail, laid out for phones: the message first, in its severity's colour,
 * then the formatted data fields. The plain text part has the raw values. Styles are inline,
 * because mail clients drop style sheets.
 */
import { type ClusterEvent, type EventSeverity, eventId } from "@quorate/core";
import { type Fact, readableFacts, timeInWords } from "../cluster/format-event-data.ts";
import { nextStep } from "./next-step.ts";

const COLOURS: Readonly<Record<EventSeverity, string>> = {
  info: "#2563a8",
  warning: "#b45309",
  error: "#c2410c",
  critical: "#b91c1c",
};
const GREY = "#6b7280";

/** Escapes everything from the event, so that it cannot inject markup. */
export function composeHtml(event: ClusterEvent, cluster: string, note: string): string {
  const { severity, message, node, resource, type } = event;
  const colour = COLOURS[severity];
  const facts: readonly (readonly [string, string | null])[] = [
    ["Resource", resource],
    ["Node", node],
    ...readableFacts(event),
    ["Time", timeInWords(event.atMs)],
  ];
  const rows = facts
    .filter((fact): fact is Fact => fact[1] !== null && fact[1] !== "")
    .map(
      ([name, value]) =>
        `<tr><td style="padding:3px 16px 3px 0;color:${GREY};vertical-align:top">${escaped(name)}</td>` +
        `<td style="padding:3px 0;word-break:break-word">${escaped(value)}</td></tr>`,
    );
  return [
    "<!doctype html>",
    '<html lang="en"><head><meta charset="utf-8">',
    '<meta name="viewport" content="width=device-width">',
    '<meta name="color-scheme" content="light dark"></head>',
    '<body style="margin:0;padding:16px;font:16px/1.45 sans-serif">',
    `<div style="max-width:640px;border-left:6px solid ${colour};padding-left:14px">`,
    `<div style="color:${colour};font-weight:bold;font-size:14px">`,
    `${severity.toUpperCase()} in ${escaped(cluster)}</div>`,
    `<p style="margin:4px 0 14px;font-size:18px">${escaped(message)}</p>`,
    ...nextStepParagraph(event),
    '<table role="presentation" style="border-collapse:collapse;font-size:14px">',
    ...rows,
    "</table>",
    `<p style="margin:14px 0 0;color:${GREY};font-size:12px">`,
    `${escaped(type)}, event ${escaped(eventId(event))}. ${escaped(note)}</p>`,
    "</div></body></html>",
    "",
  ].join("\n");
}

function nextStepParagraph(event: ClusterEvent): readonly string[] {
  const step = nextStep(event);
  if (step === null) return [];
  const html = escaped(step).replaceAll(/`([^`]+)`/g, "<code>$1</code>");
  return [`<p style="margin:0 0 14px">${html}</p>`];
}

function escaped(text: string): string {
  return text
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replaceAll(">", "&gt;")
    .replaceAll('"', "&quot;")
    .replaceAll("\n", "<br>");
}
