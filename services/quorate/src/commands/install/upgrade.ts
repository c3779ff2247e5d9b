/** `quorate upgrade`: restarts a node's services, and shows and raises the feature level. */
import { type Cli, EXIT, addChangeAction } from "@quorate/cli";
import { FEATURE_LEVEL } from "@quorate/core";
import type { Command } from "commander";
import { localServices } from "./local-services.ts";
import { type RestartOptions, restartOutdated } from "./restart-outdated.ts";

const RESTART_HELP = `
Run it on one node at a time, after installing another version there. Resources
keep running. Each restart waits up to 60 s until all nodes are online. Safe to
repeat after an interruption.`;

export function addUpgradeCommands(program: Command, cli: Cli): void {
  const upgrade = program
    .command("upgrade")
    .description("show, perform or finish a rolling upgrade")
    .action(cli.action(() => showLevel(cli)));
  const restart = upgrade
    .command("restart")
    .description("restart this node's services that do not run the installed version")
    .option("--dry-run", "list those services, but restart nothing")
    .addHelpText("after", RESTART_HELP);
  addChangeAction(cli, restart, (on, options: RestartOptions) =>
    restartOutdated(on, localServices(on), options),
  );
  const end = upgrade
    .command("finish")
    .description("enable the new version's features; nodes can no longer be downgraded");
  addChangeAction(cli, end, finish);
}

async function showLevel(cli: Cli): Promise<number> {
  const { featureLevel } = await (await cli.client()).status();
  cli.printText(levelText(featureLevel));
  return EXIT.ok;
}

function levelText(level: number): string {
  const known = `The cluster has feature level ${level}, and this version supports ${FEATURE_LEVEL}`;
  if (level === FEATURE_LEVEL) return `${known}: nothing is left to do`;
  if (level > FEATURE_LEVEL) return `${known}: this version is older than the cluster. Upgrade it`;
  return (
    `${known}: an upgrade is not finished. Nodes can still be downgraded without losing data. ` +
    "Once all nodes run the new version and you will not roll back, run: quorate upgrade finish"
  );
}

async function finish(cli: Cli): Promise<number> {
  const level = await (await cli.client()).finishUpgrade({ by: cli.environment.user });
  cli.print(`The cluster now has feature level ${level}`);
  cli.note({ featureLevel: level });
  return EXIT.ok;
}
