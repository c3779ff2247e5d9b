/**
 * `quorate demo`: a cluster of five nodes on this machine loses one. This process becomes the demo.
 */
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { type Cli, CommandFailure, EXIT } from "@quorate/cli";
import type { Command } from "commander";

/** In the npm package the demo is built beside this module; in a checkout it is a script. */
const PLACES = ["./demo.js", "../../../scripts/demo.mjs", "../../../../scripts/demo.mjs"];

export function addDemoCommand(program: Command, cli: Cli): void {
  program
    .command("demo")
    .description("show a failover: five nodes on this machine, of which one loses its power")
    .option("--keep", "leave the cluster running afterwards, until Ctrl-C")
    .option(
      "--no-root",
      "as root too, make nodes of processes on 127.0.0.0/8 instead of namespaces",
    )
    .addHelpText(
      "after",
      "\nIt takes about half a minute, needs no configuration, and leaves nothing behind.",
    )
    .action(
      cli.action((options: { keep?: boolean; root: boolean }) =>
        Promise.resolve(becomeDemo(options)),
      ),
    );
}

function becomeDemo({ keep = false, root }: { keep?: boolean; root: boolean }): number {
  const file = PLACES.map((place) => fileURLToPath(new URL(place, import.meta.url))).find((place) =>
    existsSync(place),
  );
  if (file === undefined)
    throw new CommandFailure(
      EXIT.noInput,
      "the demo is not part of this installation; it comes with the npm package and with the sources",
    );
  if (process.execve === undefined) throw new CommandFailure(EXIT.error, "the demo needs Linux");
  return process.execve(
    process.execPath,
    [process.execPath, file, ...(keep ? ["--keep"] : []), ...(root ? [] : ["--no-root"])],
    process.env,
  );
}
