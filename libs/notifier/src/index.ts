export { alertRecipients, alertRoute } from "./alerts/alert-recipients.ts";
export type { AlertRecipient } from "./alerts/alert-recipients.ts";
export { alertVariables } from "./alerts/alert-variables.ts";
export type { Alarm } from "./delivery-problem-events.ts";
export { findArchiveGap } from "./detect-missing-archived-events.ts";
export type { ArchiveEnd } from "./detect-missing-archived-events.ts";
export { DELIVERY_DEFAULTS, createDeliveryCore } from "./delivery-core.ts";
export type { DeliveryCore, DeliveryInput } from "./delivery-core.ts";
export { ALL_SINKS, isInShare } from "./delivery-share.ts";
export type { Share } from "./delivery-share.ts";
export { withIdleSinks } from "./sink-reach.ts";
export { subjectOf } from "./event-subject.ts";
export type { HoldRules, Limit } from "./hold-rules.ts";
export { holdTexts } from "./format-hold-rules.ts";
export { startPosition } from "./start-position.ts";
export type { KeptCursor } from "./start-position.ts";
export { BEGINNING, comparePositions, positionOf } from "./outbox-position.ts";
export type { Position } from "./outbox-position.ts";
export { WEEKDAYS, quietUntil } from "./quiet-hours.ts";
export type { LocalClock, QuietHours, Weekday } from "./quiet-hours.ts";
export type { RecipientStatus } from "./recipient.ts";
export { RECIPIENTS_DOCUMENT, parseRecipients, recipientsText } from "./recipients-document.ts";
export type { ListedRecipient } from "./recipients-document.ts";
export { reportRecipients } from "./recipient-report.ts";
export type { RecipientReport, RecipientState } from "./recipient-report.ts";
export {
  SILENCES_DOCUMENT,
  SILENCES_MAX,
  endSilences,
  inForce,
  parseSilences,
  silencesText,
  withSilence,
} from "./silence-list.ts";
export { isNamed, matchesPattern, wants } from "./routing.ts";
export type { Route } from "./routing.ts";
export type { Silence } from "./silence.ts";
export type { Delivery, DeliveryOutcome, EventSink } from "./sink.ts";
export { alertUpdatesOf } from "./alert-lifecycle.ts";
export type { AlertUpdate } from "./alert-lifecycle.ts";
export { ActiveWatch } from "./active-notifier-watch.ts";
export { DeliveryLoop } from "./delivery-loop.ts";
export type { DeliveryPorts, OutboxPort } from "./delivery-loop.ts";
export { matchesQuery } from "./event-query.ts";
export { AlarmPoller } from "./direct/alarm-poller.ts";
export { AlarmSender } from "./direct/alarm-sender.ts";
export { adviceFor } from "./troubleshooting-advice.ts";
export { unknownEventTexts } from "./unknown-events.ts";
