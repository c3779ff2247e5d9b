/** The shape of a step. Each one can be repeated after an interruption at any point. */
import { type NodeName, QuorateError } from "@quorate/core";
import { host } from "../host.ts";
import type { Task } from "../task.ts";

export type Facts = Readonly<Record<string, string>>;

export interface StepInput<Job> {
  readonly job: Job;
  /** The node that performs the step. */
  readonly node: NodeName;
  /** The findings of earlier steps. */
  readonly facts: Facts;
}

export interface StepResult {
  /** A line for the administrator. */
  readonly text?: string;
  readonly facts?: Facts;
}

export type Step<Job> = (input: StepInput<Job>) => Task<StepResult>;

const POLL_MS = 200;

export function fail(message: string): never {
  throw new QuorateError("QUORATE_UNSAFE", message);
}

/** Repeats `find` until it returns null. Its other results follow "waiting for". */
export function* awaitNone(limitMs: number, find: () => Task<string | null>): Task {
  const endMs = (yield* host.nowMs()) + limitMs;
  for (let obstacle = yield* find(); obstacle !== null; obstacle = yield* find()) {
    if ((yield* host.nowMs()) > endMs) fail(`waited ${limitMs / 1000} s for ${obstacle}`);
    yield* host.progress(`waiting for ${obstacle}`);
    yield* host.sleep(POLL_MS);
  }
}
