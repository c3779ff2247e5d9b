/** Finds the problems that a change introduces, for the command and for the policy-engine alike. */
import {
  type XmlElement,
  attribute,
  changedResources,
  defaultTimeoutMs,
  definitionsOf,
  descendants,
  findResource,
  plainParameters,
  resourcesOf,
} from "@quorate/cib";
import type { Issue } from "@quorate/core";
import { type Finding, changedDefinitions, warningOf } from "@quorate/operations";
import { askAgents } from "../agent-metadata.ts";
import { pvfs2Warnings } from "../pvfs2-warnings.ts";
import { programWarnings } from "../required-programs.ts";
import { setupWarnings } from "../setup-warnings.ts";
import { unitWarnings } from "../unit-warnings.ts";
import { type ValidationOptions, refusals } from "../validate-parameters.ts";
import { type CheckEnvironment, checkCib } from "./check-cib.ts";

export interface ReviewedChange extends ValidationOptions {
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
    const old = findResource(before, attribute(one, "id") ?? "");
    return old === null || parametersOf(before, old) !== parametersOf(after, one);
  });
  const { wrong, doubtful, unchecked } = await refusals(environment, after, validated, change);
  return [
    ...found,
    ...silent.map((name) => asMistake(noMetadataWarning(name))),
    ...missingMonitorWarnings(before, after),
    ...wrong.map((issue): Finding => ({ ...issue, mistake: "rejected" })),
    ...doubtful,
    ...unchecked,
  ];
}

/** Returns the issues of `quorate cib verify` that the change adds. `listsOld` adds the others. */
export async function introducedIssues(
  environment: CheckEnvironment,
  { before, after, isLive, mayWrite }: ReviewedChange,
  { listsOld = false }: { readonly listsOld?: boolean } = {},
): Promise<readonly Finding[]> {
  const changed = changedResources(before, after);
  // A cluster may have hundreds of resources, so only the affected agents are asked
  const isGlobal = defaultTimeoutMs(before) !== defaultTimeoutMs(after);
  const ids = isGlobal ? undefined : new Set(changed.flatMap((one) => attribute(one, "id") ?? []));
  const { issues, written } = await checkCib(environment, after, isLive, ids);
  const old = issues.length === 0 ? [] : (await checkCib(environment, before, isLive, ids)).issues;
  const added = newAmong(issues, old);
  const mistakes = new Set(written.filter((issue) => added.has(issue)));
  const ofMachine = isLive ? changed : [];
  return [
    ...issues
      .filter((issue) => listsOld || added.has(issue))
      .map((issue) => (mistakes.has(issue) ? asMistake(issue) : issue)),
    ...(await programWarnings(environment, after, ofMachine, { mayWrite })).map(asMistake),
    ...(await unitWarnings(environment, after, ofMachine)),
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
  const known = new Set(primitivesOf(before).map((one) => attribute(one, "id")));
  const added = primitivesOf(after).filter(
    (one) =>
      !known.has(attribute(one, "id")) &&
      attribute(one, "class") !== "stonith" &&
      attribute(one, "template") === null &&
      ![...descendants(one)].some(
        ({ name, attributes }) => name === "op" && attributes["name"] === "monitor",
      ),
  );
  if (added.length === 0) return [];
  const names = added.map((one) => attribute(one, "id")).join(", ");
  return [warningOf(`${names}: no monitor, so failures go unnoticed; add op monitor interval=10s`)];
}

function primitivesOf(root: XmlElement): readonly XmlElement[] {
  return resourcesOf(root).filter(({ name }) => name === "primitive");
}
