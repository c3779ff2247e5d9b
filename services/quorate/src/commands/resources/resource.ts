/** `quorate resource`: lists, enables, disables, cleans up and moves resources. */
import { wrongMetaValue } from "@quorate/cib";
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputOption,
  addQueryAction,
  failedResources,
} from "@quorate/cli";
import { ChangeRefused, FORCE_ADVICE, metaIntent } from "@quorate/operations";
import { renderResources, withUnknownRole } from "@quorate/status-view";
import type { ResourceStatus } from "@quorate/wire";
import type { Command } from "commander";
import { writeFindings } from "../../output/write-findings.ts";
import { addChange } from "../../targets/dry-run/dry-run-option.ts";
import {
  addCloneCommand,
  addCreateCommand,
  addGroupCommands,
  addUpdateCommands,
} from "./resource-create.ts";
import { addLogCommand } from "./resource-log.ts";
import { addMoveCommands } from "./resource-move.ts";
import { addRebalanceCommand } from "./resource-rebalance.ts";
import { addRestartCommand } from "./resource-restart.ts";
import { addOperationCommands } from "./resource-operations.ts";
import { performRoutine } from "../../targets/perform-intents.ts";
import { addAcceptDiskCommand } from "./accept-disk.ts";
import { addAcceptLossCommand } from "./accept-loss.ts";
import { addConfirmStoppedCommand } from "./confirm-stopped.ts";

interface ForceOption {
  readonly force?: boolean;
}

export function addResourceCommands(program: Command, cli: Cli): void {
  const resource = program.command("resource").description("manage resources, groups and clones");
  addCreateCommand(resource, cli);
  addUpdateCommands(resource, cli);
  addGroupCommands(resource, cli);
  addOperationCommands(resource, cli);
  addCloneCommand(resource, cli, "clone");
  addCloneCommand(resource, cli, "promotable");
  const enable = resource
    .command("enable <resource>")
    .description("allow a resource to run (target-role=Started)")
    .option("--force", "enable it even if another resource has its disk");
  addChange(cli, enable, (on, id: string, options: ForceOption) =>
    setCheckedMeta(on, id, "target-role", "Started", options),
  );
  const disable = resource
    .command("disable <resource>")
    .description("stop a resource and keep it stopped (target-role=Stopped)");
  addChange(cli, disable, (on, id: string) => setMeta(on, id, "target-role", "Stopped"));
  const manage = resource
    .command("manage <resource>")
    .description("let the cluster start, stop and recover a resource (is-managed=true)");
  addChange(cli, manage, (on, id: string) => setMeta(on, id, "is-managed", "true"));
  const unmanage = resource
    .command("unmanage <resource>")
    .description("leave a resource as it is, and only monitor it (is-managed=false)");
  addChange(cli, unmanage, (on, id: string) => setMeta(on, id, "is-managed", "false"));
  const set = resource
    .command("set-meta <resource> <name> <value>")
    .description("set a meta attribute, for example migration-threshold 3")
    .option("--force", "store a value that the cluster cannot read, or that mounts a disk twice");
  addChange(cli, set, setCheckedMeta);
  const cleanup = resource
    .command("cleanup [resource]")
    .description("clear the failures of a resource, or of all, and probe again")
    .option("--node <node>", "on this node only");
  addChange(cli, cleanup, cleanUp);
  addConfirmStoppedCommand(resource, cli);
  addAcceptLossCommand(resource, cli);
  addAcceptDiskCommand(resource, cli);
  addRestartCommand(resource, cli);
  addMoveCommands(resource, cli);
  addRebalanceCommand(resource, cli);
  addLogCommand(resource, cli);
  const list = resource.command("list").description("list resources with their states and nodes");
  addQueryAction(cli, list, async (_, { outputAs }: OutputOption) => {
    const { resources, nodes } = await (await cli.client()).status();
    if (outputAs === "json") cli.printJson(resources satisfies readonly ResourceStatus[]);
    else
      for (const line of renderResources(resources.map(withUnknownRole), {
        depth: 0,
        inactive: true,
        nodes,
        migrations: true,
      }))
        cli.printLine(line);
    return EXIT.ok;
  });
}

async function cleanUp(
  cli: Cli,
  id: string | undefined,
  { node }: { readonly node?: string },
): Promise<number> {
  const where = node === undefined ? {} : { node };
  const client = await cli.client();
  const ids = id === undefined ? await failedResources(client, node ?? null) : [id];
  if (ids.length === 0) cli.print("There are no failures to clean up");
  for (const resource of ids) {
    await client.cleanup({ resource, by: cli.environment.user, ...where });
    cli.print(`Cleared the failures of ${resource}${node === undefined ? "" : ` on ${node}`}`);
  }
  return EXIT.ok;
}

async function setCheckedMeta(
  cli: Cli,
  resource: string,
  name: string,
  value: string,
  { force = false }: ForceOption,
): Promise<number> {
  const problem = force ? null : wrongMetaValue(name, value);
  if (problem !== null) {
    const message = `${problem}. Nothing was changed. To store it, add --force`;
    throw new CommandFailure(EXIT.usage, message);
  }
  try {
    return await setMeta(cli, resource, name, value, { refusesDoubleMounts: !force });
  } catch (error) {
    if (!(error instanceof ChangeRefused && error.isForcible)) throw error;
    writeFindings(cli, error.issues);
    throw new CommandFailure(EXIT.badData, FORCE_ADVICE);
  }
}

async function setMeta(
  cli: Cli,
  resource: string,
  name: string,
  value: string,
  options: { readonly refusesDoubleMounts?: boolean } = {},
): Promise<number> {
  await performRoutine(cli, [metaIntent([resource], [name, value])], options);
  cli.print(`${resource}: ${name}=${value}`);
  return EXIT.ok;
}
