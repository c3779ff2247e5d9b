#!/usr/bin/env -S node --max-semi-space-size=4 --single-threaded-gc --no-concurrent-recompilation --no-concurrent-sparkplug
/** The quorate command. Read next: run-cli.ts, then the folder of a subject, such as status/. */
import { basename } from "node:path";
import { setFlagsFromString } from "node:v8";
import { EXIT, defectLine, keepDetails, processEnvironment } from "@quorate/cli";
import { programVersion } from "@quorate/runtime/version";
import { runCli } from "./run-cli.ts";

/** Set by what goes wrong outside of the command itself. */
let exitAnyway: number | null = null;

// `quorate ... | head` closes the pipe: who has read enough is not told of an error
process.stdout.on("error", (error: NodeJS.ErrnoException) => {
  if (error.code === "EPIPE" || exitAnyway !== null) return;
  process.stderr.write(
    `quorate: the output cannot be written: ${error.message}\n(QUORATE_CANNOT_WRITE)\n`,
  );
  exitAnyway = EXIT.cannotCreate;
  process.exitCode = exitAnyway;
});
process.stderr.on("error", () => {}); // nobody is left to be told
process.on("uncaughtException", (error) => {
  process.stderr.write(`${defectLine(error, keepDetails)}\n`);
  process.exit(EXIT.error);
});

const version = programVersion();

// The options of the first line leave the code of Node.js's own modules valid that was compiled when
// Node.js was built. These do not, so they are set when most of those modules are loaded
const OPTIONS = [
  // A command is over before the optimizing compiler has earned what it costs, and the one before it
  // is worth it for the busiest functions only
  "--no-turbofan",
  "--invocation-count-for-maglev=3000",
  // To use the same memory again costs less than to ask the kernel for more: a fifth of the CPU time
  // and a third of the memory of a large decision
  "--semi-space-growth-factor=1",
  // While a large document grows up, nearly nothing is garbage: it is looked through once, not in steps
  "--no-incremental-marking",
];
for (const option of OPTIONS) setFlagsFromString(option);

// Nothing may wait for this module: commands that are loaded later import from it, once it is bundled
process.exitCode = EXIT.error; // until the command has ended
void run(process.argv.slice(2));

async function run(args: readonly string[]): Promise<void> {
  // A link by the name of one of Pacemaker's tools is that tool
  const tool = await toolOf(process.argv[1] ?? "");
  const words = tool === null ? args : ["crm", tool, ...args];
  const exit = await runCli(words, processEnvironment(), version);
  process.exitCode = exitAnyway ?? exit;
  // Somebody has pressed a key and waits: an agent or a cluster that does not answer must not hold
  // him up
  if (args[0] === "__complete") process.exit();
  setImmediate(endSoon); // by then it is known whether the output could be written
}

/** To give back a large heap takes time, and nobody needs it. */
function endSoon(): void {
  if (process.stdout.writableLength + process.stderr.writableLength === 0) process.exit();
}

async function toolOf(program: string): Promise<string | null> {
  if (basename(program).startsWith("quorate")) return null;
  const { crmToolOf } = await import("@quorate/service-pacemaker-tools");
  return crmToolOf(program);
}
