/**
 * `quorate demo`: replaces this process with the demo program, which shows a failover in a local
 * five-node cluster.
 */
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { type Cli, CommandFailure, EXIT } from "@quorate/cli";
import type { Command } from "commander";

/**
 * The possible paths of the demo program. In the npm package it is next to this module, and in a
 * source checkout it is in scripts/.
 */
const DEMO_PATHS = ["./demo.js", "../../../scripts/demo.mjs", "../../../../../scripts/demo.mjs"];

interface DemoOptions {
  readonly keep?: boolean;
  readonly console?: boolean;
  readonly root: boolean;
}

export function addDemoCommand(program: Command, cli: Cli): void {
  program
    .command("demo")
    .description("demonstrate a failover: run five nodes on this machine and power one off")
    .option("--keep", "leave the cluster running afterwards, until Ctrl-C")
    .option("--console", "print a link to the web console, where you cut the power yourself")
    .option(
      "--no-root",
      "run the nodes as processes on 127.0.0.0/8 instead of in namespaces, even as root",
    )
    .addHelpText(
      "after",
      "\nThe demo takes about 30 seconds, needs no configuration, and cleans up after\nitself.",
    )
    .action(cli.action((options: DemoOptions) => Promise.resolve(becomeDemo(options))));
}

function becomeDemo({ keep = false, console = false, root }: DemoOptions): number {
  const file = DEMO_PATHS.map((place) => fileURLToPath(new URL(place, import.meta.url))).find(
    (place) => existsSync(place),
  );
  if (file === undefined)
    throw new CommandFailure(
      EXIT.noInput,
      "the demo is not installed; it comes with the npm package and the source tree",
    );
  if (process.execve === undefined) throw new CommandFailure(EXIT.error, "the demo needs Linux");
  return process.execve(
    process.execPath,
    [
      process.execPath,
      file,
      ...(keep ? ["--keep"] : []),
      ...(console ? ["--console"] : []),
      ...(root ? [] : ["--no-root"]),
    ],
    process.env,
  );
}
