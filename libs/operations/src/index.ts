export { changedDefinitions, withAdvisedOperations } from "./advised-operations.ts";
export { agentAttributes, providerOf } from "./agent-name.ts";
export { attributeValue, isPromotable } from "./attribute-value.ts";
export { completeIds, freeId, targetOf, withOldIds } from "./complete-ids.ts";
export { OPERATION_ATTRIBUTES, OPERATION_NAMES } from "./create-resource.ts";
export { deleteElements } from "./delete-elements.ts";
export { Draft, DraftElement, draftOf, pairsIn } from "./draft.ts";
export type { Pairs } from "./draft.ts";
export { groupNamed, place } from "./group-members.ts";
export { metaIntent, removingEmpty, updateIntents } from "./intent.ts";
export type {
  CloneSpec,
  CreateIntent,
  Intent,
  MoveIntent,
  Position,
  Reach,
  SetKind,
} from "./intent.ts";
export { applyIntent, plan } from "./plan.ts";
export type { Plan } from "./plan.ts";
export type { Facts, Instance, Outcome, WrittenPair } from "./planning.ts";
export { promotedMonitorWarnings } from "./promoted-monitor.ts";
export { redirectConstraint } from "./redirect-constraints.ts";
export {
  RESOURCE_ATTRIBUTES,
  constraintsOn,
  isLeftEmpty,
  keepingSharedParts,
  referencesTo,
  removeWithReferences,
} from "./references.ts";
export { Refusal, orRefusal, refuse, suggestion } from "./refusal.ts";
export {
  CLONES,
  RESOURCES,
  allResources,
  ancestorsOf,
  cloneAround,
  nodesOf,
  operationsOf,
  resourceOf,
  withTagsExpanded,
} from "./resources.ts";
export { undoIntents } from "./set-attributes.ts";
export { propertyNames, updateOtherNames } from "./set-properties.ts";
