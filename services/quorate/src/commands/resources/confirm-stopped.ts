/** `quorate resource confirm-stopped`: an administrator's word where the agent cannot give one. */
import { type Cli, EXIT, addChangeAction } from "@quorate/cli";
import type { Command } from "commander";

export function addConfirmStoppedCommand(resource: Command, cli: Cli): void {
  const command = resource
    .command("confirm-stopped <resource>")
    .summary("confirm manually that a resource is stopped on a node")
    .description(
      "confirm manually that a resource is stopped on a node, when its agent cannot tell. It may " +
        "then start elsewhere at once: if it still runs there, DATA CAN BE DESTROYED",
    )
    .requiredOption("--node <node>", "the node on which you have checked it");
  addChangeAction(cli, command, confirmStopped);
}

async function confirmStopped(
  cli: Cli,
  resource: string,
  { node }: { readonly node: string },
): Promise<number> {
  await (await cli.client()).confirmStopped({ resource, node, by: cli.environment.user });
  cli.print(
    `Confirmed manually: ${resource} counts as stopped on ${node}, and may start elsewhere`,
  );
  return EXIT.ok;
}
