/** `quorate pvfs2 acknowledge`: ends the condition of a server's disk. */
import { configurationOf, providersOf } from "@quorate/cib";
import { type Cli, CommandFailure, EXIT, addChangeAction, fetchCib } from "@quorate/cli";
import { retryStale } from "@quorate/core";
import {
  STORAGE_DOCUMENT,
  type StorageFault,
  storageFaults,
  withAcknowledgedFault,
} from "@quorate/pvfs2";
import type { Command } from "commander";

const UNLESS_CHECKED = "Unless you have checked its files, follow docs/recipes/pvfs2.md#run-fsck";
const ENDINGS: Readonly<Record<StorageFault, string>> = {
  full: "was full",
  refused: `has refused writes.\n${UNLESS_CHECKED}`,
  dead: `has died. The server may start again.\n${UNLESS_CHECKED}`,
};

export function addAcknowledgeCommand(pvfs2: Command, cli: Cli): void {
  const command = pvfs2
    .command("acknowledge <resource>")
    .description("end the condition of a server whose disk was full, has refused writes or died");
  addChangeAction(cli, command, acknowledge);
}

async function acknowledge(cli: Cli, resource: string): Promise<number> {
  const client = await cli.client();
  const fault = await retryStale(async () => {
    const { version: expected = 0, text = "" } = (await client.getDocument(STORAGE_DOCUMENT)) ?? {};
    const faults = storageFaults(text);
    const found = faults.get(resource);
    if (found === undefined) {
      const others = faults.size === 0 ? "" : `: give one of ${[...faults.keys()].join(", ")}`;
      throw new CommandFailure(EXIT.notFound, `no disk fault of ${resource} is recorded${others}`);
    }
    // This comes first, so that the command can be repeated if it fails
    if (found === "dead") await clearFailures(cli, resource);
    await client.putDocument({
      name: STORAGE_DOCUMENT,
      expected,
      text: withAcknowledgedFault(text, resource),
      by: cli.environment.user,
    });
    return found;
  });
  cli.printText(`Acknowledged that the disk of ${resource} ${ENDINGS[fault]}`);
  return EXIT.ok;
}

/** The dead disk has left failed starts on every node, and their retries may have ended. */
async function clearFailures(cli: Cli, server: string): Promise<void> {
  const client = await cli.client();
  const configuration = configurationOf((await fetchCib(client)).root);
  const { failedOperations } = await client.status();
  const failed = new Set(failedOperations.map(({ resource }) => resource.replace(/:\d+$/, "")));
  for (const resource of [...providersOf(configuration, server), server])
    if (failed.has(resource)) await client.cleanup({ resource, by: cli.environment.user });
}
