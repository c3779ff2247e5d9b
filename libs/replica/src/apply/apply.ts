/**
 * Applies one log command to the replica. Applying is deterministic, and no other code changes a
 * `Replica`. All events are derived here (decision "Events").
 */
import { type ClusterEvent, INTERLOCK_LEVEL, type LogIndex } from "@quorate/core";
import { INITIAL_CIB_REQUEST, applyCibCommand } from "./apply-cib.ts";
import { applyCibPatch, pruneStagedPatches } from "./apply-cib-patch.ts";
import { applyDrill } from "./apply-drill.ts";
import { applyFenceConfirmed, applyFenceEnded, applyFenceStarted } from "./apply-fencing.ts";
import { applyCleanup } from "./apply-cleanup.ts";
import { applyResults, setTransientAttribute } from "./apply-results.ts";
import { applyMembers } from "./apply-members.ts";
import { applyPlugs } from "./apply-plugs.ts";
import { applyRolling } from "./apply-rolling.ts";
import { applyTransitionEnded, applyTransitionStarted } from "./apply-transition.ts";
import { applyJoined, applyView } from "./apply-view.ts";
import { recordRevision } from "../state/cib-history.ts";
import type { Command, CommandOutcome } from "../state/command.ts";
import { updateDeletions } from "../state/deletions.ts";
import { failCountEvents } from "../events/attribute-events.ts";
import { applyLetters, keepDeadLetter } from "../events/dead-letters.ts";
import { applyDocument } from "./apply-documents.ts";
import type { EventDraft } from "../state/event-draft.ts";
import { withGroup } from "../events/event-group.ts";
import { applyFailureRequest, isFailureRequest } from "./apply-failure-request.ts";
import { applyFeatureLevel } from "./apply-feature-level.ts";
import { withIncident } from "../events/incidents.ts";
import { withMiswiring } from "../events/miswiring.ts";
import { noteReach } from "../state/unreachable-nodes.ts";
import { markInterruptedMigrations } from "../state/interrupted-migrations.ts";
import { updateNotes } from "../state/update-notes.ts";
import { pruneLocalMarks } from "../state/local-marks.ts";
import { presumeArrivals } from "../state/presumed-arrivals.ts";
import { trimOutbox } from "../events/outbox-trim.ts";
import { type Applied, REQUESTS_REMEMBERED_MAX, type Replica } from "../state/replica.ts";

/**
 * Applies the command of entry `index`. A refused command changes nothing but the applied index.
 */
export function applyCommand(replica: Replica, index: LogIndex, command: Command): CommandOutcome {
  replica.applied = index;
  const requestId = "requestId" in command ? command.requestId : null;
  if (requestId !== null && replica.requests.has(requestId))
    return { index, error: replica.requests.get(requestId)!, events: [] };
  const { cib, localMarks, lastChange } = replica;
  const step = replica.run?.state === "running" ? replica.run.turn?.step : undefined;
  const { events: drafts, error } = dispatch(replica, index, command);
  if (replica.cib !== cib) pruneLocalMarks(replica);
  if (replica.featureLevel >= INTERLOCK_LEVEL) presumeArrivals(replica, command, cib);
  else markInterruptedMigrations(replica, command, { cib, localMarks });
  // The history begins after the initial CIB
  if (lastChange.atMs !== 0 && replica.cib !== cib && "atMs" in command) {
    const by = "by" in command ? command.by : "the cluster";
    recordRevision(replica, cib, { index, atMs: command.atMs, by });
  }
  pruneStagedPatches(replica);
  updateDeletions(replica, command);
  updateNotes(replica, command, cib);
  // Remember each request's outcome, so that a duplicate gets the same answer. The exception is a
  // rejected initial CIB, which may be fixed and proposed again.
  if (requestId !== null && (requestId !== INITIAL_CIB_REQUEST || error === null))
    remember(replica, requestId, error);
  const placed = (draft: EventDraft, ordinal: number): ClusterEvent =>
    withIncident(replica, withGroup(replica, { index, ordinal, ...draft }));
  const events = [...drafts, ...failCountEvents(replica, cib, command)]
    .map((draft) => withMiswiring(replica, step, draft))
    .map(placed);
  replica.outbox.push(...events);
  const trimEvents = trimOutbox(replica).map((draft, at) => placed(draft, events.length + at));
  replica.outbox.push(...trimEvents);
  return { index, error, events: [...events, ...trimEvents] };
}

function dispatch(replica: Replica, index: LogIndex, command: Command): Applied {
  switch (command.kind) {
    case "view":
      return applyView(replica, index, command);
    case "joined":
      return applyJoined(replica, command);
    case "results":
      return applyResults(replica, command);
    case "cib":
      return applyCibCommand(replica, command);
    case "cibPatch":
      return applyCibPatch(replica, command);
    case "fenceStarted":
      return applyFenceStarted(replica, command);
    case "fenceEnded":
      return applyFenceEnded(replica, index, command);
    case "fenceConfirmed":
      return applyFenceConfirmed(replica, command);
    case "drill":
      return applyDrill(replica, command);
    case "plugs":
      return applyPlugs(replica, command);
    case "transitionStarted":
      return applyTransitionStarted(replica, command);
    case "transitionEnded":
      return applyTransitionEnded(replica, command);
    case "cleanup":
      return applyCleanup(replica, command);
    case "attribute":
      return isFailureRequest(replica, command)
        ? applyFailureRequest(replica, command)
        : setTransientAttribute(replica, command);
    case "alarm":
      noteReach(replica, command);
      return {
        events: keepDeadLetter(replica, index, command) ? [] : [eventOf(command)],
        error: null,
      };
    case "members":
      return applyMembers(replica, index, command);
    case "featureLevel":
      return applyFeatureLevel(replica, command);
    case "document":
      return applyDocument(replica, index, command);
    case "rolling":
      return applyRolling(replica, index, command);
    case "letters":
      return applyLetters(replica, command);
    case "cursor":
      return applyCursor(replica, command);
  }
}

function eventOf(alarm: Extract<Command, { kind: "alarm" }>): EventDraft {
  const { type, severity, atMs, node, resource, message, data } = alarm;
  return { type, severity, atMs, node, resource, message, data };
}

/** Advances a recipient's event delivery cursor. A cursor never moves back. */
function applyCursor(replica: Replica, command: Extract<Command, { kind: "cursor" }>): Applied {
  const before = replica.cursors.get(command.recipient);
  if (
    before === undefined ||
    before.index < command.index ||
    (before.index === command.index && before.ordinal < command.ordinal)
  ) {
    replica.cursors.set(command.recipient, { index: command.index, ordinal: command.ordinal });
  }
  return { events: [], error: null };
}

function remember(replica: Replica, requestId: string, error: CommandOutcome["error"]): void {
  replica.requests.set(requestId, error);
  if (replica.requests.size > REQUESTS_REMEMBERED_MAX)
    replica.requests.delete(replica.requests.keys().next().value!);
}
