/** The context shared by all commands: connection, output and exit code. */
import { type Command, Option } from "commander";
import type { QuorateClient } from "@quorate/client";
import { chooseAddress } from "./connection/address.ts";
import { type CliEnvironment, columnsOf } from "./environment/environment.ts";
import { foldText, visibleLine, visibleText } from "@quorate/terminal";

export type OutputAs = "text" | "json";
export type Facts = Readonly<Record<string, unknown>>;

export interface Cli {
  readonly environment: CliEnvironment;
  /** Returns the address of the policy-engine that `client()` connects to. */
  address(): Promise<string>;
  /**
   * Returns the connection to the cluster, which is opened on first use and closed when the command
   * finishes.
   */
  client(): Promise<QuorateClient>;
  /** Prints one line without wrapping or escaping it. */
  print(line: string): void;
  /**
   * Prints human-readable text, wrapped on a terminal. Control characters other than newlines are
   * escaped.
   */
  printText(text: string): void;
  /** Like `printText`, but escapes newlines too. */
  printLine(line: string): void;
  printJson(value: unknown): void;
  /**
   * Adds fields to the command's JSON output (`--output-as json`), so that scripts need not parse
   * the text.
   */
  note(facts: Facts): void;
  /**
   * Turns a function that returns an exit code into an action handler for the `commander` library.
   */
  action<Args extends readonly unknown[]>(
    work: (...args: Args) => Promise<number>,
  ): (...args: Args) => Promise<void>;
}

export interface CliRun extends Cli {
  exitCode(): number;
  close(): Promise<void>;
}

export function createCli(
  environment: CliEnvironment,
  connectOption: () => string | undefined,
): CliRun {
  let client: Promise<QuorateClient> | null = null;
  let exit = 0;
  const address = (): Promise<string> => chooseAddress(connectOption(), environment.env);
  const print = (line: string): void => environment.write(`${line}\n`);
  const printText = (text: string): void => {
    const ended = text.endsWith("\n") ? text : `${text}\n`;
    environment.write(foldText(visibleText(ended), columnsOf(environment)));
  };
  return {
    environment,
    address,
    client: () => (client ??= address().then((place) => environment.connect(place))),
    print,
    printText,
    printLine: (line) => printText(visibleLine(line)),
    printJson: (value) => print(JSON.stringify(value, null, 2)),
    note: () => {}, // the fields are needed only for JSON output
    action:
      (work) =>
      async (...args) => {
        exit = await work(...args);
      },
    exitCode: () => exit,
    async close() {
      // a failure to connect was already reported
      if (client !== null) (await client.catch(() => null))?.close();
    },
  };
}

export function writeWarnings({ environment }: Cli, texts: readonly string[]): void {
  for (const text of texts) environment.writeError(`warning: ${visibleLine(text)}\n`);
}

/** Adds `--output-as text|json`, named after the option of Pacemaker's tools. */
export function withOutputAs(command: Command): Command {
  return command.addOption(
    new Option("--output-as <format>", "output format").choices(["text", "json"]).default("text"),
  );
}

/** The option that `withOutputAs` adds. */
export interface OutputOption {
  readonly outputAs: OutputAs;
}

/** Adds `--output-as`, and registers `query`, which prints both formats, as the action. */
export function addQueryAction<Args extends readonly unknown[]>(
  cli: Cli,
  command: Command,
  query: (cli: Cli, ...args: Args) => Promise<number>,
): void {
  withOutputAs(command).action(cli.action((...args: Args) => query(cli, ...args)));
}
