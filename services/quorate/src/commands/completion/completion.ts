/** `quorate completion` prints the shell script, which calls the hidden `__complete` command. */
import { type Cli, EXIT } from "@quorate/cli";
import { visibleLine } from "@quorate/terminal";
import { Argument, type Command } from "commander";
import { candidatesFor } from "./candidates.ts";
import { SCRIPTS, SHELLS, type Shell } from "./scripts.ts";
import { readTypedLine } from "./typed-line.ts";
import { expectedNext } from "./expected-next.ts";

const HELP =
  `\n  source <(quorate completion bash)    this shell only; or add it to ~/.bashrc\n\n` +
  `\`quorate install\` installs the scripts system-wide for Debian's shells.`;

export function addCompletionCommands(program: Command, cli: Cli): void {
  program
    .command("completion")
    .description("print the shell completion script")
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
  /** The command line up to the cursor. */
  readonly line: string;
  /**
   * The value of Bash's COMP_WORDBREAKS: the characters at which Bash splits words. A completion
   * replaces only the text after the last such character.
   */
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
  // Once the user has typed `name=`, offer only `name=value` candidates and not `name=` itself
  const added = fit.filter(({ value }) => value !== current || !value.endsWith("="));
  const kept = Math.max(-1, ...breaks.split("").map((mark) => typed.current.lastIndexOf(mark)));
  return added.map(({ value, about }) => {
    const whole = before + value;
    if (shell === "bash") return whole.slice(kept + 1);
    return about === "" ? whole : `${whole}\t${visibleLine(about)}`;
  });
}

/**
 * True if the candidate `value` should be offered when the user has typed `current`. A `name=value`
 * candidate is offered only after `name=` is typed. A `class:type` candidate is offered only after
 * at least one character is typed.
 */
function isNext(value: string, current: string): boolean {
  return current === "" ? !/=.|:/.test(value) : current.includes("=") || !/=./.test(value);
}
