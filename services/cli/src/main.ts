#!/usr/bin/env -S node --max-semi-space-size=4 --single-threaded
/** The quorate command. Read next: run-cli.ts, then commands/. */
import { readFileSync } from "node:fs";
import { setFlagsFromString } from "node:v8";
import { crmToolOf } from "./crm/run-crm.ts";
import { defectLine, keepDetails } from "./defect-report.ts";
import { processEnvironment } from "./environment.ts";
import { EXIT } from "./exit-code.ts";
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

const { version } = JSON.parse(
  readFileSync(new URL("../package.json", import.meta.url), "utf8"),
) as { version: string };

// A command is over before the optimizing compiler has earned what it costs
setFlagsFromString("--no-turbofan");
// To use the same memory again costs less than to ask the kernel for more: a fifth of the CPU time and a third of the memory of a large decision
setFlagsFromString("--semi-space-growth-factor=1");

// A link by the name of one of Pacemaker's tools is that tool
const tool = crmToolOf(process.argv[1] ?? "");
const args = process.argv.slice(2);
const exit = await runCli(
  tool === null ? args : ["crm", tool, ...args],
  processEnvironment(),
  version,
);
process.exitCode = exitAnyway ?? exit;
// Somebody has pressed a key and waits: an agent or a cluster that does not answer must not hold him up
if (args[0] === "__complete") process.exit();
