/** `quorate pvfs2 replace-storage`: lets a server start on storage other than the recorded one. */
import { type Cli, CommandFailure, EXIT, addChangeAction, fetchCib } from "@quorate/cli";
import {
  REPLACED,
  STORAGE_DOCUMENT,
  clusterParts,
  storageRecords,
  storageText,
  withStorageRecord,
} from "@quorate/pvfs2";
import type { Command } from "commander";

export function addReplaceStorageCommand(pvfs2: Command, cli: Cli): void {
  const command = pvfs2
    .command("replace-storage <resource>")
    .description(
      "forget the storage space of a stopped server: its next start uses the space on its disk, " +
        "or creates an empty one",
    );
  addChangeAction(cli, command, replaceStorage);
}

async function replaceStorage(cli: Cli, resource: string): Promise<number> {
  await forgetStorage(cli, [resource]);
  cli.printText(
    `The next start of ${resource} accepts the storage that it finds.\n` +
      "If that is empty, every file with a part on this server is LOST.\n" +
      `If its start has failed, continue with: quorate resource cleanup ${resource}`,
  );
  return EXIT.ok;
}

/** Forgets the storage ids of all these servers, or of none if one of them is active. */
export async function forgetStorage(cli: Cli, ids: readonly string[]): Promise<void> {
  const client = await cli.client();
  const document = await client.getDocument(STORAGE_DOCUMENT);
  const cib = await fetchCib(client);
  const servers = clusterParts(cib).daemons.map(({ id }) => id);
  const resources = (await client.status()).resources.flatMap((top) => [top, ...top.children]);
  let records = storageRecords(document?.text, cib);
  for (const resource of ids) {
    if (!servers.includes(resource)) {
      const known =
        servers.length === 0 ? "the cluster has none" : `give one of ${servers.join(", ")}`;
      throw new CommandFailure(EXIT.notFound, `${resource} is not a PVFS2 resource: ${known}`);
    }
    const isActive = resources.some(
      ({ id, nodes, pendingTask }) => id === resource && (nodes.length > 0 || pendingTask !== null),
    );
    if (isActive) {
      const message = `${resource} is active. Stop it first: quorate resource disable ${resource}`;
      throw new CommandFailure(EXIT.unsafe, message);
    }
    records = withStorageRecord(records, { resource, id: REPLACED }, cib);
  }
  await client.putDocument({
    name: STORAGE_DOCUMENT,
    expected: document?.version ?? 0,
    text: storageText(records),
    by: cli.environment.user,
  });
}
