/**
 * Turns intents into a change of the CIB. Every front end plans here. Pure. The
 * caller validates the result, and the cluster checks the caller's rights when it is stored.
 */
import {
  type Advice,
  type CibOperation,
  type XmlElement,
  attribute,
  serializeXml,
  withoutChild,
} from "@quorate/cib";
import { withAdvisedOperations } from "./advised-operations.ts";
import { cloneResource } from "./clone-resource.ts";
import { addConstraint, updateConstraint } from "./constraints.ts";
import { createResource } from "./create-resource.ts";
import { defineElements } from "./change-configuration.ts";
import { Draft } from "./draft.ts";
import { groupResources } from "./group-members.ts";
import { flattenResources } from "./flatten-resources.ts";
import type { DefineIntent, Intent } from "./intent.ts";
import { keepUnchanged } from "./keep-unchanged.ts";
import { clearMoves, moveResource } from "./moves.ts";
import { narrowChanges } from "./narrow-changes.ts";
import { setNodeAttributes } from "./node-attributes.ts";
import { overriddenWrites } from "./overridden-writes.ts";
import type { Facts, Outcome, Planning } from "./planning.ts";
import { promotedMonitorWarnings, withPromotedMonitors } from "./promoted-monitor.ts";
import { refuse } from "./refusal.ts";
import { releaseMembers } from "./released-members.ts";
import { renameElement } from "./rename-element.ts";
import { addOperation, operationOf, updateOperation } from "./resource-operations.ts";
import { setAttributes } from "./set-attributes.ts";
import { setProperties } from "./set-properties.ts";
import { lastFenceDeviceWarnings } from "./last-fence-device.ts";

export interface Plan extends Outcome {
  /** The CIB after the change, with its old version. Unchanged elements are the same objects. */
  readonly root: XmlElement;
  /** The operations that store the change, in order. */
  readonly changes: readonly CibOperation[];
}

/** These intents change only settings and moves. Others are stored as one versioned document. */
const NARROW: ReadonlySet<Intent["kind"]> = new Set([
  "set",
  "property",
  "node",
  "move",
  "ban",
  "clear",
]);

/** The result of the intents themselves, without the operations that agents advise. */
export interface Edit extends Outcome {
  readonly intents: readonly Intent[];
  readonly before: XmlElement;
  readonly root: XmlElement;
}

/** @throws Refusal, StatementsRefused */
export function edit(before: XmlElement, intents: readonly Intent[], facts: Facts): Edit {
  const draft = new Draft(before, facts.visitsMax, facts.isByAgent);
  return { ...applyIntents(draft, intents, facts), intents, before, root: draft.toRoot() };
}

/**
 * With `advice`, the plan adds missing timeouts and monitors. Without it, the plan stores only what
 * was asked for, and warns about a missing monitor.
 */
export function plan({ intents, before, root: edited, ...outcome }: Edit, advice?: Advice): Plan {
  const texts = intents.filter((intent) => intent.kind === "define");
  let root =
    advice === undefined
      ? edited
      : withAdvisedOperations(before, edited, advice, {
          redefined: definedIds(texts),
          isExact: texts.some((one) => one.isExact),
        });
  // A definition is complete, so applying it again would remove an added monitor
  if (advice !== undefined && texts.length === 0) root = withPromotedMonitors(before, root);
  if (texts.length > 0)
    root = keepUnchanged(before, root, { keepsOrder: texts.some(({ mode }) => mode === "apply") });
  const warnings = [
    ...outcome.warnings,
    ...promotedMonitorWarnings(before, root),
    ...lastFenceDeviceWarnings(before, root),
    ...overriddenWrites({ before, after: root }),
  ];
  const isNarrow = intents.every(({ kind }) => NARROW.has(kind));
  const changes = isNarrow ? narrowChanges(before, root) : [replacementBy(root)];
  return { ...outcome, warnings, root, changes };
}

function definedIds(texts: readonly DefineIntent[]): ReadonlySet<string | null> {
  const elements = texts
    .flatMap(({ statements }) => statements)
    .flatMap((one) => (one.kind === "define" ? one.element : []));
  return new Set(flattenResources(elements).map((one) => attribute(one, "id")));
}

/** The operation is refused as stale if the configuration has changed since `root` was read. */
export function replacementBy(root: XmlElement): CibOperation {
  let xml: string | undefined;
  return {
    kind: "replace",
    section: "all",
    force: false,
    // A node stores most of its own plans without this text
    get xml() {
      return (xml ??= serializeXml(withoutChild(root, "status", null)));
    },
  };
}

/**
 * Applies intents to a draft, for a caller that combines them with edits of its own.
 * @throws Refusal
 */
export function applyIntents(draft: Draft, intents: readonly Intent[], facts: Facts): Outcome {
  const outcome: Outcome = { warnings: [], pairs: [], moves: [], cleared: [], transient: [] };
  for (const intent of intents) perform({ ...outcome, draft, facts }, intent);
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
    case "ungroup":
      return releaseMembers(planning, intent);
    case "group":
      return groupResources(planning.draft, intent);
    case "add-operation":
      return addOperation(planning, intent);
    case "update-operation":
      return updateOperation(planning.draft, intent);
    case "remove-operation":
      return operationOf(planning.draft, intent.id).remove();
    case "add-constraint":
      return addConstraint(planning.draft, intent);
    case "update-constraint":
      return updateConstraint(planning.draft, intent);
    case "define":
      return defineElements(planning, intent);
    case "apply":
      return refuse("usage", "a file can be applied only by a node of a running cluster");
    case "node":
      return setNodeAttributes(planning, intent);
  }
}
