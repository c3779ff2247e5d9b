export { alertRecipients, alertRoute } from "./alerts/alert-recipients.ts";
export type { AlertRecipient } from "./alerts/alert-recipients.ts";
export { alertVariables } from "./alerts/alert-variables.ts";
export type { AlertPlace } from "./alerts/alert-variables.ts";
export type { Alarm } from "./alarm.ts";
export { copyLacks } from "./copy-place.ts";
export type { CopyEnd } from "./copy-place.ts";
export { DELIVERY_DEFAULTS, createDeliveryCore } from "./core.ts";
export type { DeliveryCore, DeliveryEffect, DeliveryInput } from "./core.ts";
export type { HoldRules, Limit } from "./hold-rules.ts";
export { holdTexts } from "./hold-text.ts";
export { firstPlace } from "./first-place.ts";
export type { KeptCursor } from "./first-place.ts";
export { BEGINNING, comparePositions, positionOf } from "./position.ts";
export type { Position } from "./position.ts";
export { WEEKDAYS, quietUntil } from "./quiet-hours.ts";
export type { LocalClock, LocalTime, QuietHours, Weekday } from "./quiet-hours.ts";
export type { DeliveryLimits, RecipientStatus } from "./recipient.ts";
export { RECIPIENTS_DOCUMENT, parseRecipients, recipientsText } from "./listed-recipients.ts";
export type { ListedRecipient } from "./listed-recipients.ts";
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
export { troublesOf } from "./trouble.ts";
export type { Trouble } from "./trouble.ts";
export { ActiveWatch } from "./active-watch.ts";
export type { ActivePorts } from "./active-watch.ts";
export { DeliveryLoop } from "./delivery-loop.ts";
export type { DeliveryPorts, OutboxPort } from "./delivery-loop.ts";
