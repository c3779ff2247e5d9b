/** What `quorate preflight` would say of this machine, before it joins. */
import type { ClusterDescription, JoinClient, PreflightFinding } from "@quorate/client";
import { type Cli, CommandFailure, EXIT } from "@quorate/cli";
import { isQuorateError } from "@quorate/core";
import type { PreflightNeeds } from "@quorate/preflight";
import { type Membership, pathsOf } from "./node-files.ts";

export interface Inspection {
  readonly calls: Pick<JoinClient, "inspectMachine">;
  /** `force`: joins although something is wrong with the machine. */
  readonly options: { readonly token: string; readonly force?: boolean };
  /** Of this program. */
  readonly version: string;
}

export interface Newcomer extends Membership {
  readonly description: ClusterDescription;
  readonly clock: { readonly aheadMs: number; readonly uncertaintyMs: number };
}

/**
 * Tells what is wrong. If the machine cannot be looked at, it joins all the same: `quorate
 * preflight` looks again later. @throws CommandFailure when something will fail, or data are in
 * danger
 */
export async function refuseUnfit(
  cli: Cli,
  inspection: Inspection,
  newcomer: Newcomer,
): Promise<void> {
  const tell = (text: string): void => cli.environment.writeError(`${text}\n`);
  const rows = await inspect(inspection, newcomer).catch((error: unknown) => {
    if (!isQuorateError(error)) throw error;
    tell(`WARNING: nobody could look at this machine: ${error.message}`);
    return [];
  });
  const wrong = rows.filter(({ level }) => level !== "ok");
  for (const row of wrong) tell(findingText(row));
  if (inspection.options.force === true || wrong.every(({ level }) => level !== "error")) return;
  const message = "this machine is not fit for the cluster. With --force it joins all the same";
  throw new CommandFailure(EXIT.unavailable, message);
}

async function inspect(
  { options, calls, version }: Inspection,
  newcomer: Newcomer,
): Promise<readonly PreflightFinding[]> {
  const { node, description, clock } = newcomer;
  const { gatherFacts } = await import("@quorate/machine");
  const { runProcess } = await import("@quorate/runtime");
  const needs = JSON.parse(description.needs) as PreflightNeeds;
  const paths = await pathsOf(newcomer);
  const facts = await gatherFacts({ node, version, needs, paths, run: runProcess, peers: null });
  const report = { token: options.token, facts: JSON.stringify(facts), ...clock };
  return (await calls.inspectMachine(report)).rows;
}

function findingText({ level, text, remedy }: PreflightFinding): string {
  const word = level === "error" ? "ERROR" : "WARNING";
  return `${word}: ${text}${remedy === null ? "" : `\n  -> ${remedy}`}`;
}
