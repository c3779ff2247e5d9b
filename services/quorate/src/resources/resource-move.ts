/** `quorate resource move` and `clear`: move a resource, and remove leftover move constraints. */
import { type Cli, CommandFailure, EXIT, endOfSpan, fetchCib, parseSeconds } from "@quorate/cli";
import { addChange } from "@quorate/dry-run";
import { moveSubject } from "@quorate/scheduler";
import { type MoveSpec, findResource, movesOf, clearOperation } from "@quorate/cib";
import { nodePlace } from "@quorate/service-pacemaker-tools";
import { type Command, Option } from "commander";
import { moveAndKeep, moveAndWait } from "./perform-move.ts";

const WAIT_SECONDS = 600;
const LIFETIME = "1h";

interface MoveOptions {
  readonly keep?: boolean;
  readonly lifetime?: string;
  /** Seconds to wait, or false for `--no-wait`. */
  readonly wait: number | false;
}

export function addMoveCommands(resource: Command, cli: Cli): void {
  const move = resource
    .command("move <resource> [node]")
    .description(
      "move a resource to NODE, or off its current node, and wait; the constraint is then " +
        "removed if stickiness keeps the resource there",
    )
    .option(
      "--lifetime <duration>",
      `how long the constraint lasts if stickiness is too low: 8h, PT8H (default: ${LIFETIME})`,
    )
    .option("--keep", "keep the constraint until `clear` or the end of --lifetime, and do not wait")
    .addOption(
      new Option("--wait <seconds>", "how long to wait; 0 returns at once")
        .argParser(parseSeconds)
        .default(WAIT_SECONDS),
    )
    .option("--no-wait", "do not wait, and succeed even if the node cannot run the resource yet");
  addChange(cli, move, moveResource);
  const clear = resource
    .command("clear <resource>")
    .description("remove a resource's move constraints");
  addChange(cli, clear, clearMoves);
}

async function clearMoves(cli: Cli, id: string): Promise<number> {
  const client = await cli.client();
  const { root } = await fetchCib(client);
  if (findResource(root, id) === null) throw noResource(id);
  const moves = movesOf(root, id);
  const operation = clearOperation(root, id);
  if (operation !== null) await client.cibApply(operation, cli.environment.user);
  cli.print(moves.length === 0 ? `${id} has no move constraints` : `Removed ${moves.join(", ")}`);
  return EXIT.ok;
}

export function noResource(id: string): CommandFailure {
  const message = `the CIB has no resource ${id}. See \`quorate resource list\`.`;
  return new CommandFailure(EXIT.notFound, message);
}

async function moveResource(
  cli: Cli,
  id: string,
  node: string | undefined,
  { keep = false, lifetime, wait }: MoveOptions,
): Promise<number> {
  const client = await cli.client();
  const cib = await fetchCib(client);
  if (findResource(cib.root, id) === null) throw noResource(id);
  if (node !== undefined && nodePlace(cib.root, node) === null) {
    const message = `the CIB has no node ${node}. See \`quorate node list\`.`;
    throw new CommandFailure(EXIT.notFound, message);
  }
  const endMs = keep && lifetime === undefined ? null : endOf(cli, lifetime ?? LIFETIME);
  const kind = node === undefined ? "ban" : "prefer";
  // If both `--keep` and a node are given, the constraint always uses the Started role, as existing
  // scripts expect
  const isPlain = keep && node !== undefined;
  const subject = isPlain
    ? ({ role: "Started", nodes: [node] } as const)
    : moveSubject(cib, cli.environment.wallMs(), id);
  const place = node ?? onlyNode(id, subject.nodes);
  const request: MoveSpec = { resource: id, node: place, kind, role: subject.role, endMs };
  const move = { cli, client, request };
  return keep ? moveAndKeep(move, cib) : moveAndWait(move, cib, wait === false ? 0 : wait);
}

function endOf({ environment }: Cli, lifetime: string): number {
  const endMs = endOfSpan(lifetime, environment.wallMs());
  if (endMs !== null) return endMs;
  const message = `--lifetime ${lifetime}: expected a duration such as 8h, 30min, 2d or PT8H`;
  throw new CommandFailure(EXIT.usage, message);
}

/**
 * Returns the node on which the resource runs, which is the node to move it away from. Throws
 * unless the resource runs on exactly one node.
 */
function onlyNode(id: string, nodes: readonly string[]): string {
  const [node] = nodes;
  if (node !== undefined && nodes.length === 1) return node;
  const where = node === undefined ? "nowhere" : `on ${nodes.join(", ")}`;
  const message = `${id} runs ${where}, so name the target node: quorate resource move ${id} NODE`;
  throw new CommandFailure(EXIT.usage, message);
}
