/** `quorate upgrade`: shows and raises the cluster's feature level after a rolling upgrade. */
import { type Cli, EXIT, addChangeAction } from "@quorate/cli";
import { FEATURE_LEVEL } from "@quorate/core";
import type { Command } from "commander";

export function addUpgradeCommands(program: Command, cli: Cli): void {
  const upgrade = program
    .command("upgrade")
    .description("show or finish a rolling upgrade")
    .action(cli.action(() => showLevel(cli)));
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
