export { daemonDownBeat } from "./proxy-heartbeat.ts";
export { createMembership } from "./membership.ts";
export type { Membership } from "./membership.ts";
export type {
  Beat,
  Crash,
  KeyReport,
  LinkName,
  LinkReport,
  MembershipEffect,
  MembershipInput,
  MembershipReport,
  PeerReport,
  Progress,
} from "./types.ts";
export { Isolation } from "./isolation-detector.ts";
export { MISSING_INTERVALS, Peer } from "./peer.ts";
export { LocalProgress } from "./local-service-liveness.ts";
export { KeyRollout } from "./key-rollout.ts";
export { MembershipLoop } from "./membership-loop.ts";
export { DELAY_CAUSES } from "./near-miss/delay-cause.ts";
export type { Delay, DelayCause, SchedulingCounters } from "./near-miss/delay-cause.ts";
export { NearMissDetector } from "./near-miss/near-miss-detector.ts";
export type { NearMiss } from "./near-miss/near-miss-record.ts";
export { CrashReport } from "./crash-reports/crash-report.ts";
export { DATAGRAM_BYTES_MAX, parseKernelLine } from "./crash-reports/kernel-line.ts";
export type { KernelLine } from "./crash-reports/kernel-line.ts";
export { receiptFor, testLine, tokenOfReceipt } from "./crash-reports/path-test.ts";
export type { TestReceipt } from "./crash-reports/path-test.ts";
