/** Says what the administrator of a database should know, and what to type. Pure. */
import type { NodeName, ResourceId } from "@quorate/core";
import { type Finding, SEVERITIES } from "@quorate/health";
import type { DatabaseCopyStatus } from "./database-copy-status.ts";

export interface DatabaseNote {
  /** The kind of a condition, or `restart`, `version` or `stopped`. */
  readonly kind: string;
  readonly severity: Finding["severity"];
  readonly text: string;
  /** Empty if there is nothing to do. */
  readonly remedy: string;
}

interface Database {
  readonly name: ResourceId;
  readonly clone: ResourceId;
  readonly copies: readonly DatabaseCopyStatus[];
  /** The nodes on which its start has failed. */
  readonly failedOn: readonly NodeName[];
}

/** Worst first. */
export function databaseNotes(
  database: Database,
  findings: readonly Finding[],
): readonly DatabaseNote[] {
  const notes = [
    ...findings.map(({ kind, severity, summary: text, remedy }) => {
      return { kind, severity, text, remedy };
    }),
    ...stopNotes(database),
    ...restartNotes(database),
  ];
  return notes.toSorted((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity));
}

/** A node without a data directory is not meant to have a copy, or has none yet. */
function stopNotes({ name, clone, copies, failedOn }: Database): readonly DatabaseNote[] {
  const hasSource = copies.some(({ role }) => role === "primary");
  return copies
    .filter(({ role, freePercent }) => role === "stopped" && freePercent !== null)
    .map(({ node }) => {
      const hasFailed = failedOn.includes(node);
      const recopy = `To copy it anew: quorate database recopy ${name} ${node}`;
      return {
        kind: "stopped",
        severity: hasFailed ? "warning" : "info",
        text: `${name} ${hasFailed ? "has failed to start" : "is stopped"} on ${node}`,
        remedy:
          hasFailed && hasSource
            ? `See \`quorate why ${clone}\`. ${recopy}`
            : `For the reason: quorate why ${clone}`,
      };
    });
}

function* restartNotes({ name, copies }: Database): Iterable<DatabaseNote> {
  const waiting = copies.filter(
    (one) => one.pendingRestart.length > 0 || one.version !== one.installedVersion,
  );
  // Standbys alone need no switchover
  const only = waiting.some(({ role }) => role === "primary")
    ? []
    : waiting.map(({ node }) => node);
  const common = {
    severity: "info",
    remedy: `To apply it: quorate database restart ${[name, ...only].join(" ")}`,
  } as const;
  for (const [names, nodes] of nodesBy(copies, (one) => one.pendingRestart.join(", ")))
    yield { ...common, kind: "restart", text: `A change of ${names} needs a restart on ${nodes}` };
  const updates = nodesBy(copies, ({ version, installedVersion: installed }) =>
    version === null || installed === null || version === installed
      ? ""
      : `PostgreSQL ${installed} is installed, but ${version} still runs`,
  );
  for (const [text, nodes] of updates)
    yield { ...common, kind: "version", text: `${text} on ${nodes}` };
}

/** Returns each text other than "", with the list of its nodes. */
function nodesBy(
  copies: readonly DatabaseCopyStatus[],
  textOf: (copy: DatabaseCopyStatus) => string,
): readonly (readonly [string, string])[] {
  return [...Map.groupBy(copies, textOf)]
    .filter(([text]) => text !== "")
    .map(([text, same]) => [text, same.map(({ node }) => node).join(", ")]);
}
