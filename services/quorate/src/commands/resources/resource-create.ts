/**
 * `quorate resource create`, `update`, `clone`, `group` and `fence create`: configuration without
 * XML.
 */
import type { AgentClass, AgentUse } from "@quorate/agent-discovery";
import { type Cli, CommandFailure, EXIT, parseSeconds } from "@quorate/cli";
import { type CreateIntent, updateIntents } from "@quorate/operations";
import type { Command } from "commander";
import { addTypedChange } from "./typed-change.ts";
import { readClone, readDefinition, readPairs } from "./resource-words.ts";
import { agentNamed } from "../agents/agent.ts";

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
  readonly force?: boolean;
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
    async (id: string, agent: string, given: readonly string[], how: CreateOptions) => {
      const definition = readDefinition(given, `resource create ${CREATE}`);
      const name = await wholeName(cli, agent, {
        isForced: how.force === true,
        classes: ["ocf"],
        use: { parameters: [...definition.parameters], isCloned: definition.clone !== undefined },
      });
      return [placed({ kind: "create", id, agent: name, ...definition }, how)];
    },
  );
}

function placed(intent: CreateIntent, options: CreateOptions): CreateIntent {
  const { group, before, after, disabled = false } = options;
  const id = after ?? before;
  const side = after === undefined ? "before" : "after";
  if (group === undefined && id !== undefined)
    throw new CommandFailure(EXIT.usage, `--${side} requires --group`);
  const meta = disabled ? new Map([...intent.meta, ["target-role", "Stopped"]]) : intent.meta;
  return { ...intent, meta, group, position: id === undefined ? null : { side, id } };
}

export function addFenceCreateCommand(fence: Command, cli: Cli): void {
  const create = fence
    .command("create <id> <agent> [words...]")
    .description("create a fence device")
    .usage(`${CREATE_WRAPPED} [options]`);
  addTypedChange(
    cli,
    create,
    async (id: string, agent: string, given: readonly string[], how: CreateOptions) => {
      const name = await wholeName(cli, agent, {
        isForced: how.force === true,
        classes: ["stonith"],
      });
      const definition = readDefinition(given, `fence create ${CREATE}`);
      const device = { id, agent: `stonith:${name.replace(/^stonith:/, "")}`, ...definition };
      return [{ kind: "create", ...device }];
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
  readonly use?: AgentUse;
}

async function wholeName(
  cli: Cli,
  agent: string,
  { isForced, ...search }: Search,
): Promise<string> {
  try {
    return await agentNamed(cli, agent, search);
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
  addTypedChange(cli, update, (id: string, given: readonly string[]) => {
    const at = given.indexOf("meta");
    const [own, meta] = at < 0 ? [given, []] : [given.slice(0, at), given.slice(at + 1)];
    const usage = `resource update ${UPDATE}`;
    const settings = { parameters: readPairs(own, usage), meta: readPairs(meta, usage) };
    return updateIntents(id, settings);
  });
  const remove = resource
    .command("delete <resource...>")
    .description("delete resources and their constraints, and stop the resources in order")
    .option("--wait <seconds>", "how long to wait for the stop", parseSeconds, 600)
    .option("--no-stop", "do not wait, and leave the resources that depend on them running");
  addTypedChange(
    cli,
    remove,
    (ids: readonly string[], options: { stop: boolean; wait: number }) => [
      { kind: "delete", ids, stops: options.stop, waitSeconds: options.wait },
    ],
  );
}

/** Adds the `clone` or `promotable` subcommand. `clone` is also a top-level command. */
export function addCloneCommand(parent: Command, cli: Cli, word: "clone" | "promotable"): void {
  const what = word === "clone" ? "on all nodes" : "on all nodes, and promote it on some";
  const usage = "RESOURCE [ID] [NAME=VALUE ...]";
  const command = parent
    .command(`${word} <resource> [words...]`)
    .description(`run a resource or a group ${what}`)
    .usage(`${usage} [options]`);
  addTypedChange(cli, command, (resource: string, given: readonly string[]) => {
    const clone = readClone(word, given, `resource ${word} ${usage}`);
    return [{ kind: "clone", resource, clone }];
  });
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
      (name: string, members: readonly string[]) => [
        { kind: verb === "add" ? "group" : "ungroup", group: name, members },
      ],
    );
  }
}
