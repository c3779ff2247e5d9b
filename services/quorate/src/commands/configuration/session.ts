/**
 * The interactive `configure` prompt. Each statement is parsed as it is typed, and `commit` applies
 * all pending statements at once.
 */
import { type Cli, EXIT, type TypedLines, explainError } from "@quorate/cli";
import { issueLine } from "@quorate/terminal";
import { type ReadStatements, readStatements } from "@quorate/dialects";
import type { Statement } from "@quorate/operations";

export interface SessionActions {
  /** Prints the elements with the given ids, or the whole configuration if `ids` is empty. */
  show(ids: readonly string[]): Promise<number>;
  change(read: ReadStatements, options: { readonly dryRun: boolean }): Promise<number>;
}

const HELP = `Type statements (primitive, group, clone, ms, location, colocation, order,
property ...), one per line, then:
  verify   show what would change
  commit   apply the pending statements as one change
  refresh  discard the pending statements
  show     print the current configuration
  quit     exit
`;
const PROMPT = "configure# ";
const MORE = "> ";
const LEAVING = /^(?:quit|exit|bye|end|up|cd)$/;
/** The arguments of crmsh that change nothing here. */
const WITH_ARGUMENT = /^(?:commit(?: force| replace)+|cd \S+)$/;

/**
 * Runs the interactive prompt, and returns the exit code of the last command. Ctrl-D commits the
 * pending statements, and Ctrl-C discards them.
 */
export async function runSession(
  cli: Cli,
  lines: TypedLines,
  actions: SessionActions,
): Promise<number> {
  const session = new Session(cli, lines, actions);
  try {
    return await session.run();
  } finally {
    lines.close();
  }
}

class Session {
  readonly #cli: Cli;
  readonly #lines: TypedLines;
  readonly #actions: SessionActions;
  #pending: Statement[] = [];
  #exit: number = EXIT.ok;

  constructor(cli: Cli, lines: TypedLines, actions: SessionActions) {
    this.#cli = cli;
    this.#lines = lines;
    this.#actions = actions;
  }

  async run(): Promise<number> {
    this.#print("Enter one statement per line, then commit to apply them. Type help for more");
    for (;;) {
      const text = await this.#readStatement();
      if (text === "interrupt") {
        this.#print(this.#pending.length === 0 ? "" : "\nUncommitted statements were discarded");
        return EXIT.interrupted;
      }
      if (text === "end") {
        this.#print("");
        if (this.#pending.length > 0) await this.#commit({ dryRun: false });
        return this.#exit;
      }
      const isOver = await this.#execute(text.lines);
      if (isOver) return this.#exit;
    }
  }

  /** Runs one line of input. Returns true if the session should end. */
  async #execute(text: string): Promise<boolean> {
    const [word = "", ...others] = text.trim().split(/\s+/);
    const isBare = LEAVING.test(word) || ["commit", "verify", "refresh"].includes(word);
    if (isBare && others.length > 0 && !WITH_ARGUMENT.test([word, ...others].join(" "))) {
      this.#print(`${word} does not take ${others.join(" ")}; nothing was done`);
      this.#exit = EXIT.usage;
      return false;
    }
    if (LEAVING.test(word)) {
      if (this.#pending.length > 0 && (await this.#confirmCommit()))
        await this.#commit({ dryRun: false });
      return true;
    }
    if (word === "commit") await this.#commit({ dryRun: false });
    else if (word === "verify") await this.#commit({ dryRun: true });
    else if (word === "refresh") this.#pending = [];
    else if (word === "show") await this.#attempt(() => this.#actions.show(others));
    else if (word === "help" || word === "?") this.#cli.environment.writeError(HELP);
    else if (word !== "") this.#pending.push(...this.#statementsOf(text));
    return false;
  }

  async #commit(options: { readonly dryRun: boolean }): Promise<void> {
    if (this.#pending.length === 0) {
      this.#print("No pending statements");
      return;
    }
    const read = { statements: this.#pending, issues: [] };
    await this.#attempt(() => this.#actions.change(read, options));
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

  /** Reads one statement, including its `\` continuation lines. */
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

  /** Parses the input and prints its issues at once. Input with an error is discarded. */
  #statementsOf(text: string): readonly Statement[] {
    const { statements, issues } = readStatements(text);
    for (const issue of issues) this.#print(issueLine("input", issue));
    return issues.every(({ severity }) => severity === "warning") ? statements : [];
  }

  async #confirmCommit(): Promise<boolean> {
    const answer = await this.#lines.ask(
      "There are uncommitted statements. Commit them now? [y/n] ",
    );
    return typeof answer === "object" && /^y(?:es)?$/i.test(answer.line.trim());
  }

  #print(line: string): void {
    this.#cli.environment.writeError(`${line}\n`);
  }
}
