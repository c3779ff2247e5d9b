export { watchdogErrors } from "./config-errors.ts";
export { leaseBounds, resetsWithinMs } from "./lease-times.ts";
export type { LeaseBounds } from "./lease-times.ts";
export type { LeaseStatus, SbdAnswer, WatchdogNoticeRequest } from "./watchdog-core.ts";
export { WatchdogLoop } from "./watchdog-loop.ts";
export type { WatchdogPorts, WatchdogVerdict } from "./watchdog-loop.ts";
export { WatchdogCore } from "./watchdog-core.ts";
export { MailboxLease } from "./mailbox-lease.ts";
