/** Runs the `quorate preflight` checks on this machine before it joins. */
import type { ClusterDescription, JoinClient, PreflightFinding } from "@quorate/client";
import { type Cli, CommandFailure, EXIT } from "@quorate/cli";
import { type ClusterNetwork, isQuorateError } from "@quorate/core";
import { type NodeAddresses, type PreflightNeeds, listenersOf } from "@quorate/health";
import { type Membership, pathsOf } from "./node-files.ts";

export interface Inspection {
  readonly calls: Pick<JoinClient, "inspectMachine">;
  /** If `force` is true, the machine joins even if a check finds an error. */
  readonly options: { readonly token: string; readonly force?: boolean };
  /** The Quorate version on this machine. */
  readonly version: string;
}

export interface JoiningNode extends Membership {
  readonly description: ClusterDescription;
  readonly network: ClusterNetwork;
  readonly addresses: NodeAddresses;
  readonly clock: { readonly aheadMs: number; readonly uncertaintyMs: number };
}

/**
 * Runs the preflight checks on this machine and prints the problems found. If the checks cannot
 * run, the machine joins anyway, because `quorate preflight` can check the machine later.
 * @throws CommandFailure if a check finds an error and `force` is not set
 */
export async function runJoinPreflight(
  cli: Cli,
  inspection: Inspection,
  joiningNode: JoiningNode,
): Promise<void> {
  const printError = (text: string): void => cli.environment.writeError(`${text}\n`);
  const rows = await inspect(inspection, joiningNode).catch((error: unknown) => {
    if (!isQuorateError(error)) throw error;
    printError(`WARNING: could not run the preflight checks: ${error.message}`);
    return [];
  });
  const wrong = rows.filter(({ level }) => level !== "ok");
  for (const row of wrong) printError(findingText(row));
  if (inspection.options.force === true || wrong.every(({ level }) => level !== "error")) return;
  const message = "this machine failed the preflight checks. Fix the errors, or use --force";
  throw new CommandFailure(EXIT.unavailable, message);
}

async function inspect(
  { options, calls, version }: Inspection,
  joiningNode: JoiningNode,
): Promise<readonly PreflightFinding[]> {
  const { node, description, clock } = joiningNode;
  const { gatherFacts } = await import("@quorate/machine");
  const { runProcess } = await import("@quorate/runtime");
  const needs = JSON.parse(description.needs) as PreflightNeeds;
  const paths = await pathsOf(joiningNode);
  const listeners = listenersOf(joiningNode.network, node, joiningNode.addresses);
  const cluster = { needs, listeners, peers: null };
  const facts = await gatherFacts({ node, version, paths, run: runProcess, ...cluster });
  const report = { token: options.token, facts: JSON.stringify(facts), ...clock };
  return (await calls.inspectMachine(report)).rows;
}

function findingText({ level, text, remedy }: PreflightFinding): string {
  const word = level === "error" ? "ERROR" : "WARNING";
  return `${word}: ${text}${remedy === null ? "" : `\n  -> ${remedy}`}`;
}
