/** Carries the storage records of PVFS2 servers in a backup, as a processing instruction. */
import type { Cib } from "@quorate/cib";
import type { Cli } from "@quorate/cli";
import type { QuorateClient } from "@quorate/client";
import {
  REPLACED,
  STORAGE_DOCUMENT,
  UNIDENTIFIED,
  clusterParts,
  storageRecords,
  storageText,
  withExistingServers,
} from "@quorate/pvfs2";

export async function storageInstructions(client: QuorateClient, cib: Cib): Promise<string[]> {
  if (clusterParts(cib).daemons.length === 0) return [];
  const document = await client.getDocument(STORAGE_DOCUMENT);
  return document === null ? [] : [`<?quorate-storage\n${document.text}?>`];
}

/**
 * Adds the records that the cluster lacks. Any server in a backup may have run since, so none may
 * create a storage space. Call this before the servers are configured.
 */
export async function restoreStorageRecords(
  cli: Cli,
  { text, cib }: { readonly text: string; readonly cib: Cib },
): Promise<void> {
  if (clusterParts(cib).daemons.length === 0) return;
  const [, lines = ""] = /<\?quorate-storage\s([^?]*)\?>/.exec(text) ?? [];
  const saved = withExistingServers(storageRecords(lines, cib), cib);
  const client = await cli.client();
  const { version: expected = 0, text: old = "" } =
    (await client.getDocument(STORAGE_DOCUMENT)) ?? {};
  // The cluster may know a server of the backup by its address, under another name
  const records = new Map(storageRecords(old, cib));
  for (const [key, id] of saved)
    if (!records.has(key)) records.set(key, id === REPLACED ? UNIDENTIFIED : id);
  const change = { name: STORAGE_DOCUMENT, expected, text: storageText(records) };
  if (change.text !== old) await client.putDocument({ ...change, by: cli.environment.user });
}
