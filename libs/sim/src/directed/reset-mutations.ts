/** The directed mutations of fencing by elapsed time: rules of ADRs 0023, 0024 and 0030. */
import type { Cib } from "@quorate/cib";
import { DcFencing, Engine, SbdFencing, WatchdogCountdown } from "@quorate/policy-engine";
import { type Replica, changeNodeState, nodeState } from "@quorate/replica";
import { WatchdogCore } from "@quorate/watchdog";
import { type Undo, replace, together } from "../faults/patch-methods.ts";
import { findSlot, sectorOf } from "../world/sbd-disks.ts";
import { type DirectedMutation, STILL_RUNS } from "./directed-mutation.ts";
import { misread } from "./patch-engine.ts";
import * as scenarios from "./reset-scenarios.ts";
import { spoilGatewayReads } from "./sbd-mutations.ts";

export const RESET_MUTATIONS: readonly DirectedMutation[] = [
  {
    name: "recovery-trusts-watchdog",
    fault: "a recovered cluster fences the nodes that it cut off by their watchdogs",
    patch: forgetRecovery,
    scenario: () => scenarios.recoverAfterFencing(scenarios.BY_WATCHDOG, 1_000),
    want: STILL_RUNS,
  },
  {
    name: "recovery-trusts-peer-watchdog",
    fault: "the same in two-node mode, where the peer renews its own lease",
    patch: forgetRecovery,
    scenario: scenarios.recoverOneOfTwo,
    want: STILL_RUNS,
  },
  {
    name: "recovery-trusts-sbd",
    fault: "a recovered cluster fences the nodes that it cut off by SBD",
    patch: forgetRecovery,
    scenario: () => scenarios.recoverAfterLeaving(1_000),
    want: STILL_RUNS,
  },
  {
    name: "recovery-renews-lease",
    fault: "a node recovers in the boot whose reset the previous cluster waits for",
    patch: recoverWithoutReboot,
    scenario: scenarios.recoverBeforeReset,
    want: STILL_RUNS,
  },
  {
    name: "recovery-reboots-others",
    fault: "a recovered cluster reboots the nodes that it cut off, instead of powering them off",
    patch: forgetRecovery,
    scenario: scenarios.recoverWithPowerSwitch,
    want: /^invariant 2: /,
  },
  {
    name: "sbd-fenced-node-fences",
    fault: "a node with a message in its own mailbox still sends one",
    patch: () =>
      spoilGatewayReads((bytes, { path, sector }, disks) => {
        // The read of all slots begins at sector 1, so a mailbox has the position of its slot
        if (sector === 1) sectorOf(bytes, findSlot(disks.diskOf("n2", path), "n2")!).fill(0);
      }),
    scenario: () => scenarios.splitWithSbd(15_000, false),
    want: /^n1 does not survive the split/,
  },
  {
    name: "sbd-reset-left-to-watchdog",
    fault: "a node that reads a fatal message only stops feeding its watchdog",
    patch: () =>
      replace(WatchdogCore, "step", (original) => {
        return function (this: WatchdogCore, ...input) {
          return original.apply(this, input).filter(({ kind }) => kind !== "reset");
        };
      }),
    scenario: scenarios.readFatalMessage,
    want: /n\d is not reset/,
  },
  {
    name: "watchdog-close-not-counted",
    fault: "the wait for a watchdog leaves out the feeding at the death of its service",
    patch: () =>
      replace(WatchdogCountdown, "outcome", (original) => {
        return function (this: WatchdogCountdown, nowMs, heartbeats) {
          return original.call(this, nowMs + scenarios.LONG_TIMEOUT_MS, heartbeats);
        };
      }),
    scenario: scenarios.dieAfterLastLease,
    want: STILL_RUNS,
  },
  {
    name: "sbd-close-not-counted",
    fault: "the fencer does not wait after a late message",
    patch: () =>
      replace(SbdFencing, "outcome", (original) => {
        return function (this: SbdFencing, nowMs, heartbeats) {
          // The first call dates the gateway's reply
          return original.call(this, 0, heartbeats) ?? original.call(this, nowMs, heartbeats);
        };
      }),
    scenario: scenarios.dieAfterUnreadMessage,
    want: STILL_RUNS,
  },
];

/** Shows the DC's fencing the nodes that a recovery cut off as ordinary lost nodes. */
function forgetRecovery(): Undo {
  let before: Cib | null = null;
  const falsify = ({ replica }: Engine): Partial<Replica> => {
    let { cib } = replica;
    const nodes = new Map(replica.nodes);
    for (const [name, { isCutOff, ...record }] of replica.nodes) {
      if (isCutOff !== true) continue;
      nodes.set(name, record);
      cib = changeNodeState(cib, name, () => nodeState(before!, name)!);
    }
    return { cib, nodes };
  };
  return together(
    replace(Engine, "recoveryPlan", (original) => {
      return function (this: Engine, nowMs) {
        before = this.replica.cib;
        return original.call(this, nowMs);
      };
    }),
    // `together` undoes in this order, and both patches wrap `Engine.step`
    ...[
      misread(DcFencing, "advance", falsify),
      misread(DcFencing, "onFenceStarted", falsify),
    ].toReversed(),
  );
}

function recoverWithoutReboot(): Undo {
  return replace(Engine, "recoveryPlan", (original) => {
    return function (this: Engine, nowMs) {
      const plan = original.call(this, nowMs);
      return plan.refused?.includes("watchdog") === true ? { ...plan, refused: null } : plan;
    };
  });
}
