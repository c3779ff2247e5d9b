/** Describes the copies of databases and of shared files. Pure. */
import type { DatabaseStatus, ListedFile } from "@quorate/client";
import { bytesText } from "@quorate/health";
import type { Condition } from "./condition.ts";

export interface DatabaseRow extends Pick<DatabaseStatus, "name" | "clone" | "notes"> {
  readonly copies: readonly (Condition & { readonly node: string; readonly details: string })[];
}

export interface FileRow extends Condition {
  readonly path: string;
  /** Says for each node without the shared version why it lacks it. */
  readonly faults: readonly string[];
}

type Copy = DatabaseStatus["copies"][number];

export function databaseRow({ name, clone, notes, copies }: DatabaseStatus): DatabaseRow {
  const rows = copies.map((copy) => ({
    node: copy.node,
    ...copyCondition(copy),
    details: detailsOf(copy),
  }));
  return { name, clone, notes, copies: rows };
}

export function fileRow({ path, nodes }: ListedFile): FileRow {
  const faults = nodes.flatMap(({ node, state, detail }) => {
    if (state === "differs") return `${detail} on ${node}`;
    if (state === "failed") return `${node} cannot write it: ${detail}`;
    return state === "current"
      ? []
      : `${node} ${state === "offline" ? "is off" : "does not answer"}`;
  });
  const has = (wanted: string): boolean => nodes.some(({ state }) => state === wanted);
  if (has("differs")) return { path, faults, label: "Differs", tone: "warning" };
  if (has("failed")) return { path, faults, label: "Not written", tone: "warning" };
  if (has("unknown")) return { path, faults, label: "Unknown", tone: "warning" };
  return { path, faults, label: "Current", tone: "ok" };
}

function copyCondition({ role, state, percent }: Copy): Condition {
  const label = role.charAt(0).toUpperCase() + role.slice(1);
  if (percent !== null) return { label: `${label} ${percent} %`, tone: "busy" };
  if (role !== "primary" && role !== "standby") return { label, tone: "warning" };
  if (state === "current") return { label, tone: "ok" };
  return { label: `${label}, ${state ?? "not checked"}`, tone: "warning" };
}

function detailsOf({ role, lagBytes, freePercent, version }: Copy): string {
  const lag = lagBytes === null ? "lag unknown" : `${bytesText(lagBytes)} behind`;
  return [
    ...(role === "standby" ? [lag] : []),
    ...(freePercent === null ? [] : [`${freePercent} % free`]),
    ...(version === null ? [] : [`version ${version}`]),
  ].join(", ");
}
