/** `quorate resource accept-disk`: lets a resource start on a restored or replaced disk. */
import { type Cli, CommandFailure, EXIT, addChangeAction, fetchCib } from "@quorate/cli";
import { acceptGuest, recordsOf, withGuestRecords } from "@quorate/policy-engine";
import { STORAGE_DOCUMENT } from "@quorate/pvfs2";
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
      "accept a restored or replaced disk for a file system, a PVFS2 server, a guest or their group. " +
        "What only the recorded disk has is LOST",
    )
    .option("--force", "do not ask on a terminal")
    .option("--dry-run", "show what the nodes see, but change nothing");
  addChangeAction(cli, command, acceptDisk);
}

async function acceptDisk(cli: Cli, id: string, options: AcceptOptions): Promise<number> {
  const client = await cli.client();
  // Read first, so that the change fails if a guest's record is no longer the one that was shown
  const document = await client.getDocument(STORAGE_DOCUMENT);
  const { disks, servers, guests, lines } = await client.planDiskAcceptance(id);
  cli.note({ disks, servers, guests });
  for (const line of lines) cli.printLine(line);
  const accepted = [...disks.map(({ resource }) => resource), ...servers, ...guests];
  if (accepted.length === 0 || options.dryRun === true) {
    cli.print(
      accepted.length === 0 ? "There is nothing to accept" : "Dry run: nothing was changed",
    );
    return EXIT.ok;
  }
  if (options.force !== true) await confirm(cli);
  const by = cli.environment.user;
  // Later resources come first, so that none starts before its own disk is accepted
  if (guests.length > 0) await acceptGuests(cli, guests, document);
  if (servers.length > 0) await forgetStorage(cli, servers);
  for (const resource of [...servers, ...guests]) await client.cleanup({ resource, by });
  for (const { resource, uuid } of disks.toReversed())
    await client.acceptDisk({ resource, uuid, by });
  cli.printLine(`Accepted, and cleared the failures of ${accepted.join(", ")}`);
  return EXIT.ok;
}

async function acceptGuests(
  cli: Cli,
  ids: readonly string[],
  document: { readonly version: number; readonly text: string } | null,
): Promise<void> {
  const client = await cli.client();
  const { version: expected = 0, text: old = "" } = document ?? {};
  const records = [...recordsOf(old, await fetchCib(client))].map(([id, record]) => {
    const accepted = ids.includes(id) ? acceptGuest(id, record) : null;
    return [id, accepted?.record ?? record] as const;
  });
  const text = withGuestRecords(old, new Map(records));
  await client.putDocument({ name: STORAGE_DOCUMENT, expected, text, by: cli.environment.user });
}

async function confirm({ environment }: Cli): Promise<void> {
  if (environment.isTyped !== true) return;
  const answer = (await environment.askLine?.("Accept this? [y/N] ")) ?? "";
  if (!/^y(?:es)?$/i.test(answer.trim()))
    throw new CommandFailure(EXIT.usage, "nothing was changed");
}
