/** `quorate completion`: the script that a shell loads; and what that script asks. */
import { type Cli, EXIT } from "@quorate/cli";
import { visibleLine } from "@quorate/terminal";
import { Argument, type Command } from "commander";
import { candidatesFor } from "./candidates.ts";
import { SCRIPTS, SHELLS, type Shell } from "./scripts.ts";
import { readTypedLine } from "./typed-line.ts";
import { expectedNext } from "./wanted.ts";

const HELP = `
  source <(quorate completion bash)     for this shell; put it into ~/.bashrc for all

\`quorate install\` has put the scripts where the shells of Debian look for them.`;

export function addCompletionCommands(program: Command, cli: Cli): void {
  program
    .command("completion")
    .description("print the script that completes commands and names in a shell")
    .addArgument(new Argument("<shell>", "bash or zsh").choices(SHELLS))
    .addHelpText("after", HELP)
    .action(
      cli.action(async (shell: Shell) => {
        cli.environment.write(SCRIPTS[shell]);
        return EXIT.ok;
      }),
    );
  program.command("__complete <shell> <line> [breaks]", { hidden: true }).action(
    cli.action(async (shell: Shell, line: string, breaks = "") => {
      for (const answer of await answers(program, cli, { shell, line, breaks })) cli.print(answer);
      return EXIT.ok;
    }),
  );
}

interface Question {
  readonly shell: Shell;
  /** Up to the cursor. */
  readonly line: string;
  /** Where bash begins a new word: it takes what stands behind the last of them only. */
  readonly breaks: string;
}

async function answers(
  program: Command,
  cli: Cli,
  { shell, line, breaks }: Question,
): Promise<readonly string[]> {
  const typed = readTypedLine(line);
  const { wanted, before, connect } = expectedNext(program, typed);
  if (connect !== null) program.setOptionValue("connect", connect);
  if (wanted.some(({ kind }) => kind === "files")) return [":files"];
  const found = (await Promise.all(wanted.map((one) => candidatesFor(cli, one)))).flat();
  const current = typed.current.slice(before.length);
  const fit = found.filter(({ value }) => value.startsWith(current) && isNext(value, current));
  // Of a pair whose name stands there, only values help
  const added = fit.filter(({ value }) => value !== current || !value.endsWith("="));
  const kept = Math.max(-1, ...breaks.split("").map((mark) => typed.current.lastIndexOf(mark)));
  return added.map(({ value, about }) => {
    const whole = before + value;
    if (shell === "bash") return whole.slice(kept + 1);
    return about === "" ? whole : `${whole}\t${visibleLine(about)}`;
  });
}

/** Values of a pair are offered when its name stands there, and long names when one was begun. */
function isNext(value: string, current: string): boolean {
  return current === "" ? !/=.|:/.test(value) : current.includes("=") || !/=./.test(value);
}
