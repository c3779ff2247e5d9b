/**
 * `quorate resource create`, `update`, `clone`, `group` and `fence create`: configuration without
 * XML.
 */
import type { AgentClass } from "@quorate/agent-discovery";
import { type Cli, CommandFailure, EXIT } from "@quorate/cli";
import type { PairChange, Statement } from "@quorate/crmsh";
import { type TypedWords, addTypedChange, pairOf, pairsOf } from "@quorate/service-crmsh";
import type { Command } from "commander";
import { agentNamed } from "../agents/agent.ts";
import { addDeleteCommand } from "./constraint.ts";

const CREATE = "ID AGENT [NAME=VALUE ...] [op ACTION NAME=VALUE ...] [meta NAME=VALUE ...]";
const CREATE_WRAPPED = CREATE.replace(" [op ", "\n         [op ");
const CREATE_HELP = `
\`quorate agent list\` shows the agents, and \`quorate agent describe AGENT\` their
parameters. Timeouts and the monitor default to the agent's recommendations.`;

interface CreateOptions {
  readonly group?: string;
  readonly before?: string;
  readonly after?: string;
  readonly disabled?: boolean;
}

export function addCreateCommand(resource: Command, cli: Cli): void {
  const create = resource
    .command("create <id> <agent> [words...]")
    .description("create a resource, after validating it with its agent")
    .usage(`${CREATE_WRAPPED}\n         [clone|promotable [NAME=VALUE ...]] [options]`)
    .option("--group <group>", "append it to this group, creating the group if needed")
    .option("--before <resource>", "with --group: start it before this member")
    .option("--after <resource>", "with --group: start it right after this member")
    .option("--disabled", "do not start it yet")
    .addHelpText("after", CREATE_HELP);
  addTypedChange(
    cli,
    create,
    async (isForced, id: string, agent: string, given: readonly string[], how: CreateOptions) => {
      const { group, before, after, disabled = false } = how;
      const place = [
        ...(before === undefined ? [] : ["--before", before]),
        ...(after === undefined ? [] : ["--after", after]),
      ];
      if (group === undefined && place.length > 0) {
        throw new CommandFailure(EXIT.usage, `${place[0]} requires --group`);
      }
      if (group !== undefined && given.some((word) => /^(?:clone|promotable)$/.test(word))) {
        const message =
          "a group member cannot be a clone: create the group, then run quorate resource clone GROUP";
        throw new CommandFailure(EXIT.usage, message);
      }
      const options = [
        ...(group === undefined ? [] : ["--group", group]),
        ...place,
        ...(disabled ? ["--disabled"] : []),
      ];
      const name = await wholeName(cli, agent, { isForced, classes: ["ocf"] });
      const words = ["resource", "create", id, name, ...options, ...given];
      return { words, usage: `resource create ${CREATE}` };
    },
  );
}

export function addFenceCreateCommand(fence: Command, cli: Cli): void {
  const create = fence
    .command("create <id> <agent> [words...]")
    .description("create a fence device")
    .usage(`${CREATE_WRAPPED} [options]`);
  addTypedChange(
    cli,
    create,
    async (isForced, id: string, agent: string, given: readonly string[]) => {
      const name = await wholeName(cli, agent, { isForced, classes: ["stonith"] });
      const words = ["stonith", "create", id, name.replace(/^stonith:/, ""), ...given];
      return { words, usage: `fence create ${CREATE}` };
    },
  );
}

interface Search {
  /**
   * If true, an agent that is not installed on this machine is accepted, because the cluster nodes
   * may have the agent.
   */
  readonly isForced: boolean;
  readonly classes: readonly AgentClass[];
}

async function wholeName(cli: Cli, agent: string, { isForced, classes }: Search): Promise<string> {
  try {
    return await agentNamed(cli, agent, classes);
  } catch (error) {
    if (isForced && error instanceof CommandFailure) return agent;
    throw error;
  }
}

const UPDATE = "ID [NAME=VALUE ...] [meta NAME=VALUE ...]";

export function addUpdateCommands(resource: Command, cli: Cli): void {
  const update = resource
    .command("update <resource> <words...>")
    .description("change a resource's parameters; NAME= removes one")
    .usage(`${UPDATE}\n         [options]`);
  addTypedChange(cli, update, async (_, id: string, given: readonly string[]) => {
    const at = given.indexOf("meta");
    const [own, meta] = at < 0 ? [given, []] : [given.slice(0, at), given.slice(at + 1)];
    const statements = [
      ...setting(id, "instance_attributes", own),
      ...setting(id, "meta_attributes", meta),
    ];
    return { name: "resource update", statements };
  });
  const text = "delete resources, groups or clones, and their constraints";
  addDeleteCommand(resource, cli, "resource", text);
}

function setting(
  resource: string,
  set: PairChange["set"],
  words: readonly string[],
): readonly Statement[] {
  if (words.length === 0) return [];
  const pairs = pairsOf(words);
  if (pairs !== null) return [{ kind: "set", change: { resource, set, pairs } }];
  const wrong = words.find((word) => pairOf(word) === null);
  const message = `expected NAME=VALUE, found "${wrong}"; usage: quorate resource update ${UPDATE}`;
  throw new CommandFailure(EXIT.usage, message);
}

/** Adds the `clone` or `promotable` subcommand. `clone` is also a top-level command. */
export function addCloneCommand(parent: Command, cli: Cli, word: "clone" | "promotable"): void {
  const what = word === "clone" ? "on all nodes" : "on all nodes, and promote it on some";
  const usage = "RESOURCE [ID] [NAME=VALUE ...]";
  const command = parent
    .command(`${word} <resource> [words...]`)
    .description(`run a resource or a group ${what}`)
    .usage(`${usage} [options]`);
  addTypedChange(
    cli,
    command,
    async (_, id: string, given: readonly string[]): Promise<TypedWords> => ({
      words: ["resource", word, id, ...given],
      usage: `resource ${word} ${usage}`,
    }),
  );
}

export function addGroupCommands(parent: Command, cli: Cli): void {
  const group = parent
    .command("group")
    .description("manage groups, whose members run on one node and start in order");
  const texts = {
    add: "append resources to a group, creating the group if needed",
    remove: "remove resources from a group without deleting them",
  };
  for (const verb of ["add", "remove"] as const) {
    addTypedChange(
      cli,
      group.command(`${verb} <group> <resource...>`).description(texts[verb]),
      async (_, name: string, members: readonly string[]): Promise<TypedWords> => ({
        words: ["resource", "group", verb, name, ...members],
        usage: `group ${verb} GROUP RESOURCE ...`,
      }),
    );
  }
}
