/** Asks the question of a command that has the option `--yes`. */
import { type Cli, CommandFailure, EXIT } from "@quorate/cli";

/** @throws CommandFailure unless the user agrees */
export async function confirm({ environment }: Cli, question: string): Promise<void> {
  const typed = (await environment.askLine?.(`${question} [y/N] `)) ?? null;
  if (typed !== null && /^y(es)?$/i.test(typed.trim())) return;
  const advice = typed === null ? ". Without a terminal, confirm with --yes" : "";
  throw new CommandFailure(EXIT.usage, `nothing was changed${advice}`);
}
