/** `quorate resource accept-loss`: lets a database copy be promoted without its proof. */
import { type Cli, CommandFailure, EXIT, addChangeAction, fetchCib } from "@quorate/cli";
import { promotionStates } from "@quorate/health";
import type { Command } from "commander";

export function addAcceptLossCommand(resource: Command, cli: Cli): void {
  const command = resource
    .command("accept-loss <resource>")
    .summary("allow the promotion of a database copy that may lack commits")
    .description(
      "allow one promotion of a database copy that waits for a missing server. The commits that " +
        "only other servers have are LOST FOR GOOD",
    )
    .requiredOption("--node <node>", "the node whose copy may be promoted");
  addChangeAction(cli, command, acceptLoss);
}

async function acceptLoss(
  cli: Cli,
  id: string,
  { node }: { readonly node: string },
): Promise<number> {
  const client = await cli.client();
  const states = promotionStates(await fetchCib(client, { latest: true }));
  const state = states.find(({ resource, primitive }) => id === resource || id === primitive);
  if (state === undefined)
    throw new CommandFailure(
      EXIT.notFound,
      `there is no replicated database ${id}; see \`quorate resource list\``,
    );
  const { primitive, generation, primary, waits, behind } = state;
  // An acceptance that was given in advance would waive the proof of the next failover
  if (primary !== null) refuse(`${primitive} has a primary on ${primary}`);
  if (!waits.has(node))
    refuse(
      `${primitive} does not run on ${node}; it runs on ${[...waits.keys()].join(", ") || "no node"}`,
    );
  if ([...waits.values()].every((wait) => wait === null || wait === "applying"))
    refuse(`no copy of ${primitive} waits for a proof; see \`quorate health\``);
  const better = behind.get(node);
  if (better !== undefined)
    refuse(
      `the copy on ${better} has more commits than that on ${node}. Use --node ${better}, or ` +
        `first stop that copy: quorate resource ban ${state.resource} ${better}`,
    );
  const name = `${primitive}-accept-loss`;
  for (const other of state.acceptedOn)
    if (other !== node) await client.setAttribute({ node: other, name, value: null });
  await client.setAttribute({ node, name, value: generation });
  cli.print(`Accepted: ${primitive} may be promoted on ${node}, even if it lacks commits`);
  cli.print("It first applies what it has received. To follow that: quorate health");
  return EXIT.ok;
}

function refuse(reason: string): never {
  throw new CommandFailure(EXIT.error, `nothing was accepted: ${reason}`);
}
