/** `quorate upgrade ...`: what the cluster can do with the versions of its nodes. */
import { type Cli, EXIT, addToldChange } from "@quorate/cli";
import { FEATURE_LEVEL } from "@quorate/core";
import type { Command } from "commander";

export function addUpgradeCommands(program: Command, cli: Cli): void {
  const upgrade = program
    .command("upgrade")
    .description("see whether an upgrade of the nodes is finished, and finish it")
    .action(cli.action(() => showLevel(cli)));
  const end = upgrade
    .command("finish")
    .description("use what the new version can do; no node can go back to the old one then");
  addToldChange(cli, end, finish);
}

async function showLevel(cli: Cli): Promise<number> {
  const { featureLevel } = await (await cli.client()).status();
  cli.printText(levelText(featureLevel));
  return EXIT.ok;
}

function levelText(level: number): string {
  const known = `The cluster has feature level ${level}, and this version knows ${FEATURE_LEVEL}`;
  if (level === FEATURE_LEVEL) return `${known}: nothing is left to do`;
  if (level > FEATURE_LEVEL) return `${known}: this program is older than the cluster. Upgrade it`;
  return (
    `${known}: an upgrade is not finished. Each node can still go back to the old version with ` +
    "its data. When all run the new one, and none is to go back: quorate upgrade finish"
  );
}

async function finish(cli: Cli): Promise<number> {
  const level = await (await cli.client()).finishUpgrade({ by: cli.environment.user });
  cli.print(`The cluster has feature level ${level} now`);
  cli.note({ featureLevel: level });
  return EXIT.ok;
}
