/** `quorate install`: puts a version in place on this machine, or the one before. */
import { existsSync } from "node:fs";
import { setPriority } from "node:os";
import { fileURLToPath } from "node:url";
import { type Cli, CommandFailure, EXIT, addToldChange } from "@quorate/cli";
import type { Command } from "commander";
import type { Installed } from "./install-version.ts";

interface Options {
  readonly back?: boolean;
  readonly root: string;
}

const RELOAD_MS = 60_000;
const GUARD_UNIT = "quorate-needs@.service";
const GUARDED_SERVICES = ["membership", "policy-engine", "executor", "node", "watchdog"];
const PRIORITY = 10;

export function addInstallCommand(program: Command, cli: Cli): void {
  const command = program
    .command("install")
    .description("use the version that this command belongs to as /usr/lib/quorate")
    .option("--back", "go back to the version that was used before")
    .option("--root <dir>", "change the image of another machine in this folder", "/")
    .addHelpText("after", HELP);
  addToldChange(cli, command, install);
}

const HELP = `
What runs goes on with the old version until it is restarted; it never lacks a file. The version
before is kept, and older ones are removed when no process uses them any more.`;

async function install(cli: Cli, { back = false, root }: Options): Promise<number> {
  if (root === "/" && process.getuid?.() !== 0) {
    throw new CommandFailure(EXIT.error, "only root can install a version");
  }
  if (!existsSync(root)) throw new CommandFailure(EXIT.noInput, `${root}: there is no such folder`);
  setPriority(PRIORITY); // the services of this node come first
  // They need half a second that other commands need not wait
  const { installPrevious, installVersion } = await import("./install-version.ts");
  const { placesBelow } = await import("./places.ts");
  const options = {
    places: placesBelow(root),
    say: (text: string) => cli.printText(`${text} ...`),
  };
  const installed = back
    ? await installPrevious(options)
    : await installVersion(fileURLToPath(new URL("..", import.meta.url)), options);
  const isReloaded = root !== "/" || installed.units.changed.length === 0 || (await reload());
  if (root === "/" && installed.units.changed.includes(GUARD_UNIT)) await startGuards();
  cli.printText(report(installed, isReloaded));
  cli.note({ version: installed.version });
  return EXIT.ok;
}

/** systemd reads the units that were changed. False: it could not. */
function reload(): Promise<boolean> {
  return systemctl("daemon-reload");
}

/** Services that an earlier version started lack the unit that makes the node leave first. */
async function startGuards(): Promise<void> {
  for (const name of GUARDED_SERVICES) {
    if (!(await systemctl("is-active", "--quiet", `quorate-${name}.service`))) continue;
    await systemctl("start", "--no-block", GUARD_UNIT.replace("@", `@${name}`));
  }
}

async function systemctl(...args: readonly string[]): Promise<boolean> {
  const { runProcess } = await import("@quorate/runtime");
  const env = { PATH: "/usr/bin:/bin" };
  const { code } = await runProcess({ command: "systemctl", args, env, timeoutMs: RELOAD_MS })
    .result;
  return code === 0;
}

function report(
  { version, before, units, removed, inTheWay }: Installed,
  isReloaded: boolean,
): string {
  const { changed, edited } = units;
  return [
    `/usr/lib/quorate is version ${version} now`,
    ...(before === null ? [] : [`The version before is kept; to go back: quorate install --back`]),
    ...(changed.length === 0 ? [] : [`Units changed: ${changed.join(", ")}`]),
    ...edited.map(
      (name) =>
        `${name} had been edited: what it was is in ${name}.old. Put changes into a drop-in: systemctl edit ${name}`,
    ),
    ...(isReloaded ? [] : ["systemd has not read them: run systemctl daemon-reload"]),
    ...inTheWay.map((file) => `${file} is not ours, and was left as it is`),
    ...(removed.length === 0 ? [] : [`Removed: ${removed.join(", ")}`]),
    ...(before === null ? [] : ["Services that run use the old version until they are restarted"]),
  ].join("\n");
}
