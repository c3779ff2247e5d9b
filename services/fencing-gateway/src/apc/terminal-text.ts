/** Reads lines and prompts from the output of a power strip's terminal. */
import type { DeviceRun } from "@quorate/fencing-gateway";

export const ENTER = "\r";
const QUOTE_LENGTH_MAX = 80;

export function linesOf(screen: string): readonly string[] {
  return screen.split(/[\r\n]+/).map((line) => line.trim());
}

/** Returns the line on which the device waits for input. */
export function lastLine(screen: string): string {
  return linesOf(screen.trimEnd()).at(-1) ?? "";
}

/**
 * True if the line is the prompt in `cmd_prompt`. As with `fence_apc`, the parameter may begin
 * with `\n`. The rest is literal text.
 */
export function isConfiguredPrompt(line: string, { device: { parameters } }: DeviceRun): boolean {
  const prompt = parameters["cmd_prompt"] ?? parameters["command_prompt"] ?? "";
  return line !== "" && line === prompt.replace(/^(?:\\[rn])+/, "").trim();
}

/** Makes a line of the device fit for a message. */
export function quoted(line: string): string {
  return `"${line.replaceAll(/[^ -~]/g, "?").slice(0, QUOTE_LENGTH_MAX)}"`;
}
