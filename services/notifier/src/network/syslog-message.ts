/**
 * Formats an event as a syslog message. Source: RFC 5424, "Syslog Message Format", and RFC 5426,
 * 3.2 for the length.
 */
import { type EventSeverity, eventId, incidentId } from "@quorate/core";
import type { ClusterEvent } from "@quorate/core";
import { SYSLOG_FACILITIES, type SyslogFacility } from "@quorate/setup";

export interface SyslogOrigin {
  readonly cluster: string;
  /** Name of this machine. */
  readonly host: string;
  readonly facility: SyslogFacility;
}

const SYSLOG_SEVERITIES: Readonly<Record<EventSeverity, number>> = {
  critical: 2,
  error: 3,
  warning: 4,
  info: 6,
};

/** The structured data id. 32473 is the example enterprise number from RFC 5612. */
const ELEMENT = "quorate@32473";
const HOST_LENGTH_MAX = 255;
const TYPE_LENGTH_MAX = 32;
/** The maximum message size that common servers accept. */
const BYTES_MAX = 8_192;

/** Returns the message without TCP framing. */
export function syslogMessage(
  event: ClusterEvent,
  { cluster, host, facility }: SyslogOrigin,
): Buffer {
  const priority = SYSLOG_FACILITIES[facility] * 8 + SYSLOG_SEVERITIES[event.severity];
  const time = new Date(event.atMs).toISOString();
  const type = word(event.type, TYPE_LENGTH_MAX);
  const head = `<${priority}>1 ${time} ${word(host, HOST_LENGTH_MAX)} quorate - ${type}`;
  const { node, resource, group } = event;
  const about = { id: eventId(event), cluster, node, resource, group, incident: incidentId(event) };
  const values = Object.entries(about).flatMap(([name, value]) =>
    value === null || value === undefined ? [] : [` ${name}="${escaped(value)}"`],
  );
  const text = `${head} [${ELEMENT}${values.join("")}] ${withBom(plain(event.message))}`;
  return cut(Buffer.from(text));
}

/**
 * Adds a BOM to non-ASCII text (RFC 5424, 6.4). ASCII needs none, and a BOM would break filters on
 * the first word.
 */
function withBom(text: string): string {
  return /^\p{ASCII}*$/u.test(text) ? text : `\ufeff${text}`;
}

/**
 * Joins the text into one line, because some servers treat a newline as the start of a new message.
 */
export function plain(text: string): string {
  return text.replaceAll(/\p{Cc}+/gu, " ").trim();
}

/** Makes a header field of printable ASCII without spaces. An empty field becomes "-". */
function word(text: string, lengthMax: number): string {
  return text.replaceAll(/[^!-~]/g, "_").slice(0, lengthMax) || "-";
}

function escaped(value: string): string {
  return plain(value).replaceAll(/["\\\]]/g, "\\$&");
}

/** Truncates to `BYTES_MAX` bytes without splitting a UTF-8 character. */
function cut(text: Buffer): Buffer {
  let end = Math.min(text.length, BYTES_MAX);
  while (end < text.length && (text[end]! & 0xc0) === 0x80) end -= 1;
  return text.subarray(0, end);
}
