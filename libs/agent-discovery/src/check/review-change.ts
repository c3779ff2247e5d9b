/** Finds the problems that a change introduces, for the command and for the policy-engine alike. */
import {
  type XmlElement,
  attribute,
  changedResources,
  clusterValue,
  defaultTimeoutMs,
  definitionsOf,
  descendants,
  effectiveMeta,
  memoized,
  parseIntervalMs,
  isTrue,
  makeCib,
  plainParameters,
  resourcesOf,
} from "@quorate/cib";
import type { Issue } from "@quorate/core";
import {
  type NodeEvidence,
  bootIssues,
  missingDeviceIssues,
  nodeAddressIssues,
} from "@quorate/health";
import { type Finding, changedDefinitions, warningOf } from "@quorate/operations";
import { readState } from "@quorate/scheduler";
import { askAgents } from "../agent-metadata.ts";
import { pvfs2Warnings } from "../pvfs2-warnings.ts";
import { programWarnings } from "../required-programs.ts";
import { askServiceUnits } from "../service-units.ts";
import { setupWarnings } from "../setup-warnings.ts";
import { slowGroupWarnings } from "../slow-groups.ts";
import { newUnitWarnings, unitWarnings } from "../unit-warnings.ts";
import { type ValidationOptions, hasExclusiveNodes, refusals } from "../validate-parameters.ts";
import { type CheckEnvironment, checkCib } from "./check-cib.ts";
import { fenceDeviceWarnings } from "./fence-device-warnings.ts";
import { secretWarnings } from "./secret-warnings.ts";

export interface ReviewedChange extends ValidationOptions, Partial<NodeEvidence> {
  readonly before: XmlElement;
  readonly after: XmlElement;
  /** False for a CIB file, which may be meant for other machines. */
  readonly isLive: boolean;
}

/** With `validates`, the agents validate the parameters that have changed. */
export async function reviewChange(
  environment: CheckEnvironment,
  { validates, ...change }: ReviewedChange & { readonly validates: boolean },
): Promise<readonly Finding[]> {
  const { before, after } = change;
  // With the first resource, the problems of the empty cluster begin to matter
  const isFirst = primitivesOf(before).length === 0;
  const found = await introducedIssues(environment, change, { listsOld: isFirst });
  const { silent } = await askAgents(environment, changedDefinitions(before, after));
  // A resource with wrong parameters can still be stopped or unmanaged
  const validated = (validates ? changedResources(before, after) : []).filter((one) => {
    const old = resourceNamed(before, idOf(one));
    return old === null || parametersOf(before, old) !== parametersOf(after, one);
  });
  // A mistake in an existing resource can stop a service, so those are checked first
  const isNew = (one: XmlElement): number => Number(resourceNamed(before, idOf(one)) === null);
  const ranked = validated.toSorted((a, b) => isNew(a) - isNew(b));
  const { wrong, doubtful, unchecked } = await refusals(environment, after, ranked, change);
  const doubts = await Promise.all(doubtful.map((one) => judgeDoubt(environment, change, one)));
  const findings: readonly Finding[] = [
    ...found,
    ...silent.map((name) => asUncertain(noMetadataWarning(name))),
    ...missingMonitorWarnings(before, after),
    ...wrong.map((issue): Finding => ({ ...issue, mistake: "rejected" })),
    ...doubts,
    ...unchecked,
  ];
  return findings.map(({ mistake, ...issue }) =>
    mistake === undefined || isCreatedIdle(subjectOf(issue), change)
      ? issue
      : { ...issue, mistake },
  );
}

/** A machine-specific error counts as a mistake if this machine accepts the present values. */
async function judgeDoubt(
  environment: CheckEnvironment,
  change: ReviewedChange,
  issue: Issue,
): Promise<Finding> {
  const old = resourceNamed(change.before, subjectOf(issue));
  if (old === null || !interruptsService(issue, change, environment)) return issue;
  // This machine proves nothing about a resource that is confined to some nodes
  if (hasExclusiveNodes(change.after, subjectOf(issue))) return issue;
  const complaints = await refusals(environment, change.before, [old], change);
  return Object.values(complaints).flat().length === 0 ? asMistake(issue) : issue;
}

function interruptsService(issue: Issue, change: ReviewedChange, clock: CheckEnvironment): boolean {
  if (!RUNNING.has(change.before)) {
    const { resources } = readState(makeCib(change.before), clock.wallMs());
    const ids = resources.flatMap(({ configId, runningOn }) =>
      runningOn.length > 0 ? configId : [],
    );
    RUNNING.set(change.before, new Set(ids));
  }
  const id = subjectOf(issue);
  return RUNNING.get(change.before)!.has(id) && !isIdle(id, change.after);
}

/** The running primitives of each CIB. */
const RUNNING = new WeakMap<XmlElement, ReadonlySet<string>>();

/** Its agent, disk or configuration file may be meant to arrive later. */
function isCreatedIdle(id: string, { before, after }: ReviewedChange): boolean {
  return (
    resourceNamed(before, id) === null && resourceNamed(after, id) !== null && isIdle(id, after)
  );
}

/** True if the resource is disabled, or the cluster may not act on it. */
function isIdle(id: string, root: XmlElement): boolean {
  const cib = makeCib(root);
  return (
    effectiveMeta(cib, id, "target-role")?.toLowerCase() === "stopped" ||
    isTrue(effectiveMeta(cib, id, "maintenance")) ||
    clusterValue(cib, "maintenance-mode")
  );
}

