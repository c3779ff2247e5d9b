/** Runs the fencing-gateway loop with simulated devices and a simulated disk. */
import {
  type DeviceResult,
  type DeviceRun,
  GatewayLoop,
  type StoredFencing,
  createFencingCore,
  isSbd,
} from "@quorate/fencing-gateway";
import { CheckRuns } from "../checks/no-fencing-during-device-check.ts";
import { Violation } from "../checks/violation.ts";
import type { Machine } from "../machine.ts";
import type { Environment } from "../environment.ts";
import type { Process } from "./process.ts";
import { Writer } from "./disk-write-queue.ts";

export interface SimGateway {
  readonly ask: GatewayLoop["ask"];
  /** Kills the process. */
  end(): void;
}

const CHANCES = 1_000;
/** The time from aborting a device command until the fence device releases the command's login. */
const LOGOUT_MS = 20;
const NOT_SPAWNED: DeviceResult = { kind: "failed", detail: "the agent could not be started" };

export interface GatewayParts {
  readonly node: Machine;
  readonly world: Environment;
  readonly process: Process;
  readonly onCrash: (error: unknown) => void;
}

export function startGateway({ node, world, process, onCrash }: GatewayParts): SimGateway {
  const { name, disk } = node;
  const { prng } = world;
  const writer = new Writer(process, disk, prng);
  const checks = new CheckRuns();
  const loop = new GatewayLoop(createFencingCore({ node: name, stored: disk.fencing }), {
    timers: process.timers(() => node.time(), prng),
    log: node.log,
    store: {
      write(change, written) {
        const save = (): null => {
          disk.saveFencing(change);
          return null;
        };
        const isHasty = world.mutated("gateway-answers-early");
        writer.write(save, isHasty ? () => {} : written);
        if (isHasty) written(null);
      },
    },
    devices: {
      run(run, onResult) {
        checkLedger(disk.fencing, run);
        if (isSbd(run.device)) return world.sbd!.drive(run, { node, process }, onResult);
        if (!node.canSpawn) {
          process.after(1, () => onResult(NOT_SPAWNED));
          return () => {};
        }
        checks.began(run);
        let isAnswered = false;
        const answer = (result: DeviceResult): void => {
          if (isAnswered) return;
          isAnswered = true;
          checks.ended(run);
          process.do(() => onResult(result));
        };
        world.gateways.run(name, run, answer);
        if (world.mutated("power-check-not-aborted")) return () => {};
        return () =>
          process.after(LOGOUT_MS, () => {
            world.power.logOut(run);
            answer({ kind: "unknown", detail: "aborted" });
          });
      },
    },
    chance: () => prng.below(CHANCES) / CHANCES,
    onCrash,
  });
  loop.start();
  return {
    ask(request, answer) {
      checks.received(request);
      loop.ask(request, (reply) => {
        checks.answered(request);
        answer(reply);
      });
    },
    end() {
      loop.abandon();
      writer.end();
    },
  };
}

/**
 * Checks that the gateway has recorded a power-off in its on-disk ledger before sending the command
 * to the device, so that a restarted gateway knows about the power-off.
 */
function checkLedger({ ledger }: StoredFencing, { action, target }: DeviceRun): void {
  const isOff = action === "off" || action === "reboot";
  if (!isOff || ledger.some((entry) => entry.target === target && entry.reply === null)) return;
  throw new Violation(`${action} of ${target} before it is in the ledger of the gateway`);
}
