#!/usr/bin/env -S node --max-semi-space-size=4 --single-threaded-gc --no-concurrent-recompilation --no-concurrent-sparkplug
/**
 * Entry point of the `quorate` command. To follow the code, read run-cli.ts next, and then a
 * command directory such as status/.
 */
import { basename } from "node:path";
import { setFlagsFromString } from "node:v8";
import { EXIT, defectLine, keepDetails, processEnvironment } from "@quorate/cli";
import { programVersion } from "@quorate/runtime/version";
import { runCli } from "./run-cli.ts";

/** Overrides the command's exit code after a failure to write standard output. */
let exitOverride: number | null = null;

// EPIPE is not an error: `quorate ... | head` closes the pipe early
process.stdout.on("error", (error: NodeJS.ErrnoException) => {
  if (error.code === "EPIPE" || exitOverride !== null) return;
  process.stderr.write(
    `quorate: the output cannot be written: ${error.message}\n(QUORATE_CANNOT_WRITE)\n`,
  );
  exitOverride = EXIT.cannotCreate;
  process.exitCode = exitOverride;
});
process.stderr.on("error", () => {}); // there is nowhere left to report the error
process.on("uncaughtException", (error) => {
  process.stderr.write(`${defectLine(error, keepDetails)}\n`);
  process.exit(EXIT.error);
});

const version = programVersion();

// V8 flags. They are set at run time, after most built-in modules have loaded, because setting them
// in the shebang line would invalidate Node.js's built-in code cache
const OPTIONS = [
  // A command exits too soon to gain from V8's TurboFan compiler. The Maglev compiler is worthwhile
  // only for the most frequently called functions
  "--no-turbofan",
  "--invocation-count-for-maglev=3000",
  // Do not grow V8's young generation, because reusing memory is cheaper. This saves a fifth of the
  // CPU time and a third of the memory on a large scheduler run
  "--semi-space-growth-factor=1",
  // Building a large document creates little garbage, so one full garbage collection pass is
  // cheaper than incremental marking
  "--no-incremental-marking",
];
for (const option of OPTIONS) setFlagsFromString(option);

// A command that never finishes has failed. The code is not set in advance, because commander would
// take it for the result of its `help` command
process.once("exit", () => void (process.exitCode ??= EXIT.error));

// Do not use top-level await. In the bundle, lazily loaded commands import from this module, so
// they could not load while this module is waiting for them
void run(process.argv.slice(2));

async function run(args: readonly string[]): Promise<void> {
  // When invoked through a symlink named after a Pacemaker tool, act as that tool
  const tool = await toolOf(process.argv[1] ?? "");
  const words = tool === null ? args : ["crm", tool, ...args];
  const exit = await runCli(words, processEnvironment(), version);
  process.exitCode = exitOverride ?? exit;
  // Exit at once, so that a hung agent or cluster does not block tab completion
  if (args[0] === "__complete") process.exit();
  setImmediate(exitIfFlushed); // runs after any pending write error has been reported
}

/** Exits as soon as all output is flushed, to skip the slow teardown of a large heap. */
function exitIfFlushed(): void {
  if (process.stdout.writableLength + process.stderr.writableLength === 0) process.exit();
}

async function toolOf(program: string): Promise<string | null> {
  if (basename(program).startsWith("quorate")) return null;
  const { crmToolOf } = await import("./compat/pacemaker/run-crm.ts");
  return crmToolOf(program);
}
