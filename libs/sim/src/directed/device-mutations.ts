/** The directed mutations of the rules for isolating and slow devices, and for confirmations. */
import { AGENT_TABLE, GatewayLoop } from "@quorate/fencing-gateway";
import {
  DcFencing,
  PeerFencing,
  PlugRecorder,
  PowerOnRetries,
  StaleOffTimer,
} from "@quorate/policy-engine";
import { type Undo, replace } from "../faults/patch-methods.ts";
import { FenceDevices } from "../world/fence-devices.ts";
import { confirmDuringAttempt } from "./confirmation-scenarios.ts";
import { type DirectedMutation, STILL_RUNS } from "./directed-mutation.ts";
import { isolateHungNode } from "./isolation-scenarios.ts";
import {
  hangAfterCycleByHand,
  hangAfterMovedCable,
  hangBehindUnreadOutlet,
  hangBehindUnusedOutlet,
} from "./plug-scenarios.ts";
import {
  confirmDuringRetries,
  hangAfterReboot,
  hangAfterStartByHand,
  pauseAfterReboot,
} from "./slow-bmc-scenarios.ts";

const REPAIRED = /^a command reaches the repaired n1/;

export const DEVICE_MUTATIONS: readonly DirectedMutation[] = [
  {
    name: "on-after-isolation",
    fault: "a gateway completes a reboot with `on` although its device only isolates",
    patch: rebootLikePowerSwitch,
    scenario: () => isolateHungNode("unlisted-port"),
    want: /^invariant 3: n1 gets its storage back in the boot that was fenced/,
  },
  {
    name: "no-implied-unfencing",
    fault: "nodes are unfenced only for a device with provides=unfencing",
    patch: forgetUnfencingOfMpath,
    scenario: () => isolateHungNode("implied"),
    want: /^start of \S+ on n\d before its unfencing/,
  },
  {
    name: "isolation-ends-boot",
    fault: "the log records an isolation as the end of the boot",
    patch: () =>
      replace(DcFencing, "onReply", (original) => {
        return function (this: DcFencing, ...input) {
          return original.apply(this, input).map((effect) => {
            if (effect.kind !== "propose" || effect.command.kind !== "fenceEnded") return effect;
            const { isIsolated: _dropped, ...command } = effect.command;
            return { ...effect, command };
          });
        };
      }),
    scenario: () => isolateHungNode("provides"),
    want: STILL_RUNS,
  },
  {
    name: "confirmation-cancels-nothing",
    fault: "a DC lets a gateway continue its attempt after `fence confirm`",
    patch: () => replace(DcFencing, "onConfirmed", () => () => []),
    scenario: () => confirmDuringAttempt("retries", {}),
    want: REPAIRED,
  },
  {
    name: "confirmation-cancels-no-peer-failover",
    fault: "one of two nodes lets its gateway continue the attempt after `fence confirm`",
    patch: () => replace(PeerFencing, "cancel", () => () => {}),
    scenario: () => confirmDuringAttempt("retries", { nodes: 2, twoNodes: true }),
    want: REPAIRED,
  },
  {
    name: "late-on",
    fault: "a DC repeats the `on` of a reboot whatever has happened to the node since",
    patch: () => replace(PowerOnRetries, "isWanted", () => () => true),
    scenario: confirmDuringRetries,
    want: /^a late on starts n1/,
  },
  {
    name: "stale-off-confirms",
    fault: 'the "off" from before a reboot confirms the next fencing',
    patch: trustStaleOff,
    scenario: hangAfterReboot,
    want: STILL_RUNS,
  },
  {
    name: "stale-off-ends-wait",
    fault: 'the "off" from before a reboot ends the wait for a suspect',
    patch: trustStaleOff,
    scenario: pauseAfterReboot,
    want: /^a stale status ends the wait|^invariant 3: .* but it still runs/,
  },
  {
    name: "off-already",
    fault: "a node whose status says off is not switched off",
    patch: skipOffIfShownOff,
    scenario: hangAfterStartByHand,
    want: /n1 is not switched off$/,
  },
  {
    name: "unused-outlet-confirms",
    fault: 'a level is used although one of its plugs has never shown "on"',
    patch: disproveNothing,
    scenario: hangBehindUnusedOutlet,
    want: STILL_RUNS,
  },
  {
    name: "early-disproof-expires",
    fault: 'a plug that has shown "off" for the running node is believed once the lag has passed',
    patch: disproveNothing,
    scenario: hangAfterMovedCable,
    want: STILL_RUNS,
  },
  {
    name: "unread-plug-confirms",
    fault: 'a plug that has never shown "on" is believed once the lag has passed',
    patch: waitOnlyForLag,
    scenario: hangBehindUnreadOutlet,
    want: STILL_RUNS,
  },
  {
    name: "stale-off-after-cycle-by-hand",
    fault: 'the "off" from before a power-on by hand confirms a fencing',
    patch: () => replace(StaleOffTimer, "lagLeftMs", () => () => 0),
    scenario: hangAfterCycleByHand,
    want: STILL_RUNS,
  },
];

function skipOffIfShownOff(): Undo {
  return replace(FenceDevices, "run", (original) => {
    return function (this: FenceDevices, gateway, run, answer) {
      if (run.action !== "off") return original.call(this, gateway, run, answer);
      original.call(this, gateway, { ...run, action: "status" }, (result) => {
        if (result.kind === "done" && result.powered === false) answer(result);
        else original.call(this, gateway, run, answer);
      });
    };
  });
}

function disproveNothing(): Undo {
  return replace(PlugRecorder, "onBootAnswer", () => () => {});
}

function waitOnlyForLag(): Undo {
  return replace(StaleOffTimer, "addTo", () => {
    return function (this: StaleOffTimer, request, nowMs) {
      const { target, devices } = request;
      if (target === null) return request;
      const left = devices.map((one) => [one.id, this.lagLeftMs(target, one, nowMs)] as const);
      return { ...request, staleOffMs: Object.fromEntries(left) };
    };
  });
}

function trustStaleOff(): Undo {
  return replace(StaleOffTimer, "addTo", () => (request) => request);
}

/** The gateway takes an unlisted agent for a power switch, unless the DC has renamed its reboot. */
function rebootLikePowerSwitch(): Undo {
  return replace(GatewayLoop, "ask", (original) => {
    return function (this: GatewayLoop, request, answer) {
      const devices = request.devices.map(({ id, agent, parameters }) => {
        const { pcmk_reboot_action: _dropped, ...rest } = parameters;
        return { id, agent, parameters: rest };
      });
      original.call(this, { ...request, devices }, answer);
    };
  });
}

function forgetUnfencingOfMpath(): Undo {
  const traits = AGENT_TABLE.get("fence_mpath")!;
  const table = AGENT_TABLE as Map<string, typeof traits>;
  table.set("fence_mpath", { ...traits, needsUnfencing: false });
  return () => void table.set("fence_mpath", traits);
}
