/**
 * One run of a cell of room-table.ts. It lasts well beyond the cell's time limit, because the nodes
 * that were fenced come back, and must not turn on the survivors.
 */
import { Violation } from "../checks/violation.ts";
import type { Mutation } from "../faults/mutation.ts";
import type { World } from "../world.ts";
import { mix } from "./cell-trial.ts";
import { DEFAULT_SETTINGS, RECOVERY_MS, boundMs, waitMs } from "./expectation.ts";
import { Judge, type Standing } from "./judge.ts";
import { PROMOTABLE, SERVICE } from "./matrix-cluster.ts";
import { createRooms, settleRooms } from "./room-cluster.ts";
import { injectRoomFault } from "./room-faults.ts";
import { RoomJudge } from "./room-judge.ts";
import { type RoomCell, roomExpectationOf } from "./room-table.ts";
import { type Trial, type TrialResult, violationOf } from "./trial.ts";
import { User } from "./user.ts";

export interface RoomTrial extends RoomCell, Pick<Trial, "name" | "seed" | "pauseToleranceMs"> {}

const STEP_MS = 100;
const AFTERMATH_MS = { quiet: 10_000, withReboots: 90_000 };

export function roomTrial(
  cell: RoomCell,
  {
    seed = 1,
    pauseToleranceMs = DEFAULT_SETTINGS.pauseToleranceMs,
  }: Partial<Pick<Trial, "seed" | "pauseToleranceMs">> = {},
): RoomTrial {
  const name = `--fault ${cell.fault} --shape ${cell.shape} --victim ${cell.victim}`;
  return { ...cell, name, seed: mix(seed, name), pauseToleranceMs };
}

export function runRoomTrial(
  trial: RoomTrial,
  {
    mutation = null,
    keepsNotes = false,
  }: { mutation?: Mutation | null; keepsNotes?: boolean } = {},
): TrialResult<RoomTrial> {
  const world = createRooms({ ...trial, mutation });
  world.keepsAllNotes = keepsNotes;
  let run: RoomRun | null = null;
  let violation: string | null = null;
  try {
    run = new RoomRun(world, trial);
    run.play();
  } catch (error) {
    violation = violationOf(error);
  }
  return {
    trial,
    violation,
    outages: run?.outages ?? [],
    switchedOff: run?.judge.switchedOff ?? [],
    virtualMs: world.queue.nowMs,
    notes: keepsNotes ? world.notes : [],
  };
}

class RoomRun {
  readonly judge: Judge;
  readonly outages: TrialResult["outages"][number][] = [];
  readonly #roomJudge: RoomJudge;
  readonly #world: World;
  readonly #user: User;
  readonly #withinMs: number;
  readonly #aftermathMs: number;
  readonly #needsAlarm: boolean;
  readonly #needsFencing: boolean;

  /** Settles the cluster, and inflicts the fault. */
  constructor(world: World, trial: RoomTrial) {
    const { fault, pauseToleranceMs } = trial;
    const { outcome, bound, off } = roomExpectationOf(trial);
    const settings = { ...DEFAULT_SETTINGS, pauseToleranceMs };
    const { struck, other } = settleRooms(world, trial);
    this.#world = world;
    const keepsQuorum = world.witnesses.length > 0 && !fault.endsWith("-witness");
    // An alarm about a dead fence device alone would not say how to get the service back
    this.#user = keepsQuorum ? new User(world, /quorate fence confirm/) : new User(world);
    this.#aftermathMs = off === "nobody" ? AFTERMATH_MS.quiet : AFTERMATH_MS.withReboots;
    this.#withinMs = boundMs(bound, settings);
    this.#needsFencing = off === "either-room";
    this.#needsAlarm = outcome === "alarm";
    injectRoomFault(fault, { world, struck, other, pauseToleranceMs });

    const view = this.#user.snapshot();
    const idle = trial.victim.startsWith("active") ? other : struck;
    const mayBeOff = {
      nobody: [],
      room: struck,
      survivors: other,
      "idle-room": idle,
      "either-room": [...struck, ...other],
    }[off];
    const resources = { services: [SERVICE], promotables: [PROMOTABLE] };
    const terms = { ...resources, acceptsAlarm: this.#needsAlarm, mayBeOff, onlyOneOff: false };
    this.judge = new Judge(terms, view);
    const hasOtherProof = /-(not-devices|bus|returns|fenced)$/.test(fault);
    const provenAtMs = view.nowMs + (hasOtherProof ? 0 : waitMs("watchdog", settings));
    const roomTerms = {
      takeoverFromMs: this.#needsAlarm ? Infinity : provenAtMs,
      rooms: [struck, other],
      mustReset: fault === "room-power-returns" || off === "either-room" ? [] : mayBeOff,
      areFencedSingly: fault === "rooms-link-cut-not-devices",
      alarmFromMs: this.#needsAlarm ? view.nowMs + this.#withinMs : Infinity,
    };
    this.#roomJudge = new RoomJudge(roomTerms, view);
  }

  play(): void {
    this.#watch({ withinMs: this.#withinMs, beyondMs: this.#aftermathMs });
    this.#roomJudge.checkResets();
    if (this.#needsFencing && this.judge.switchedOff.length === 0)
      throw new Violation("no room was fenced");
    if (this.#needsAlarm) return;
    this.#world.note(`${SERVICE} CRASHES`);
    for (const node of this.#world.nodes.values()) node.kill(SERVICE);
    this.#watch({ withinMs: RECOVERY_MS, beyondMs: 2 * STEP_MS });
  }

  #watch({ withinMs, beyondMs }: { withinMs: number; beyondMs: number }): void {
    const world = this.#world;
    const beganAtMs = world.queue.nowMs;
    let outage: { lastedMs: number; endedBy: Standing } = { lastedMs: 0, endedBy: "served" };
    this.judge.demandService(beganAtMs, withinMs);
    for (let lastedMs = STEP_MS; lastedMs <= withinMs + beyondMs; lastedMs += STEP_MS) {
      world.run(beganAtMs + lastedMs);
      const view = this.#user.snapshot();
      const standing = this.judge.observe(view);
      this.#roomJudge.observe(view);
      if (standing === outage.endedBy) continue;
      world.note(`JUDGE: ${standing}`);
      outage = { lastedMs, endedBy: standing };
    }
    this.outages.push(outage);
  }
}
