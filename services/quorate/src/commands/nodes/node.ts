/** `quorate node`: lists nodes and manages their standby, maintenance and membership. */
import {
  type Cli,
  EXIT,
  type OutputOption,
  addChangeAction,
  addQueryAction,
  writeWarnings,
} from "@quorate/cli";
import { SHARED_ITEMS_LEVEL, isQuorateError } from "@quorate/core";
import { plural, textOfLines } from "@quorate/terminal";
import type { NodeStatus } from "@quorate/wire";
import { type Command, Option } from "commander";
import { nodeIntent, orRefusal, requireNoOutages } from "@quorate/operations";
import type { Finding } from "@quorate/health";
import { addChange } from "../../targets/dry-run/dry-run-option.ts";
import { twoNodesLeftAdvice } from "../bootstrap/two-nodes-advice.ts";
import { addExpectPauseCommand } from "./expect-pause.ts";
import { removeFromNetwork } from "./remove-from-network.ts";
import { addLeaveCommands } from "./node-leave.ts";
import { performRoutine } from "../../targets/perform-intents.ts";
import { alignColumns } from "../../output/align-columns.ts";
import { warnOfHolds } from "../../targets/hold-warnings.ts";
import { failureOf } from "../../targets/local-host.ts";
import { outagesWithout } from "../../targets/outage-warnings.ts";
import { standbyWarnings } from "../../targets/replicated-copies.ts";

export function addNodeCommands(program: Command, cli: Cli): void {
  const node = program.command("node").description("list and manage nodes");
  const standbyCommand = node
    .command("standby <node>")
    .description("move all resources away from a node; it stays a member and keeps its vote")
    .addOption(
      new Option("--for-reboot <answer>", "end the standby when the node leaves or reboots")
        .choices(["yes", "no"])
        .default("no"),
    )
    .option("--force", "proceed even if a running service would have no node");
  addChange(cli, standbyCommand, standby);
  const onlineCommand = node.command("online <node>").description("take a node out of standby");
  addChange(cli, onlineCommand, online);
  const maintenanceCommand = node
    .command("maintenance <node>")
    .description("put a node in maintenance: its resources are not started, stopped or monitored")
    .option("--off", "end maintenance");
  addChange(cli, maintenanceCommand, maintenance);
  addExpectPauseCommand(node, cli);
  addLeaveCommands(node, cli);
  addMemberCommands(node, cli);
  const list = node.command("list").description("list nodes and their states");
  addQueryAction(cli, list, async (_, { outputAs }: OutputOption) => {
    const { nodes } = await (await cli.client()).status();
    if (outputAs === "json") cli.printJson(nodes);
    else cli.environment.write(nodeTable(nodes));
    return EXIT.ok;
  });
}

async function standby(
  cli: Cli,
  name: string,
  { forReboot, force = false }: { readonly forReboot: "yes" | "no"; readonly force?: boolean },
): Promise<number> {
  const warnings = await standbyWarnings(await cli.client(), name);
  const outages = force || forReboot === "yes" ? await outagesWithout(cli, name) : [];
  const checked = orRefusal(() => requireNoOutages(force ? [] : outages));
  if (!checked.ok) throw failureOf(checked.error);
  let holds: readonly Finding[];
  if (forReboot === "yes") {
    const client = await cli.client();
    await client.setAttribute({ node: name, name: "standby", value: "on" });
    holds = await warnOfHolds(cli, client);
  } else {
    const intent = nodeIntent(name, "standby", "on");
    ({ holds } = await performRoutine(cli, [intent], { refusesOutages: !force }));
  }
  writeWarnings(cli, [...warnings, ...outages]);
  const orStop = outages.length > 0 ? " or stop" : "";
  const except = holds.some(({ node }) => node === name) ? ", except the held ones" : "";
  cli.print(
    `${name} is going into standby${forReboot === "yes" ? " until it reboots" : ""}: ` +
      `its resources will move to other nodes${orStop}${except}. ` +
      `To undo: quorate node online ${name}`,
  );
  return EXIT.ok;
}

