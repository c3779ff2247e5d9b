/** The directed mutations of ADR 0029 that change which of two nodes may fence in a split. */
import {
  type Engine,
  FencingOrder,
  RACE_DELAY_MS,
  RaceDelay,
  PeerFailover,
  TwoNodeMode,
} from "@quorate/policy-engine";
import { type Undo, pin, replace, together } from "../faults/patch-methods.ts";
import type { DirectedMutation } from "./directed-mutation.ts";
import { misread, withAttributes, wrapInEngine } from "./patch-engine.ts";
import * as scenarios from "./split-scenarios.ts";

const IS_FENCED = /^a node is fenced without quorum/;
const N2_LOSES = /^n2 loses the race/;
/** Longer than a simulated watchdog needs to reset a node that gets no lease. */
const WATCHDOG_WAIT_MS = 8_000;

export const SPLIT_MUTATIONS: readonly DirectedMutation[] = [
  {
    name: "mode-ignores-property",
    fault: "two-node mode is active although the property two-node is false",
    patch: () =>
      misread(TwoNodeMode, "onApplied", withAttributes(["name", "two-node"], { value: "true" })),
    scenario: scenarios.splitWithModeOff,
    want: IS_FENCED,
  },
  {
    name: "mode-ignores-witness",
    fault: "two-node mode is active although one of the nodes is a witness",
    patch: hideWitnesses,
    scenario: scenarios.splitFromWitness,
    want: /n1 continues without its witness/,
  },
  {
    name: "peer-failover-in-maintenance",
    fault: "one of two nodes fences its peer in maintenance mode",
    patch: () =>
      together(
        pin(FencingOrder, "isDeclined", false),
        replace(FencingOrder, "isOrderedFor", () => () => true),
      ),
    scenario: scenarios.splitInMaintenance,
    want: IS_FENCED,
  },
  {
    name: "watchdog-alone-counts",
    fault: "one of two nodes relies on the watchdog of its peer",
    patch: relyOnWatchdog,
    scenario: scenarios.splitWithOnlyWatchdogs,
    want: /^invariant [12]:/,
  },
  {
    name: "stake-ignores-resources",
    fault: "the first name wins a split, whatever the nodes run",
    // Fence devices do not count as resources
    patch: () => misplan(["class", "ocf"], { class: "stonith" }),
    scenario: scenarios.splitWithMoreOnSecondNode,
    want: N2_LOSES,
  },
  {
    name: "stake-ignores-promotion",
    fault: "a promoted instance counts only once",
    patch: () => misplan(["operation", "promote"], { operation: "start" }),
    scenario: scenarios.splitWithPromotedInstance,
    want: N2_LOSES,
  },
  {
    name: "stake-ignores-priority",
    fault: "priority-fencing-delay does not decide a split",
    patch: () => misplan(["name", "priority-fencing-delay"], { value: "0" }),
    scenario: scenarios.splitWithPriority,
    want: N2_LOSES,
  },
  {
    name: "stake-tie-not-broken",
    fault: "neither node yields if both have the same stake",
    patch: () =>
      misread(PeerFailover, "advance", (engine) => {
        const ofPeer = engine.report?.node === "n1" ? "g1-fs" : "g0-fs";
        return withAttributes(["id", ofPeer], { class: "stonith" })(engine);
      }),
    scenario: scenarios.splitWithEqualStakes,
    want: /^n1 loses the race/,
  },
  {
    name: "device-delay-overruled",
    fault: "the race delay is added although the fence device has different delays",
    patch: () =>
      replace(RaceDelay, "leftMs", (original) => {
        return function (this: RaceDelay, peer, turn, nowMs) {
          const delayMs = peer.node === "n1" ? RACE_DELAY_MS : 0;
          return original.call(this, peer, { ...turn, delayMs }, nowMs);
        };
      }),
    scenario: scenarios.splitWithDeviceDelay,
    want: N2_LOSES,
  },
];

/**
 * Falsifies the CIB from which a peer failover computes its fence plan and its role in the race.
 */
function misplan(...change: Parameters<typeof withAttributes>): Undo {
  return misread(PeerFailover, "advance", withAttributes(...change));
}

/** Empties the list of witnesses while an engine decides whether the mode is active. */
function hideWitnesses(): Undo {
  const witnesses = ["n2"];
  const listed = new WeakSet<Engine>();
  return wrapInEngine(TwoNodeMode, "onApplied", (engine, proceed) => {
    if (!listed.has(engine))
      engine.setListedNodes({ voters: ["n1", "n2"], witnesses, isOfCluster: false });
    listed.add(engine);
    const hidden = witnesses.splice(0);
    proceed();
    witnesses.push(...hidden);
  });
}

/** Counts the peer as off once it has been suspected for `WATCHDOG_WAIT_MS`. */
function relyOnWatchdog(): Undo {
  const aliveAtMs = new WeakMap<PeerFailover, number>();
  return replace(PeerFailover, "onReport", (original) => {
    return function (this: PeerFailover, report, nowMs) {
      original.call(this, report, nowMs);
      const { node: target, state } = report.peers[0]!;
      if (state !== "suspected") aliveAtMs.set(this, nowMs);
      if (nowMs - (aliveAtMs.get(this) ?? nowMs) < WATCHDOG_WAIT_MS) return;
      const about = { by: "its watchdog", atMs: 0, requestId: `watchdog-${target}` };
      this.confirm({ kind: "fenceConfirmed", target, ...about }, { nowMs, wallMs: 0 });
    };
  });
}
