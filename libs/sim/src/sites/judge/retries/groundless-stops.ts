/**
 * Objects to the stop or demotion of a working copy that nothing but a retry, or the passing of
 * time, can have caused. A **ground** is a command, a change of a machine, or a failure that is no
 * retry. It serves until the agents have come to rest.
 */
import { ENDS } from "../copies.ts";
import { type Attempt, type Scene, fits, seconds, started } from "./scene.ts";

/** Shorter than the pause before the first retry. */
const REST_MS = 6_000;

export class GroundlessStops {
  #servesUntilMs = 0;

  onGround(atMs: number): void {
    this.#servesUntilMs = Math.max(this.#servesUntilMs, atMs + REST_MS);
  }

  /** Call for as long as an agent does more than a recurring monitor. */
  onWork(nowMs: number): void {
    if (nowMs <= this.#servesUntilMs) this.onGround(nowMs);
  }

  /** Call every second, and before `judge`. */
  observe(scene: Scene): void {
    this.onGround(scene.calmSinceMs);
    // A start by hand may follow the look before a retry
    const hasSecondCopy = [...scene.requests.rules.primitives.values()].some(
      ({ id, most }) => scene.hostsOf(started(id)).length > most.started,
    );
    if (hasSecondCopy) this.onGround(scene.nowMs);
  }

  /** Call when an operation begins. Returns the objection, or null. */
  judge({ id, node, task }: Attempt, scene: Scene): string | null {
    const role = ENDS[task];
    if (role === undefined || scene.nowMs <= this.#servesUntilMs) return null;
    if (!scene.hostsOf({ id, role }).includes(node) || !fits({ id, role }, node, scene))
      return null;
    const since = seconds(scene.nowMs - this.#servesUntilMs + REST_MS);
    return `${task} of the working ${id} on ${node}, although only retries have failed for ${since}`;
  }
}
