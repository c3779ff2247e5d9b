export {
  agentName,
  agentWarnings,
  changedResources,
  definitionsOf,
  guardParameters,
  resourcesOf,
  templateOf,
} from "./check/agent-warnings.ts";
export type { AgentFacts, FactsOf } from "./check/agent-warnings.ts";
export {
  FEATURE_SET,
  compareVersions,
  configurationOf,
  documentTimeMs,
  emptyCib,
  epochText,
  formatVersion,
  loadCib,
  makeCib,
  parseCib,
  readVersion,
  serializeCib,
  withVersion,
} from "./cib.ts";
export {
  dateText,
  endOfMove,
  moveConstraint,
  moveId,
  nodeOfMove,
  putConstraint,
} from "./changes/move-constraint.ts";
export type { MoveSpec } from "./changes/move-constraint.ts";
export { leasedConstraint, leasedMoves } from "./changes/leased-move.ts";
export { movesInForce } from "./changes/list-move-constraints.ts";
export type { MoveInForce } from "./changes/list-move-constraints.ts";
export {
  BAN_PREFIX,
  PREFER_PREFIX,
  findResource,
  hasTransientAttribute,
  movesOf,
} from "./changes/edit-helpers.ts";
export { checkCib } from "./check/check-cib.ts";
export { BUILT_IN_ROLES } from "./check/check-references.ts";
export type { CheckOptions } from "./check/check-cib.ts";
export { findTag, readTags } from "./tags.ts";
export { digestCib, digestElement } from "./digest.ts";
export { misreadValues, misreadWarnings } from "./check/misread-values.ts";
export { misreadingText } from "./options/exact-value.ts";
export { misspeltMetaName, wrongMetaValue } from "./check/check-options.ts";
export { effectiveMeta, ownMeta, pathTo } from "./options/effective-meta.ts";
export {
  attribute,
  child,
  children,
  descendants,
  equalElements,
  findById,
  makeElement,
  sameIdentity,
  withAttribute,
  withAttributes,
  withChild,
  withChildren,
  withSection,
  withoutChild,
  withoutPlaces,
} from "./xml/element.ts";
export { withCanonicalCase } from "./schema/letter-case.ts";
export { liveErrors, runtimeWarnings } from "./check/unsupported-features.ts";
export {
  BUILT_IN_DEVICES,
  liveWarnings,
  repeatedLiveWarnings,
} from "./check/unimplemented-feature-warnings.ts";
export { clusterOption, rankedSets, readNvpairs, setsByPrecedence } from "./nvpair.ts";
export {
  defaultTimeoutMs,
  isRecurring,
  timeoutOf,
  timeoutWarnings,
} from "./check/operation-timeouts.ts";
export type { Advice, AdvisedOperation } from "./check/operation-timeouts.ts";
export {
  ALERT_OPTIONS,
  CLUSTER_OPTIONS,
  META_ATTRIBUTES,
  NEWER_NAMES,
  OPERATION_OPTIONS,
} from "./options/option-table.ts";
export type { ClusterOptionName, MetaName, OptionTable } from "./options/option-table.ts";
export {
  LIVE_ATTRIBUTES,
  applyLoggedOperation,
  applyOperation,
  inStoredSchema,
  updateStatus,
} from "./operation.ts";
export { memoized } from "./xml/memoize.ts";
export { XML_LIMITS, parseXml } from "./xml/parse-xml.ts";
export { compilePattern } from "./posix-regex.ts";
export {
  clusterValue,
  expectedOption,
  readClusterOption,
  readMeta,
  readOperationOption,
} from "./options/read-option.ts";
export type { ClusterValue, MetaValue } from "./options/read-option.ts";
export {
  PAUSE_TOLERANCE_MS_MAX,
  pauseToleranceErrors,
  pauseToleranceProblem,
  pauseToleranceText,
} from "./options/pause-tolerance.ts";
export {
  PROTECTED_PROPERTIES,
  keepProperties,
  mayReplaceProperties,
  withOwnProperties,
} from "./options/lasting-properties.ts";
export type { OwnProperties } from "./options/lasting-properties.ts";
export { OPTIONS_WITHOUT_EFFECT } from "./options/obsolete-options.ts";
export { addPropertyOperation, setPropertyOperation } from "./options/add-property.ts";
export {
  DOMAINS_MAX,
  DOMAINS_SYNTAX,
  FAILURE_DOMAINS,
  parseDomains,
} from "./options/failure-domains.ts";
export { PREFER_TAG, parsePreferredTag } from "./options/preferred-node-tag.ts";
export { SECRET_MASK, isSecretName } from "@quorate/core";
export type { PrivateParameters } from "./secrets/find-secrets.ts";
export { VALUE_ATTRIBUTES, maskSecrets, secretValues } from "./secrets/mask-secrets.ts";
export {
  indexElements,
  isMasked,
  keepMaskedValues,
  isTypedOverMask,
  maskedValueErrors,
} from "./secrets/masked-values.ts";
export { nodeAttributeMasker } from "./secrets/node-attributes.ts";
export { expandReferences, hasReferences, referenceResolver } from "./references.ts";
export {
  configuredNode,
  configuredNodes,
  freeId,
  nodeAttributePairs,
  nodeAttributeXml,
  pairIn,
} from "./nvpair-edit.ts";
export type { PairSetting } from "./nvpair-edit.ts";
export { plainParameters } from "./options/read-parameters-ignoring-rules.ts";
export { serializeXml } from "./xml/serialize-xml.ts";
export { similarName } from "./similar-name.ts";
export { countElements } from "./xml/count-elements.ts";
export { differenceOf, withDifference } from "./xml/tree-difference.ts";
export type { TreeDifference } from "./xml/tree-difference.ts";
export type { Cib, CibError, CibOperation, CibSection, CibVersion, XmlElement } from "./types.ts";
export { heartbeatNamed } from "./upgrade/heartbeat-names.ts";
export { upgradeFragment } from "./upgrade/upgrade-fragment.ts";
export { CLUSTER_OPTION_CHANGES, HEARTBEAT_META_NAMES } from "./upgrade/upgrade-names.ts";
export { PACEMAKER_3_SCHEMA, withPacemaker3Defaults } from "./upgrade/convert-pacemaker-3.ts";
export { SCHEMA_NAME, upgradeCib } from "./upgrade/upgrade.ts";
export type { Upgraded } from "./upgrade/upgrade.ts";
export {
  INFINITY_SCORE,
  addScores,
  isNumber,
  isTrue,
  parseBoolean,
  parseFractionalTimeMs,
  parseIntervalMs,
  parseScore,
  parseTimeMs,
  parseWord,
  scoreText,
} from "./values.ts";
export { incrementOf, incremented } from "./increment.ts";
export { XpathError, elementPath, findByXpath, pathOf } from "./xml/xpath.ts";
export type { XpathMatch } from "./xml/xpath.ts";
export {
  SBD_DEVICES_MAX,
  parseSbdWatch,
  sbdReadsNeeded,
  sbdWatchText,
  sbdWritesNeeded,
} from "./sbd-watch.ts";
export type { SbdMailbox, SbdWatch } from "./sbd-watch.ts";
export {
  WATCHDOG_ATTRIBUTE,
  configuredWait,
  disarmingText,
  hasSelfFencing,
  isSelfFencing,
  isWatchdogArmed,
  leastWaitMs,
  longestNoticeMs,
  noticeOf,
  noticeText,
  parseNotice,
  waitAfterMessageMs,
  watchdogWait,
} from "./watchdog-attribute.ts";
export type { WatchdogNotice, WatchdogWait } from "./watchdog-attribute.ts";
export { failCountAfter } from "./fail-count.ts";
export { changedPart } from "./history/changed-part.ts";
export type { DocumentPair } from "./history/changed-part.ts";
export { configChangeText, configChanges } from "./history/config-changes.ts";
export type { ConfigChange } from "./history/config-changes.ts";
export { replaceOperation, revertedDocument, withAccessOf } from "./history/revert.ts";
export {
  TIME_ZONE,
  abbreviatedZoneWarnings,
  isTimeZone,
  isUtc,
  localDates,
  timeOfClock,
  timeZoneErrors,
  timeZoneWarnings,
  zoneOffsetMs,
} from "./options/time-zone.ts";
export {
  CLUSTER_STOP_DOCUMENT,
  clusterStopBoots,
  isClusterStopRequested,
  withClusterStop,
} from "./cluster-stop.ts";
export {
  PROVISIONAL_ATTRIBUTE,
  RELOAD_ATTRIBUTE,
  UNVERIFIED_ATTRIBUTE,
} from "./unverified-attribute.ts";
export { UNREPORTED_WORK } from "./dc-work.ts";
export {
  secretAssignments,
  secretErrors,
  secretParameters,
  secretUses,
} from "./secrets/secret-parameters.ts";
export type { SecretAssignment } from "./secrets/secret-parameters.ts";
export { RESTORED_PREFIX } from "./secrets/find-secrets.ts";
export type { DcWork } from "./dc-work.ts";
export { interleaveWarnings } from "./check/interleave-warnings.ts";
export { type Colocation, colocationsIn, colocationsOf } from "./constraints/colocations.ts";
export {
  constraintsNamed,
  primitivesNamed,
  resourcesNamedBy,
} from "./constraints/constraint-parts.ts";
export {
  follows,
  isSingle,
  partition,
  relationsOf,
  topIdOf,
} from "./constraints/resource-relations.ts";
export type { Partition } from "./constraints/resource-relations.ts";
export { dependenciesOf, orderKind, ordersIn, ordersOf } from "./constraints/orders.ts";
export type { Dependency, DependencySide, Order } from "./constraints/orders.ts";
export { type PingCycle, pingCycles } from "./check/ping-cycles.ts";
export { pingWarnings } from "./check/ping-warnings.ts";
export { orderCycle, orderCycleWarnings } from "./check/order-cycle.ts";
export { CHANGE_LENGTH_MAX, requireLoadableSize } from "./check/change-size.ts";
export { isKnownValid } from "./check/incremental-check.ts";
export { touchedPart } from "./check/touched-part.ts";
export { replacesDocument } from "./operation.ts";
export { agentPairId, isAgentPair } from "./agent-pairs.ts";
export { XML_TEXT } from "./xml/xml-text-format.ts";
export { providersOf } from "./constraints/providers.ts";
