/**
 * Asks all nodes what a resource's `device` leads to, when a start has found a new file system
 * after a `disable`. An instance lasts for one leadership term. Source: docs/internals/disks.md.
 */
import type { MonotonicMs, NodeName, ResourceId } from "@quorate/core";
import {
  DISK_SOUGHT_META,
  LOOK_META,
  LOOK_REPLY_MS,
  type LookAnswer,
  type Operation,
} from "@quorate/executor";
import { OCF_EXIT, readDiskSight } from "@quorate/ocf";
import { type OperationAction, operationOf } from "../../io/action-to-operation.ts";
import { REQUEST_TIMEOUT_MS } from "./executor-link.ts";
import type { LooksOptions } from "./looks.ts";

/** The two UUIDs. */
export interface Replacement {
  readonly recorded: string;
  readonly found: string;
}

export type SurveyVerdict = "pending" | "confirmed" | "refused";

interface Survey extends Replacement {
  readonly start: OperationAction;
  /** The nodes that have yet to answer, each with its look. */
  readonly open: Map<NodeName, Operation>;
  /** The number of nodes that see the new file system. */
  sightings: number;
  /** True if a node sees the recorded file system, or cannot tell. */
  hasDoubt: boolean;
  verdict: SurveyVerdict;
  askAtMs: MonotonicMs;
  /** When it gives up, or when its verdict expires. Null until the first request. */
  untilMs: MonotonicMs | null;
}

const LOOK_TIMEOUT_MS = 6_000;
const WAIT_MS = 10_000;
const SERVES_MS = 30_000;
const RESEND_MS = LOOK_REPLY_MS + 200;

export class DiskSurveys {
  readonly #options: Pick<LooksOptions, "replica" | "emit" | "nextToken">;
  readonly #surveys = new Map<ResourceId, Survey>();

  constructor(options: Pick<LooksOptions, "replica" | "emit" | "nextToken">) {
    this.#options = options;
  }

  /** Begins a survey, unless there is one about this replacement. */
  verdictOn(start: OperationAction, replacement: Replacement): SurveyVerdict {
    const known = this.#surveys.get(start.resource);
    if (known?.recorded === replacement.recorded && known.found === replacement.found)
      return known.verdict;
    const { members } = this.#options.replica.view;
    const look = this.#lookFor({ ...replacement, start });
    const open = new Map(members.map(({ node }) => [node, look]));
    const survey = { ...replacement, start, open, sightings: 0, hasDoubt: false };
    this.#surveys.set(start.resource, { ...survey, verdict: "pending", askAtMs: 0, untilMs: null });
    return "pending";
  }

  /** Call when the disks may have changed, as a cleanup or a change by a client suggests. */
  forgetVerdicts(): void {
    for (const [id, { verdict }] of this.#surveys)
      if (verdict !== "pending") this.#surveys.delete(id);
  }

  onAnswers(node: NodeName, answers: readonly LookAnswer[]): void {
    for (const { resource, transitionKey, rc, disk } of answers) {
      const survey = this.#surveys.get(resource);
      if (survey?.open.get(node)?.transitionKey !== transitionKey) continue;
      // Another look or an operation has displaced this one
      if (rc === null) {
        survey.open.set(node, this.#lookFor(survey));
        continue;
      }
      const sight = disk === undefined ? undefined : readDiskSight(disk);
      // A node without the agent cannot have run the resource
      survey.hasDoubt ||= rc !== OCF_EXIT.notInstalled && sight?.seesRecorded !== false;
      if (sight?.uuid === survey.found) survey.sightings += 1;
      survey.open.delete(node);
    }
  }

  /** Call at every step. Returns the resource of a survey that has just ended, or null. */
  advance(nowMs: MonotonicMs): ResourceId | null {
    let ended: ResourceId | null = null;
    for (const [id, survey] of this.#surveys) {
      survey.untilMs ??= nowMs + WAIT_MS;
      const isOver = nowMs >= survey.untilMs;
      if (survey.verdict !== "pending") {
        if (isOver) this.#surveys.delete(id);
      } else if (isOver || survey.hasDoubt || survey.open.size === 0) {
        const isClear = !survey.hasDoubt && survey.open.size === 0;
        survey.verdict = isClear && survey.sightings >= 2 ? "confirmed" : "refused";
        survey.untilMs = nowMs + SERVES_MS;
        ended = id;
      } else if (nowMs >= survey.askAtMs) {
        survey.askAtMs = nowMs + RESEND_MS;
        for (const [node, look] of survey.open) this.#send(node, look);
      }
    }
    return ended;
  }

  /** It has the rank of the patrol's looks, so that it displaces no look before an operation. */
  #lookFor({ start, recorded }: Pick<Survey, "start" | "recorded">): Operation {
    const { replica, nextToken } = this.#options;
    const session = `survey-${nextToken()}`;
    const meta = { timeout: String(LOOK_TIMEOUT_MS), [LOOK_META]: "patrol" };
    return {
      ...operationOf(start, { transition: replica.transition, session }),
      task: "monitor",
      targetRc: OCF_EXIT.notRunning,
      timeoutMs: LOOK_TIMEOUT_MS,
      meta: { ...meta, [DISK_SOUGHT_META]: recorded },
    };
  }

  #send(node: NodeName, look: Operation): void {
    const { emit, nextToken } = this.#options;
    const request = { kind: "look", operations: [look] } as const;
    const timeoutMs = LOOK_REPLY_MS + REQUEST_TIMEOUT_MS;
    emit({ kind: "executorRequest", node, token: nextToken(), request, timeoutMs });
  }
}
