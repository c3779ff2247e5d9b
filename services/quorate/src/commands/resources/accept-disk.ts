/** `quorate resource accept-disk`: lets a resource start on a restored or replaced disk. */
import { type Cli, CommandFailure, EXIT, addChangeAction } from "@quorate/cli";
import type { Command } from "commander";
import { forgetStorage } from "../pvfs2/replace-storage.ts";

interface AcceptOptions {
  readonly dryRun?: boolean;
  readonly force?: boolean;
}

export function addAcceptDiskCommand(resource: Command, cli: Cli): void {
  const command = resource
    .command("accept-disk <resource>")
    .summary("accept a restored or replaced disk")
    .description(
      "accept a restored or replaced disk for a file system, a PVFS2 server or their group. " +
        "What only the recorded disk has is LOST",
    )
    .option("--force", "do not ask on a terminal")
    .option("--dry-run", "show what the nodes see, but change nothing");
  addChangeAction(cli, command, acceptDisk);
}

async function acceptDisk(cli: Cli, id: string, options: AcceptOptions): Promise<number> {
  const client = await cli.client();
  const { disks, servers, lines } = await client.planDiskAcceptance(id);
  cli.note({ disks, servers });
  for (const line of lines) cli.printLine(line);
  const accepted = [...disks.map(({ resource }) => resource), ...servers];
  if (accepted.length === 0 || options.dryRun === true) {
    cli.print(
      accepted.length === 0 ? "There is nothing to accept" : "Dry run: nothing was changed",
    );
    return EXIT.ok;
  }
  if (options.force !== true) await confirm(cli);
  const by = cli.environment.user;
  // Later resources come first, so that none starts before its own disk is accepted
  if (servers.length > 0) await forgetStorage(cli, servers);
  for (const resource of servers) await client.cleanup({ resource, by });
  for (const { resource, uuid } of disks.toReversed())
    await client.acceptDisk({ resource, uuid, by });
  cli.printLine(`Accepted, and cleared the failures of ${accepted.join(", ")}`);
  return EXIT.ok;
}

async function confirm({ environment }: Cli): Promise<void> {
  if (environment.isTyped !== true) return;
  const answer = (await environment.askLine?.("Accept this? [y/N] ")) ?? "";
  if (!/^y(?:es)?$/i.test(answer.trim()))
    throw new CommandFailure(EXIT.usage, "nothing was changed");
}