/** The issues of a resource begin with its id. */
function subjectOf({ message }: Issue): string {
  return /^([^\s:]+): /.exec(message)?.[1] ?? "";
}

function resourceNamed(root: XmlElement, id: string): XmlElement | null {
  return resourcesById(root).get(id) ?? null;
}

const resourcesById = memoized((root) => new Map(resourcesOf(root).map((one) => [idOf(one), one])));

function idOf(element: XmlElement): string {
  return attribute(element, "id") ?? "";
}

/** Returns the issues of `quorate cib verify` that the change adds. `listsOld` adds the others. */
export async function introducedIssues(
  environment: CheckEnvironment,
  change: ReviewedChange,
  { listsOld = false }: { readonly listsOld?: boolean } = {},
): Promise<readonly Finding[]> {
  const { before, after, isLive, mayWrite, nodeAddresses = [], deviceReports = [] } = change;
  const changed = changedResources(before, after);
  // A cluster may have hundreds of resources, so only the affected agents are asked
  const isGlobal = defaultTimeoutMs(before) !== defaultTimeoutMs(after);
  const ids = isGlobal ? undefined : new Set(changed.flatMap((one) => attribute(one, "id") ?? []));
  const { issues, written } = await checkCib(environment, after, isLive, ids);
  const old = issues.length === 0 ? [] : (await checkCib(environment, before, isLive, ids)).issues;
  const added = newAmong(issues, old);
  const mistakes = new Set(written.filter((issue) => added.has(issue)));
  const ofMachine = isLive ? changed : [];
  const devices = isLive ? missingDeviceIssues(change, deviceReports) : [];
  return [
    ...issues
      .filter((issue) => listsOld || added.has(issue))
      .map((issue) => (mistakes.has(issue) ? asWritten(issue) : issue)),
    ...nodeAddressIssues(change, nodeAddresses).map(asMistake),
    ...devices.map(({ isCertain, ...one }) =>
      isCertain && interruptsService(one, change, environment) ? asMistake(one) : one,
    ),
    ...bootIssues(change, isLive ? deviceReports : []).map(({ isMistake, ...one }) =>
      isMistake ? asMistake(one) : one,
    ),
    ...fenceDeviceWarnings(change),
    ...(await secretWarnings(environment, change)).map(({ isNew, ...one }) =>
      isNew === true && interruptsService(one, change, environment) ? asMistake(one) : one,
    ),
    ...(await programWarnings(environment, after, ofMachine, { mayWrite })).map(asUncertain),
    ...(await unitWarnings(environment, after, ofMachine)),
    ...(await newUnitWarnings(environment, before, ofMachine)),
    ...(isLive ? await slowGroupWarnings(change, (all) => askServiceUnits(environment, all)) : []),
    ...(await setupWarnings(environment, after, ofMachine)),
    ...(await pvfs2Warnings(environment, { before, after, isLive })),
  ];
}

/** An old issue may have a new path, because its resource has joined a group. */
function newAmong(issues: readonly Issue[], old: readonly Issue[]): ReadonlySet<Issue> {
  const keyOf = ({ path, message }: Issue): string => `${path}\n${message}`;
  const [oldKeys, keys] = [new Set(old.map(keyOf)), new Set(issues.map(keyOf))];
  const moved = new Set(old.filter((one) => !keys.has(keyOf(one))).map(({ message }) => message));
  return new Set(issues.filter((one) => !oldKeys.has(keyOf(one)) && !moved.has(one.message)));
}

function asMistake(issue: Issue): Finding {
  return { ...issue, mistake: "written" };
}

function asUncertain(issue: Issue): Finding {
  return { ...issue, mistake: "uncertain" };
}

function asWritten(issue: Issue): Finding {
  return issue.isUncertain ? asUncertain(issue) : asMistake(issue);
}

function parametersOf(root: XmlElement, resource: XmlElement): string {
  return JSON.stringify(plainParameters(root, [...definitionsOf(root, [resource]), resource]));
}

function noMetadataWarning(name: string): Issue {
  return warningOf(
    `cannot read the metadata of ${name} on this machine, so its parameters are not checked ` +
      "and operations without a timeout get 20 s",
  );
}

/** A new resource lacks a monitor if the operations that its agent advises could not be read. */
function missingMonitorWarnings(before: XmlElement, after: XmlElement): Issue[] {
  const lacking = primitivesOf(after).filter((one) => {
    if (attribute(one, "class") === "stonith" || attribute(one, "template") !== null) return false;
    const old = resourceNamed(before, idOf(one));
    // A new monitor without an interval has a warning of its own
    if (old === null) return monitorsOf(one).length === 0;
    return monitorsOf(old).some(isRepeated) && !monitorsOf(one).some(isRepeated);
  });
  if (lacking.length === 0) return [];
  const names = lacking.map(idOf).join(", ");
  return [warningOf(`${names}: no monitor, so failures go unnoticed; add op monitor interval=10s`)];
}

function monitorsOf(primitive: XmlElement): readonly XmlElement[] {
  return [...descendants(primitive)].filter(
    ({ name, attributes }) => name === "op" && attributes["name"] === "monitor",
  );
}

function isRepeated({ attributes: { interval = "0", enabled = "true" } }: XmlElement): boolean {
  return parseIntervalMs(interval) > 0 && isTrue(enabled);
}

function primitivesOf(root: XmlElement): readonly XmlElement[] {
  return resourcesOf(root).filter(({ name }) => name === "primitive");
}
