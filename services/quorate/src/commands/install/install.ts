/** `quorate install`: installs a version on this machine, or rolls back to the previous one. */
import { existsSync } from "node:fs";
import { setPriority } from "node:os";
import { fileURLToPath } from "node:url";
import { type Cli, CommandFailure, EXIT, addChangeAction } from "@quorate/cli";
import type { Command } from "commander";
import { checkUpgrade } from "./check-upgrade.ts";
import type { Installed } from "./install-version.ts";
import { runSystemProgram } from "../run-system-program.ts";

interface Options {
  readonly back?: boolean;
  readonly root: string;
}

const RELOAD_MS = 60_000;
const PRIORITY = 10;

export function addInstallCommand(program: Command, cli: Cli): void {
  const command = program
    .command("install")
    .description("install this command's version as /usr/lib/quorate")
    .option("--back", "roll back to the previous version")
    .option("--root <dir>", "install into the system image in this directory", "/")
    .addHelpText("after", HELP);
  addChangeAction(cli, command, install);
}

const HELP =
  "\nRunning services keep using the old version until they are restarted. The\n" +
  "previous version is kept. Older ones are removed once no process uses them.";

async function install(cli: Cli, { back = false, root }: Options): Promise<number> {
  if (root === "/" && process.getuid?.() !== 0) {
    throw new CommandFailure(EXIT.error, "only root can install a version");
  }
  if (!existsSync(root))
    throw new CommandFailure(EXIT.noInput, `${root}: there is no such directory`);
  setPriority(PRIORITY); // yield the CPU to the node's services
  // Import lazily: these modules take half a second to load
  const { installPrevious, installVersion } = await import("./install-version.ts");
  const { installPaths } = await import("./install-paths.ts");
  const options = {
    paths: installPaths(root),
    printProgress: (text: string) => cli.printText(`${text} ...`),
  };
  const source = fileURLToPath(new URL("..", import.meta.url));
  if (root === "/" && !back) cli.environment.writeError(await checkUpgrade(source));
  const installed = back ? await installPrevious(options) : await installVersion(source, options);
  const isReloaded =
    root !== "/" || installed.units.changed.length === 0 || (await systemctl("daemon-reload"));
  cli.printText(report(installed, isReloaded));
  cli.note({ version: installed.version });
  return EXIT.ok;
}

async function systemctl(...args: readonly string[]): Promise<boolean> {
  return (await runSystemProgram("systemctl", args, RELOAD_MS)).code === 0;
}

function report(
  { version, before, units, removed, foreignFiles }: Installed,
  isReloaded: boolean,
): string {
  const { changed, edited } = units;
  return [
    `/usr/lib/quorate is now version ${version}`,
    ...(before === null
      ? []
      : [`The previous version is kept; to roll back: quorate install --back`]),
    ...(changed.length === 0 ? [] : [`Units changed: ${changed.join(", ")}`]),
    ...edited.map(
      (name) =>
        `${name} had local edits, now saved in ${name}.old. Move them to a drop-in: ` +
        `systemctl edit ${name}`,
    ),
    ...(isReloaded ? [] : ["systemd did not reload the units: run systemctl daemon-reload"]),
    ...foreignFiles.map((file) => `${file} was not installed by Quorate, and was left unchanged`),
    ...(removed.length === 0 ? [] : [`Removed: ${removed.join(", ")}`]),
    ...(before === null ? [] : ["Running services use the old version until they are restarted"]),
  ].join("\n");
}
