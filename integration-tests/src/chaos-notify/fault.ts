/** The faults that `npm run chaos:notify` injects into the cluster and its recipients. */
import type { ProgramName } from "../testbed/machine.ts";

export const WEB_FAULTS = [
  "error",
  "busy",
  "hang",
  "reset",
  "slow",
  "wrong-certificate",
  "killed",
] as const;
export type WebFault = (typeof WEB_FAULTS)[number];

/** The node that a fault targets. `dc` means the node that is the DC when the fault begins. */
export type Victim = "dc" | "node1" | "node2" | "node3";

export type NotifyFault =
  /** Kills a process with SIGKILL. The process is restarted when the fault ends. */
  | { readonly kind: "kill"; readonly victim: Victim; readonly program: ProgramName }
  | { readonly kind: "power-off"; readonly victim: Victim }
  | { readonly kind: "web"; readonly how: WebFault }
  /** Sends SIGKILL or SIGSTOP to all of the mail server's processes. */
  | { readonly kind: "mail"; readonly how: "killed" | "hang" };

export interface PlannedFault {
  /** The start time, relative to the first event. */
  readonly atMs: number;
  readonly forMs: number;
  readonly fault: NotifyFault;
}

const WEB_WORDS: Readonly<Record<WebFault, string>> = {
  error: "answers with 500",
  busy: "answers with 429 and Retry-After",
  hang: "takes requests and does not answer",
  reset: "resets its connections",
  slow: "answers late",
  "wrong-certificate": "has an untrusted certificate",
  killed: "is killed",
};

/** Describes a fault in at most 60 characters. */
export function describeFault(fault: NotifyFault): string {
  switch (fault.kind) {
    case "kill":
      return `${nameOf(fault.victim)}: kill -9 of ${fault.program}`;
    case "power-off":
      return `${nameOf(fault.victim)}: no power`;
    case "web":
      return `the web server ${WEB_WORDS[fault.how]}`;
    case "mail":
      return `the mail server ${fault.how === "killed" ? "is killed" : "hangs"}`;
  }
}

function nameOf(victim: Victim): string {
  return victim === "dc" ? "the DC" : victim;
}