async function online(cli: Cli, name: string): Promise<number> {
  await performRoutine(cli, [nodeIntent(name, "standby", "off")]);
  cli.print(`${name} may run resources again`);
  return EXIT.ok;
}

async function maintenance(
  cli: Cli,
  name: string,
  { off = false }: { readonly off?: boolean },
): Promise<number> {
  await performRoutine(cli, [nodeIntent(name, "maintenance", off ? "false" : "true")]);
  cli.print(
    off
      ? `${name} is managed again`
      : `${name} is in maintenance: its resources are left as they are`,
  );
  return EXIT.ok;
}

function addMemberCommands(node: Command, cli: Cli): void {
  const add = (
    change: "add" | "remove" | "replace",
    about: string,
    done: (name: string) => string,
  ): void => {
    const command = node.command(`${change} <node>`).description(about);
    addChangeAction(cli, command, async (on, name: string) => {
      const client = await on.client();
      const by = on.environment.user;
      await client.changeNode({ change, node: name, by });
      const hasNetwork = change === "remove" && (await removeFromNetwork(client, name, by));
      on.printText(hasNetwork ? `${name} was removed from the cluster` : done(name));
      if (change === "remove") {
        on.printText(rotationAdvice(name));
        await reportKnownSecrets(on, name);
        await reportTwoNodes(on);
      }
      return EXIT.ok;
    });
  };
  add(
    "add",
    "add a node to the cluster; its services must be running",
    (name) =>
      `${name} was added to the cluster, and will vote once it has caught up. ` +
      "Add it to `nodes` in quorate.yaml on all nodes",
  );
  add(
    "remove",
    "remove a node from the cluster permanently; it must be off",
    (name) =>
      `${name} was removed from the cluster. Remove it from \`nodes\` in quorate.yaml on all nodes`,
  );
  add(
    "replace",
    "readmit a node whose store is new or was lost",
    (name) => `${name} is fetching the cluster's data, and will vote once it has caught up`,
  );
}

/** The removal is committed, so a status that cannot be read does not fail the command. */
async function reportTwoNodes(cli: Cli): Promise<void> {
  try {
    const { twoNodes } = await (await cli.client()).status();
    if (twoNodes === undefined) return;
    cli.note({ twoNodes });
    for (const text of twoNodesLeftAdvice(twoNodes)) cli.printText(text);
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    writeWarnings(cli, [`cannot check the other nodes: ${error.message}. See \`quorate status\``]);
  }
}

function rotationAdvice(name: string): string {
  return (
    `${name} still has the cluster key. Unless its disk was wiped, replace the key while ` +
    "it is off: quorate keys rotate\n" +
    "That sends the new key under the old one. If others may get the machine, copy a new key " +
    "by hand instead: see docs/security.md#a-new-cluster-key"
  );
}

/** The node may have been off when a secret was set, but nothing proves that. */
async function reportKnownSecrets(cli: Cli, node: string): Promise<void> {
  try {
    const client = await cli.client();
    if ((await client.status()).featureLevel < SHARED_ITEMS_LEVEL) return;
    const knownSecrets = (await client.exportSecrets()).map(({ name }) => name);
    cli.note({ knownSecrets });
    if (knownSecrets.length === 0) return;
    cli.printText(
      `${node} also knew these secrets: ${knownSecrets.join(", ")}. After the key, change each ` +
        "at its device or service, and run `quorate secret set NAME`",
    );
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    writeWarnings(cli, [`cannot list the secrets: ${error.message}. See \`quorate secret list\``]);
  }
}

/** Formats one line per node: name, state and number of resource instances. */
function nodeTable(nodes: readonly NodeStatus[]): string {
  const lines = alignColumns(
    nodes.map(({ name, state, resourceCount }) => [name, state, plural(resourceCount, "resource")]),
  );
  return `${textOfLines(lines)}${lines.length === 0 ? "" : "\n"}`;
}
