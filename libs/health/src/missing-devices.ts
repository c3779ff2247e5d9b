/** Judges the new device of an existing resource by the nodes' reports. Pure. */
import { type DocumentPair, attribute, changedResources, makeCib, resourcesOf } from "@quorate/cib";
import type { Issue } from "@quorate/core";
import { mayRunOn } from "./preflight/allowed-nodes.ts";
import type { Fact } from "./preflight/node-facts.ts";
import { type ResourceNeed, preflightNeeds } from "./preflight/resource-needs.ts";

export interface DeviceReport {
  readonly node: string;
  /** Null if the node has not answered. */
  readonly missing: readonly string[] | null;
  /** Absent if the node has found none. */
  readonly bootStarts?: readonly Fact<"bootStarts">[];
}

export interface DeviceIssue extends Issue {
  /** True if no node could start the resource. */
  readonly isCertain: boolean;
}

interface ChangedDevice extends ResourceNeed {
  readonly previous: string;
}

export function missingDeviceIssues(
  change: DocumentPair,
  reports: readonly DeviceReport[],
): readonly DeviceIssue[] {
  const changed = changedDevices(change);
  if (changed.length === 0) return [];
  const places = new Map(resourcesOf(change.after).map((one) => [attribute(one, "id"), one.place]));
  return changed.flatMap((need): readonly DeviceIssue[] => {
    const { resource, name, previous } = need;
    const issue = (text: string, isCertain = false): DeviceIssue => {
      const [place, message] = [places.get(resource) ?? null, `${resource}: ${name} ${text}`];
      return { severity: "warning", path: "", place, message, isCertain };
    };
    if (reports.length === 0) return [issue("was not checked on the nodes")];
    const asked = reports.filter(({ node }) => mayRunOn(need, node));
    const lacking = asked.filter(({ missing }) => missing?.includes(name));
    const silent = asked.filter(({ missing }) => missing === null);
    // If the previous device is nowhere either, something that starts earlier may create both
    const isLasting = reports.some(({ missing }) => missing?.includes(previous) === false);
    const text = `does not exist on ${namesOf(lacking)}. Correct the name, or attach the disk first`;
    return [
      ...(lacking.length > 0 ? [issue(text, isLasting && lacking.length === asked.length)] : []),
      ...(silent.length > 0 ? [issue(`was not checked on ${namesOf(silent)}`)] : []),
    ];
  });
}

function namesOf(reports: readonly DeviceReport[]): string {
  return reports.map(({ node }) => node).join(", ");
}

export function changedDevices({ before, after }: DocumentPair): readonly ChangedDevice[] {
  if (changedResources(after, before).length === 0) return [];
  const [old, next] = [before, after].map((root) => preflightNeeds(makeCib(root), []).devices);
  const earlier = new Map(old!.map(({ resource, name }) => [resource, name]));
  return next!.flatMap((need) => {
    const previous = earlier.get(need.resource) ?? need.name;
    return previous === need.name || need.isMade === true ? [] : { ...need, previous };
  });
}
