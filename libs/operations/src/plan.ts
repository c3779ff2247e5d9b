/**
 * Turns intents into a change of the CIB. Every front end plans here (docs/adr/0038). Pure. The
 * caller validates the result, and the cluster checks the caller's rights when it is stored.
 */
import { type CibOperation, type XmlElement, replaceOperation, withoutChild } from "@quorate/cib";
import type { Result } from "@quorate/core";
import { withAdvisedOperations } from "./advised-operations.ts";
import { cloneResource } from "./clone-resource.ts";
import { createResource } from "./create-resource.ts";
import { deleteElements } from "./delete-elements.ts";
import { Draft } from "./draft.ts";
import type { Intent } from "./intent.ts";
import { clearMoves, moveResource } from "./moves.ts";
import { narrowChanges } from "./narrow-changes.ts";
import type { Facts, Outcome, Planning } from "./planning.ts";
import { promotedMonitorWarnings, withPromotedMonitors } from "./promoted-monitor.ts";
import { type Refusal, orRefusal } from "./refusal.ts";
import { renameElement } from "./rename-element.ts";
import { setAttributes } from "./set-attributes.ts";
import { setProperties } from "./set-properties.ts";

export interface Plan extends Outcome {
  /** The CIB after the change, with its old version. Unchanged elements are the same objects. */
  readonly root: XmlElement;
  /** The operations that store the change, in order. */
  readonly changes: readonly CibOperation[];
}

/** These intents restructure the resources, and are stored as one versioned document. */
const STRUCTURAL: ReadonlySet<Intent["kind"]> = new Set(["create", "clone", "delete", "rename"]);

export function plan(
  before: XmlElement,
  intents: readonly Intent[],
  facts: Facts,
): Result<Plan, Refusal> {
  return orRefusal(() => {
    const draft = new Draft(before);
    const outcome: Outcome = { warnings: [], pairs: [], moves: [], cleared: [] };
    for (const intent of intents) perform({ ...outcome, draft, facts }, intent);
    const { advice } = facts;
    const edited = draft.toRoot();
    const root =
      advice === undefined
        ? edited
        : withPromotedMonitors(before, withAdvisedOperations(before, edited, advice));
    outcome.warnings.push(...promotedMonitorWarnings(before, root));
    const changes = intents.some(({ kind }) => STRUCTURAL.has(kind))
      ? [replaceOperation(withoutChild(root, "status", null))]
      : narrowChanges(before, root);
    return { ...outcome, root, changes };
  });
}

/**
 * Applies one intent to a draft, for a caller that combines it with edits of its own.
 * @throws Refusal
 */
export function applyIntent(draft: Draft, intent: Intent, facts: Facts): Outcome {
  const outcome: Outcome = { warnings: [], pairs: [], moves: [], cleared: [] };
  perform({ ...outcome, draft, facts }, intent);
  return outcome;
}

function perform(planning: Planning, intent: Intent): void {
  switch (intent.kind) {
    case "set":
      return setAttributes(planning, intent);
    case "property":
      return setProperties(planning, intent);
    case "rename":
      return renameElement(planning, intent);
    case "move":
    case "ban":
      return moveResource(planning, intent);
    case "clear":
      return clearMoves(planning, intent);
    case "create":
      return createResource(planning, intent);
    case "clone":
      return cloneResource(planning.draft, intent);
    case "delete":
      return deleteElements(planning.draft, intent);
  }
}
