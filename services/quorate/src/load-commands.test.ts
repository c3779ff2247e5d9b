import { createCli, processEnvironment } from "@quorate/cli";
import { Command } from "commander";
import { expect, test } from "vitest";
import { addCommands } from "./commands/all-commands.ts";
import { STANDALONE_COMMANDS, commandsFor } from "./load-commands.ts";

const cli = createCli(processEnvironment(), () => undefined);

/** Returns the help text of a command and all its subcommands. */
function helpOf(command: Command): string {
  return [command.helpInformation(), ...command.commands.map(helpOf)].join("\n");
}

function programWith(add: (program: Command, cli_: typeof cli) => void): Command {
  const program = new Command("quorate");
  add(program, cli);
  return program;
}

const all = programWith(addCommands);

test.each(Object.keys(STANDALONE_COMMANDS))(
  "%s has the same help when loaded on its own",
  async (name) => {
    const alone = programWith(await commandsFor([name, "--help"]));
    expect(alone.commands.map((command) => command.name())).toContain(name);
    for (const command of alone.commands) {
      const same = all.commands.find((one) => one.name() === command.name());
      expect(helpOf(command)).toBe(helpOf(same!));
    }
  },
);

test.each(["", "--help", "nosuch", "toString", "report"])("%j loads all commands", async (word) => {
  const program = programWith(await commandsFor([word]));
  expect(program.commands).toHaveLength(all.commands.length);
});
