/** Turns the evidence of a hung agent into text without secrets. */
import { maskValue } from "@quorate/core";
import { printable } from "@quorate/ocf";
import type { HangEvidence, TreeProcess } from "@quorate/runtime";
import { redact } from "./redact.ts";

type Parameters = Readonly<Record<string, string>>;

/** The summary is a part of the exit reason, which is limited to 512 characters. */
const COMMAND_LENGTH_MAX = { summary: 120, report: 400 };
/** Lower pressure is normal, and is left out of the summary. */
const NOTABLE_PERCENT = 50;
const PRESSURE_NAMES: Readonly<Record<string, string>> = { cpu: "CPU", io: "I/O" };

/**
 * Names the process that the agent is most likely waiting for, as in
 * "hung for 8.0 s in `cat /mnt/x` (state D in nfs_wait)". Returns "" if no process was found.
 */
export function hangSummary({ processes, pressure }: HangEvidence, parameters: Parameters): string {
  const culprit = culpritOf(processes);
  if (culprit === undefined) return "";
  const command = commandText(culprit, parameters, COMMAND_LENGTH_MAX.summary);
  const notable = Object.entries(pressure).filter(([, percent]) => percent >= NOTABLE_PERCENT);
  const details = [stateText(culprit), ...notable.map(pressureText)].join(", ");
  return `hung for ${ageText(culprit)} in \`${command}\` (${details})`;
}

/** Returns one line for each process, indented by its depth, and one for the machine's load. */
export function hangReport(
  { processes, pressure }: HangEvidence,
  parameters: Parameters,
): readonly string[] {
  const lines = processes.map((one) => {
    const command = commandText(one, parameters, COMMAND_LENGTH_MAX.report);
    return `${"  ".repeat(one.depth)}${one.pid} ${command} (${stateText(one)}, ${ageText(one)})`;
  });
  const load = Object.entries(pressure).map(pressureText).join(", ");
  return load === "" ? lines : [...lines, load];
}

/**
 * Prefers a process in uninterruptible sleep, then the oldest one without children. In a pipeline
 * that is the first command, for which the others wait.
 */
function culpritOf(processes: readonly TreeProcess[]): TreeProcess | undefined {
  const leaves = processes.filter(({ depth }, at) => (processes[at + 1]?.depth ?? 0) <= depth);
  return leaves.find(({ state }) => state === "D") ?? leaves[0];
}

function commandText({ command }: TreeProcess, parameters: Parameters, lengthMax: number): string {
  // Redact before shortening, which could cut a secret in two
  const { text } = maskValue("command", redact(command, parameters));
  const line = printable(text).replaceAll(/\s+/g, " ").trim();
  return line.length > lengthMax ? `${line.slice(0, lengthMax - 3)}...` : line;
}

function stateText({ state, waitChannel }: TreeProcess): string {
  return waitChannel === "" ? `state ${state}` : `state ${state} in ${waitChannel}`;
}

function ageText({ ageMs }: TreeProcess): string {
  return `${(ageMs / 1_000).toFixed(ageMs < 10_000 ? 1 : 0)} s`;
}

function pressureText([name, percent]: readonly [string, number]): string {
  return `${PRESSURE_NAMES[name] ?? name} pressure ${Math.round(percent)} %`;
}
