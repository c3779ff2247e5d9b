/**
 * Judges the enabled units and the lines of /etc/fstab through which a node that boots starts a
 * resource outside the cluster. Pure.
 */
import { type DocumentPair, attribute, changedResources, makeCib } from "@quorate/cib";
import type { Issue } from "@quorate/core";
import type { Finding } from "../condition.ts";
import { MOUNT_AGENTS } from "../double-mounts/configured-mounts.ts";
import { finding } from "../finding.ts";
import type { DeviceReport } from "../missing-devices.ts";
import { UNITS_OF_AGENTS } from "./daemon-units.ts";
import { listed } from "./lists.ts";
import type { Fact } from "./node-facts.ts";
import { type AgentNeed, agentNeeds } from "./resource-needs.ts";

export type BootStart = Fact<"bootStarts">;
/** What a node must know about a resource to find its starts at boot. */
export type BootSubject = Pick<
  AgentNeed,
  "resource" | "standard" | "type" | "parameters" | "isCloned"
>;

export interface BootIssue extends Issue {
  /** True for a new resource that must run only once. */
  readonly isMistake: boolean;
}

type Machine = Pick<DeviceReport, "node" | "bootStarts">;

const MOUNT_PARAMETERS = ["device", "directory", "fstype", "options", "run_fsck", "force_clones"];
const DEBIAN_POSTGRESQL = /config_file=\/etc\/(postgresql\/\d+\/\w[\w.-]*)\/postgresql\.conf/;
/** A subject's parameter: the directory below /etc that has the server's `start.conf`. */
export const DEBIAN_SERVER = "debian-server";
/** The most causes in one message. */
const CAUSES_MAX = 3;

/** Returns the resources that have a unit, or that mount the same file system on every node. */
export function bootSubjectsOf(needs: Iterable<AgentNeed>): readonly BootSubject[] {
  return [...needs].flatMap((need) => {
    const { resource, standard, type, isCloned } = need;
    const subject = { resource, standard, type, isCloned, parameters: {} };
    const server = DEBIAN_POSTGRESQL.exec(need.parameters["start_opts"] ?? "")?.[1];
    if (server !== undefined && UNITS_OF_AGENTS.get(type)?.includes("postgresql"))
      return { ...subject, parameters: { [DEBIAN_SERVER]: server } };
    if (!isMount(need)) return standard !== "ocf" || UNITS_OF_AGENTS.has(type) ? subject : [];
    const pairs = Object.entries(need.parameters).filter(([name]) =>
      MOUNT_PARAMETERS.includes(name),
    );
    return need.hasRules === true ? [] : { ...subject, parameters: Object.fromEntries(pairs) };
  });
}

export function isMount({ standard, type }: BootSubject): boolean {
  return standard === "ocf" && MOUNT_AGENTS.has(type);
}

/** Returns the subjects that a change adds or alters. */
export function changedBootSubjects({ before, after }: DocumentPair): readonly BootSubject[] {
  const ids = new Set(changedResources(before, after).map((one) => attribute(one, "id")));
  if (ids.size === 0) return [];
  const subjectsIn = (root: DocumentPair["after"]): readonly BootSubject[] =>
    bootSubjectsOf(agentNeeds(makeCib(root))).filter(({ resource }) => ids.has(resource));
  const subjects = subjectsIn(after);
  if (subjects.length === 0) return [];
  const old = new Set(subjectsIn(before).map((one) => JSON.stringify(one)));
  return subjects.filter((one) => !old.has(JSON.stringify(one)));
}

/** Returns one finding for each resource. A node counts even if the resource may not run there. */
export function bootFindings(
  needs: readonly AgentNeed[],
  machines: readonly Machine[],
): readonly Finding[] {
  const texts = textsByResource(machines);
  return needs.flatMap(({ resource }) => {
    const own = texts.get(resource);
    return own === undefined ? [] : finding("boot-start", { resource, ...own });
  });
}

/** Judges a change by the nodes' answers about its `changedBootSubjects`. */
export function bootIssues(
  change: DocumentPair,
  reports: readonly DeviceReport[],
): readonly BootIssue[] {
  const subjects = reports.length === 0 ? [] : changedBootSubjects(change);
  if (subjects.length === 0) return [];
  const { before, after } = change;
  const old = new Set(changedResources(after, before).map((one) => attribute(one, "id")));
  const places = new Map(
    changedResources(before, after).map((one) => [attribute(one, "id"), one.place]),
  );
  const texts = textsByResource(reports);
  const found = subjects.flatMap(({ resource, isCloned }): readonly BootIssue[] => {
    const own = texts.get(resource);
    if (own === undefined) return [];
    const danger = "a node that boots can start it outside the cluster";
    const message = `${resource}: ${danger}: ${own.cause}. ${own.fix}`;
    const [place, isMistake] = [places.get(resource) ?? null, !isCloned && !old.has(resource)];
    return [{ severity: "warning", path: "", place, message, isMistake }];
  });
  const silent = reports.filter(({ missing }) => missing === null).map(({ node }) => node);
  if (silent.length === 0) return found;
  const message = `enabled units and /etc/fstab were not checked on ${listed(silent)}`;
  return [...found, { severity: "warning", path: "", place: null, message, isMistake: false }];
}

function textsByResource(
  machines: readonly Machine[],
): ReadonlyMap<string, { readonly cause: string; readonly fix: string }> {
  const all = machines.flatMap(({ node, bootStarts = [] }) =>
    bootStarts.map((one) => ({ ...one, node })),
  );
  const texts = [...Map.groupBy(all, ({ resource }) => resource)].map(([resource, starts]) => {
    const groups = [...Map.groupBy(starts, ({ text, remedy }) => `${text}\n${remedy}`).values()];
    const shown = groups.slice(0, CAUSES_MAX).map((same) => {
      return { ...same[0]!, nodes: listed([...new Set(same.map(({ node }) => node))]) };
    });
    const more = groups.length > CAUSES_MAX ? ` (and ${groups.length - CAUSES_MAX} more)` : "";
    const cause = shown.map(({ nodes, text }) => `on ${nodes}, ${text}`).join("; ") + more;
    const fixes = new Set(shown.map(({ nodes, remedy }) => `On ${nodes}: ${remedy}`));
    return [resource, { cause, fix: [...fixes].join(". ") }] as const;
  });
  return new Map(texts);
}
