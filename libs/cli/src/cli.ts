/** What commands share: the connection, the output, the exit code. */
import { type Command, Option } from "commander";
import type { QuorateClient } from "@quorate/client";
import { chooseAddress } from "./connection/address.ts";
import { type CliEnvironment, columnsOf } from "./environment/environment.ts";
import { foldText, visibleLine, visibleText } from "@quorate/terminal";

export type OutputAs = "text" | "json";
export type Facts = Readonly<Record<string, unknown>>;

export interface Cli {
  readonly environment: CliEnvironment;
  /** Where `client` connects to. */
  address(): Promise<string>;
  /** The connection; opened by the first call, closed when the command has ended. */
  client(): Promise<QuorateClient>;
  /** A line of output. */
  print(line: string): void;
  /** Text for people, folded where it is for a terminal. Only its line breaks are obeyed. */
  printText(text: string): void;
  /** The same of one line, whatever it holds. */
  printLine(line: string): void;
  printJson(value: unknown): void;
  /** What programs should not have to read out of the text: for the JSON of a change. */
  note(facts: Facts): void;
  /** Makes a commander action of a function that returns the exit code. */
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
    note: () => {}, // the text has them
    action:
      (work) =>
      async (...args) => {
        exit = await work(...args);
      },
    exitCode: () => exit,
    async close() {
      if (client !== null) (await client.catch(() => null))?.close(); // a connection that was never made has been reported
    },
  };
}

/** `--output-as text|json`, with the names that Pacemaker's tools use. */
export function withOutputAs(command: Command): Command {
  return command.addOption(
    new Option("--output-as <format>", "form of the output")
      .choices(["text", "json"])
      .default("text"),
  );
}
