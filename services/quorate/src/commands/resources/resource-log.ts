/** `quorate resource log`: a resource's recent operations on all nodes, with the agents' output. */
import { type Cli, EXIT, type OutputAs, addQueryAction, parseNumber } from "@quorate/cli";
import type { OperationRecord } from "@quorate/client";
import { localTimeText, spanText, visibleLine } from "@quorate/terminal";
import type { Command } from "commander";

interface Options {
  readonly node?: string;
  readonly count: number;
  readonly failed?: boolean;
  readonly outputAs: OutputAs;
}

const LISTED = 20;

export function addLogCommand(resource: Command, cli: Cli): void {
  const command = resource
    .command("log <resource>")
    .description("show recent operations with the agent's output, oldest first")
    .option("--node <node>", "on this node only")
    .option("--failed", "only failed operations")
    .option("-n, --count <count>", "how many to show; 0 shows all", parseNumber, LISTED);
  addQueryAction(cli, command, printLog);
}

async function printLog(cli: Cli, resource: string, options: Options): Promise<number> {
  const { node, count: limit, failed: failuresOnly = false, outputAs } = options;
  const where = node === undefined ? {} : { node };
  const log = await (await cli.client()).resourceLog({ resource, limit, failuresOnly, ...where });
  if (outputAs === "json") {
    cli.printJson(log);
    return EXIT.ok;
  }
  for (const record of log.records.toReversed()) printRecord(cli, record);
  if (log.records.length === 0)
    cli.printLine(`No ${failuresOnly ? "failed " : ""}operation of ${resource} is recorded.`);
  if (log.silentNodes.length > 0) {
    const nodes = visibleLine(log.silentNodes.join(", "));
    cli.environment.writeError(`warning: no answer from ${nodes}, so operations may be missing\n`);
  }
  return EXIT.ok;
}

function printRecord(cli: Cli, record: OperationRecord): void {
  const { resource, task, intervalMs, node, startedAtMs, elapsedMs, exitReason } = record;
  const what = intervalMs === 0 ? task : `${task} (every ${spanText(intervalMs)})`;
  const result = `${resultText(record)} after ${spanText(elapsedMs)}`;
  cli.printLine(`${localTimeText(startedAtMs)}  ${node}  ${resource} ${what}: ${result}`);
  if (exitReason !== "") cli.printLine(`  reason: ${exitReason}`);
  const blocks = {
    "processes at the timeout": record.evidence.join("\n"),
    stdout: record.stdout,
    stderr: record.stderr,
  };
  for (const [title, text] of Object.entries(blocks)) {
    if (text.trim() === "") continue;
    cli.print(`  ${title}:`);
    for (const line of text.trimEnd().split("\n")) cli.print(`    ${visibleLine(line)}`);
  }
}

function resultText({ status, rc, isFailure }: OperationRecord): string {
  if (status === "timeout") return "TIMED OUT";
  if (status !== "done") return "FAILED";
  if (isFailure) return `FAILED with exit code ${rc}`;
  // A probe with one of these answers is not recorded as a failure
  if (rc === 2) return "invalid parameter (exit code 2)";
  if (rc === 5) return "not installed (exit code 5)";
  return rc === 7 ? "not running" : "ok";
}
