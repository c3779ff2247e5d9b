/** The directed mutations of the rules for crash reports. */
import { CrashReport } from "@quorate/membership";
import { LivenessRecord } from "@quorate/policy-engine";
import { type Undo, replace } from "../faults/patch-methods.ts";
import {
  crashFollower,
  loseLinkAfterOops,
  pauseAfterOops,
  pauseBehindBrokenPath,
} from "./crash-scenarios.ts";
import type { DirectedMutation } from "./directed-mutation.ts";

const LOST_IN_PAUSE = /^invariant 10: n\d is declared lost .*its kernel reported/;
const neverRefute = (): Undo => replace(CrashReport, "refuteBefore", () => () => {});

export const CRASH_MUTATIONS: readonly DirectedMutation[] = [
  {
    name: "crash-ignored",
    fault: "a crash report does not end the tolerance",
    patch: () => replace(LivenessRecord, "noteCrash", () => () => {}),
    scenario: crashFollower,
    want: /^invariant 10: n\d has reported a crash, and is not lost/,
  },
  {
    name: "crash-never-refuted",
    fault: "a crash report still counts after later heartbeats",
    patch: neverRefute,
    scenario: () => pauseAfterOops({}),
    want: LOST_IN_PAUSE,
  },
  {
    name: "crash-of-peer-never-refuted",
    fault: "one of two nodes counts a crash report after later heartbeats",
    patch: neverRefute,
    scenario: () => pauseAfterOops({ nodes: 2, twoNodes: true }),
    want: /^invariant 10: n\d fences n\d after/,
  },
  {
    name: "crash-keeps-idle-mode",
    fault: "a crash report does not end idle mode, so no heartbeat refutes it",
    patch: () =>
      replace(CrashReport, "onLine", (original) => {
        return function (this: CrashReport, line, nowMs) {
          original.call(this, line, nowMs);
          return false;
        };
      }),
    scenario: () => pauseAfterOops({ idleMode: true }),
    want: /was fenced for a short pause/,
  },
  {
    name: "survived-oops-ends-race-delay",
    fault: "an oops counts as fatal although its trace has ended",
    patch: () =>
      replace(CrashReport, "onLine", (original) => {
        return function (this: CrashReport, line, nowMs) {
          return !line.text.includes("end trace") && original.call(this, line, nowMs);
        };
      }),
    scenario: loseLinkAfterOops,
    want: /the passive node has joined the race/,
  },
  {
    name: "crash-counts-twice",
    fault: "a repeated crash line counts again",
    patch: () =>
      replace(CrashReport, "onLine", (original) => {
        return function (this: CrashReport, line, nowMs) {
          return original.call(this, { ...line, uptimeUs: nowMs }, nowMs);
        };
      }),
    scenario: () => pauseAfterOops({}, { repeats: true }),
    want: LOST_IN_PAUSE,
  },
  {
    name: "crash-not-refuted-by-others",
    fault: "a crash report still counts although other nodes reach the sender",
    patch: () =>
      replace(CrashReport, "refuteBefore", (original) => {
        return function (this: CrashReport, aliveAtMs) {
          if (aliveAtMs === Number.POSITIVE_INFINITY) original.call(this, aliveAtMs);
        };
      }),
    scenario: pauseBehindBrokenPath,
    want: /was fenced for a short pause/,
  },
];
