/** Writes a benchmark's progress to stderr, and its results to stdout. */
import { writeFileSync } from "node:fs";
import { availableParallelism, cpus } from "node:os";
import { resolve } from "node:path";
import type { Entry } from "./failover/manager.ts";
import { seconds } from "./table.ts";

const PROCESSOR = cpus()[0]?.model.trim() ?? "unknown processor";
export const HARDWARE = `${availableParallelism()} cores, ${PROCESSOR}`;

export function say(text: string, timeline: readonly Entry[] = []): void {
  process.stderr.write(`${process.uptime().toFixed(0).padStart(4)} s  ${text}\n`);
  for (const entry of timeline)
    process.stderr.write(`${seconds(entry.atMs).padStart(14)} ${entry.text}\n`);
}

export function printReport(...paragraphs: readonly string[]): void {
  process.stdout.write(`\n${[HARDWARE, ...paragraphs].filter(Boolean).join("\n\n")}\n`);
}

export function jsonText(results: object): string {
  return `${JSON.stringify(results, null, 2)}\n`;
}

/** A relative path starts at the directory in which the user called npm. */
export function saveJson(path: string | null, results: object): void {
  if (path !== null)
    writeFileSync(resolve(process.env["INIT_CWD"] ?? ".", path), jsonText(results));
}
