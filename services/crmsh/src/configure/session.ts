/**
 * Statements that somebody types: each is checked at once, and `commit` does all of them in one
 * step.
 */
import { type Cli, EXIT, type TypedLines, explainError } from "@quorate/cli";
import { issueLine } from "@quorate/terminal";
import { type ReadStatements, type Statement, readStatements } from "@quorate/crmsh";

export interface SessionActs {
  /** The configuration, or parts of it. */
  show(ids: readonly string[]): Promise<number>;
  change(read: ReadStatements, options: { readonly dryRun: boolean }): Promise<number>;
}

const HELP = `Type statements (primitive, group, clone, ms, location, colocation, order,
property ...), one a line, then:
  verify   say what would change
  commit   do it, in one step
  refresh  forget what was typed since the last commit
  show     print the configuration as it is
  quit     leave
`;
const PROMPT = "configure# ";
const MORE = "> ";
const LEAVING = /^(?:quit|exit|bye|end|up|cd)$/;

/** Ends with the exit code of the last commit. Ctrl-D commits what was typed, Ctrl-C forgets it. */
export async function runSession(cli: Cli, lines: TypedLines, acts: SessionActs): Promise<number> {
  const session = new Session(cli, lines, acts);
  try {
    return await session.run();
  } finally {
    lines.close();
  }
}

class Session {
  readonly #cli: Cli;
  readonly #lines: TypedLines;
  readonly #acts: SessionActs;
  #pending: Statement[] = [];
  #exit: number = EXIT.ok;

  constructor(cli: Cli, lines: TypedLines, acts: SessionActs) {
    this.#cli = cli;
    this.#lines = lines;
    this.#acts = acts;
  }

  async run(): Promise<number> {
    this.#tell("Statements, one a line; commit does them, help says more");
    for (;;) {
      const text = await this.#readStatement();
      if (text === "interrupt") {
        this.#tell(
          this.#pending.length === 0 ? "" : "\nWhat was typed since the last commit is not done",
        );
        return EXIT.interrupted;
      }
      if (text === "end") {
        this.#tell("");
        if (this.#pending.length > 0) await this.#commit({ dryRun: false });
        return this.#exit;
      }
      const isOver = await this.#obey(text.lines);
      if (isOver) return this.#exit;
    }
  }

  /** True: that was the last. */
  async #obey(text: string): Promise<boolean> {
    const [word = "", ...others] = text.trim().split(/\s+/);
    if (LEAVING.test(word)) {
      if (this.#pending.length > 0 && (await this.#isWanted()))
        await this.#commit({ dryRun: false });
      return true;
    }
    if (word === "commit") await this.#commit({ dryRun: false });
    else if (word === "verify") await this.#commit({ dryRun: true });
    else if (word === "refresh") this.#pending = [];
    else if (word === "show") await this.#attempt(() => this.#acts.show(others));
    else if (word === "help" || word === "?") this.#cli.environment.writeError(HELP);
    else if (word !== "") this.#pending.push(...this.#statementsOf(text));
    return false;
  }

  async #commit(options: { readonly dryRun: boolean }): Promise<void> {
    if (this.#pending.length === 0) {
      this.#tell("Nothing was typed that is to be done");
      return;
    }
    const read = { statements: this.#pending, issues: [] };
    await this.#attempt(() => this.#acts.change(read, options));
    if (this.#exit === EXIT.ok && !options.dryRun) this.#pending = [];
  }

  async #attempt(work: () => Promise<number>): Promise<void> {
    try {
      this.#exit = await work();
    } catch (error) {
      const failed = { program: "quorate", command: "configure", cli: this.#cli };
      this.#exit = await explainError(error, failed);
    }
  }

  /** With the lines that a `\` at the end of one joins to it. */
  async #readStatement(): Promise<{ readonly lines: string } | "end" | "interrupt"> {
    const lines: string[] = [];
    do {
      const typed = await this.#lines.ask(lines.length === 0 ? PROMPT : MORE);
      if (typed === "interrupt" || (typed === "end" && lines.length === 0)) return typed;
      if (typed === "end") break;
      lines.push(typed.line);
    } while (/\\\s*$/.test(lines.at(-1) ?? ""));
    return { lines: lines.join("\n") };
  }

  /** What is wrong is told at once, and left out. */
  #statementsOf(text: string): readonly Statement[] {
    const { statements, issues } = readStatements(text);
    for (const issue of issues) this.#tell(issueLine("what was typed", issue));
    return issues.every(({ severity }) => severity === "warning") ? statements : [];
  }

  async #isWanted(): Promise<boolean> {
    const answer = await this.#lines.ask("What was typed is not done yet. Do it now? [y/n] ");
    return typeof answer === "object" && /^y(?:es)?$/i.test(answer.line.trim());
  }

  #tell(line: string): void {
    this.#cli.environment.writeError(`${line}\n`);
  }
}
