/** `quorate pvfs2 acknowledge`: ends the condition of a disk that was full or has refused writes. */
import { type Cli, CommandFailure, EXIT, addChangeAction } from "@quorate/cli";
import { retryStale } from "@quorate/core";
import { STORAGE_DOCUMENT, storageFaults, withAcknowledgedFault } from "@quorate/pvfs2";
import type { Command } from "commander";

export function addAcknowledgeCommand(pvfs2: Command, cli: Cli): void {
  const command = pvfs2
    .command("acknowledge <resource>")
    .description("end the condition of a server whose disk was full or has refused writes");
  addChangeAction(cli, command, acknowledge);
}

async function acknowledge(cli: Cli, resource: string): Promise<number> {
  const client = await cli.client();
  const fault = await retryStale(async () => {
    const { version: expected = 0, text = "" } = (await client.getDocument(STORAGE_DOCUMENT)) ?? {};
    const servers = [...storageFaults(text).keys()];
    if (!servers.includes(resource)) {
      const others = servers.length === 0 ? "" : `: give one of ${servers.join(", ")}`;
      throw new CommandFailure(EXIT.notFound, `no disk fault of ${resource} is recorded${others}`);
    }
    await client.putDocument({
      name: STORAGE_DOCUMENT,
      expected,
      text: withAcknowledgedFault(text, resource),
      by: cli.environment.user,
    });
    return storageFaults(text).get(resource);
  });
  cli.printText(
    fault === "full"
      ? `Acknowledged that the disk of ${resource} was full`
      : `Acknowledged that the disk of ${resource} has refused writes.\n` +
          "Unless you have checked its files, follow docs/recipes/pvfs2.md#run-fsck",
  );
  return EXIT.ok;
}
