/** `quorate resource move`, `ban` and `clear`, which write and remove move constraints. */
import { type Cli, CommandFailure, EXIT, endOfSpan, parseSeconds } from "@quorate/cli";
import type { Command } from "commander";
import { addChange } from "../../targets/dry-run/dry-run-option.ts";
import { moveAndKeep, moveAndWait } from "./perform-move.ts";
import { performRoutine } from "../../targets/perform-intents.ts";

const WAIT_SECONDS = 600;
const LIFETIME = "1h";

interface MoveOptions {
  readonly keep?: boolean;
  readonly force?: boolean;
  readonly promoted?: boolean;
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
    .option("--promoted", "with --keep: move only the promoted instance of a promotable clone")
    .option(
      "--force",
      "accept a node that fails its check, a copy that is not current or is vetoed, or an outage",
    )
    .option("--wait <seconds>", "how long to wait; 0 returns at once", parseSeconds, WAIT_SECONDS)
    .option("--no-wait", "do not wait, and succeed even if the node cannot run the resource yet");
  addChange(cli, move, moveResource);
  const ban = resource
    .command("ban <resource> [node]")
    .description("keep a resource off NODE, or off its current node, until `clear`")
    .option("--lifetime <duration>", "end the ban after this time: 8h, PT8H")
    .option("--promoted", "only keep it from being promoted there")
    .option("--force", "proceed even if a running service would have no node");
  addChange(cli, ban, banResource);
  const clear = resource
    .command("clear <resource>")
    .description("remove a resource's moves and bans; stickiness may keep it where it is");
  addChange(cli, clear, clearMoves);
}

async function clearMoves(cli: Cli, id: string): Promise<number> {
  const { cleared } = await performRoutine(cli, [{ kind: "clear", resource: id }]);
  const removed = `Removed ${cleared.join(", ")}`;
  cli.print(cleared.length === 0 ? `${id} has no move constraints` : removed);
  return EXIT.ok;
}

async function banResource(
  cli: Cli,
  resource: string,
  node: string | undefined,
  {
    lifetime,
    promoted = false,
    force = false,
  }: Pick<MoveOptions, "lifetime" | "promoted" | "force">,
): Promise<number> {
  const endMs = lifetime === undefined ? null : endOf(cli, lifetime);
  const role = promoted ? "Promoted" : "Started";
  const intent = { kind: "ban", resource, node: node ?? null, endMs, role } as const;
  return moveAndKeep(cli, intent, { force });
}

async function moveResource(
  cli: Cli,
  id: string,
  node: string | undefined,
  { keep = false, force = false, promoted = false, lifetime, wait }: MoveOptions,
): Promise<number> {
  const endMs = keep && lifetime === undefined ? null : endOf(cli, lifetime ?? LIFETIME);
  // With `--keep` and a node, the constraint uses the Started role by default, as existing scripts
  // expect. Otherwise the planner chooses the promoted instance, if there can be one
  const role = keep && node !== undefined && !promoted ? ({ role: "Started" } as const) : {};
  const intent = { kind: "move", resource: id, node: node ?? null, endMs, ...role } as const;
  return keep
    ? moveAndKeep(cli, intent, { force })
    : moveAndWait(cli, intent, { seconds: wait === false ? 0 : wait, force });
}

function endOf({ environment }: Cli, lifetime: string): number {
  const endMs = endOfSpan(lifetime, environment.wallMs());
  if (endMs !== null) return endMs;
  const message = `--lifetime ${lifetime}: expected a duration such as 8h, 30min, 2d or PT8H`;
  throw new CommandFailure(EXIT.usage, message);
}
