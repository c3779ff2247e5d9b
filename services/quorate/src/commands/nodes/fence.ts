/** `quorate fence`: lists and tests devices, fences a node, and shows or confirms fencing. */
import type { FencingProof } from "@quorate/client";
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputOption,
  addChangeAction,
  addQueryAction,
} from "@quorate/cli";
import { DEVICE_NOT_TESTED, isQuorateError } from "@quorate/core";
import { localTimeText, visibleLine } from "@quorate/terminal";
import { renderFenceRecords } from "@quorate/status-view";
import type { FenceAction } from "@quorate/wire";
import type { Command } from "commander";
import { addChange } from "../../targets/dry-run/dry-run-option.ts";
import { suggestionFor } from "../help/guesses.ts";
import { addFenceCreateCommand } from "../resources/resource-create.ts";
import { acceptHostKey } from "./fence-accept-key.ts";
import { listFenceDevices } from "./fence-list.ts";
import { showFencePlan } from "./fence-plan.ts";
import { preferNodeName } from "./fence-shorthand.ts";

const CONFIRM_OPTION = "--yes-i-have-checked-that-it-is-off";

const NODE_HELP =
  "\n`quorate fence NODE` does the same. If a node is called list, node or plan, that\n" +
  "short form fences it too, and asks first on a terminal.";

export function addFenceCommands(program: Command, cli: Cli): void {
  const fence = program
    .command("fence")
    .description("list, create and test fence devices; fence a node")
    .usage("COMMAND ...");
  // `quorate fence NODE` is the released spelling of `fence node NODE`, and is not in the help
  addFenceNodeAction(cli, fence.argument("[name]"));
  for (const option of fence.options) option.hideHelp();
  program.hook("preSubcommand", async (_, command) => {
    if (command === fence) await preferNodeName(cli, fence, program.args.slice(1));
  });
  fence.hook("preSubcommand", passOptions);
  addFenceNodeAction(
    cli,
    fence
      .command("node <node>")
      .description("reboot a node or power it off; its resources are recovered on other nodes")
      .addHelpText("after", NODE_HELP),
  );
  const list = fence
    .command("list")
    .description("list the fence devices and the nodes that they are for");
  addQueryAction(cli, list, listFenceDevices);
  addFenceCreateCommand(fence, cli);
  const history = fence
    .command("history [node]")
    .description("show past and pending fencing, newest first");
  addQueryAction(cli, history, fenceHistory);
  const plan = fence
    .command("plan [node]")
    .description("show the levels, devices and plugs that would fence each node");
  addQueryAction(cli, plan, showFencePlan);
  const rehearsal = fence
    .command("rehearse")
    .description("test the fence devices by reading every node's power status; switches nothing")
    .option("--device <id>", "test only this device");
  addQueryAction(cli, rehearsal, rehearse);
  const acceptKey = fence
    .command("accept-key <device> <fingerprint>")
    .description("trust the new SSH host key of a fence device, on all nodes");
  addChangeAction(cli, acceptKey, acceptHostKey);
  const confirm = fence
    .command("confirm <node>")
    .description("confirm manually that a node is off, when no device can")
    .option(CONFIRM_OPTION, "you have checked in person that the node has no power");
  addChangeAction(cli, confirm, (on, node: string, options: ConfirmOptions) =>
    confirmFence(on, node, options.yesIHaveCheckedThatItIsOff ?? false),
  );
}

function addFenceNodeAction(cli: Cli, command: Command): void {
  command
    .option("--off", "power it off and leave it off")
    .option("--reboot", "power it off and on again (default)");
  addChange(cli, command, fenceNode);
}

interface ConfirmOptions {
  readonly yesIHaveCheckedThatItIsOff?: boolean;
}

/**
 * Passes the options of `quorate fence` on to its subcommand, and rejects options that the
 * subcommand does not have. The parser assigns options such as `--dry-run` to `fence` itself.
 * Without this step, `fence confirm NODE --dry-run` would ignore the option and really confirm the
 * fencing.
 */
function passOptions(fence: Command, command: Command): void {
  const given = fence.opts<Readonly<Record<string, unknown>>>();
  const known = new Set(command.options.map((option) => option.attributeName()));
  for (const option of fence.options) {
    const name = option.attributeName();
    if (given[name] === undefined) continue;
    if (!known.has(name)) {
      const message = `nothing was done: \`fence ${command.name()}\` has no option ${option.long}`;
      throw new CommandFailure(EXIT.usage, message);
    }
    command.setOptionValue(name, given[name]);
  }
}

async function fenceNode(
  cli: Cli,
  node: string | undefined,
  { off = false, reboot = false }: { off?: boolean; reboot?: boolean },
): Promise<number> {
  if (node === undefined)
    throw new CommandFailure(
      EXIT.usage,
      "no command given. `quorate fence list` shows the devices, and `quorate fence node NODE` " +
        "fences a node. See `quorate fence --help`",
    );
  if (off && reboot)
    throw new CommandFailure(EXIT.usage, "--off and --reboot are mutually exclusive");
  const action = off ? "off" : "reboot";
  const request = { node, action, by: cli.environment.user } as const;
  const client = await cli.client();
  const {
    outcome,
    detail,
    action: done,
  } = await client.fenceNode(request).catch((error: unknown) => {
    throw withCommandGuess(error, node);
  });
  const addition = detail === "" ? "" : `: ${visibleLine(detail)}`;
  switch (outcome) {
    case "succeeded":
      if (off && done !== "off") throw new CommandFailure(EXIT.error, notLeftOff(node, done));
      cli.print(`${node} was fenced${addition}`);
      return EXIT.ok;
    case "refused":
      throw new CommandFailure(
        EXIT.unsafe,
        `fencing of ${node} was refused${addition}. Nothing was switched.`,
      );
    case "failed":
      throw new CommandFailure(
        EXIT.error,
        `fencing of ${node} FAILED${addition}. Its resources will not be started elsewhere. ` +
          `Check the fence device; \`quorate fence history ${node}\` shows what was tried.`,
        "QUORATE_FENCING_FAILED",
      );
    case "unknown":
      throw new CommandFailure(
        EXIT.indeterminate,
        `the result of fencing ${node} is UNKNOWN${addition}. It counts as not fenced until a ` +
          `device confirms it; \`quorate fence history ${node}\` shows what was tried.`,
      );
  }
}

/** A name that no node has may be a guess at a command, as in `quorate fence delete`. */
function withCommandGuess(error: unknown, name: string): unknown {
  const suggestion = suggestionFor(`fence ${name}`);
  if (suggestion === null || !isQuorateError(error) || error.code !== "QUORATE_NOT_FOUND")
    return error;
  return new CommandFailure(EXIT.notFound, `no command or node is called ${name}\n${suggestion}`);
}

/**
 * Returns the error message for `quorate fence --off` if the node was fenced but may have been
 * powered on again.
 */
function notLeftOff(node: string, done: FenceAction | undefined): string {
  const cause = "another fencing was already in progress";
  return (
    `${node} was fenced, but may have been powered on again (${done ?? "reboot"}): ${cause}. ` +
    `To keep it off, repeat the command once it has rejoined.`
  );
}

async function fenceHistory(
  cli: Cli,
  node: string | undefined,
  { outputAs }: OutputOption,
): Promise<number> {
  const records = await (await cli.client()).fenceHistory(node === undefined ? {} : { node });
  if (outputAs === "json") cli.printJson(records);
  else if (records.length === 0)
    cli.print(`No fencing${node === undefined ? "" : ` of ${node}`} is recorded`);
  else
    for (const line of renderFenceRecords(records, localTimeText))
      cli.printLine(line.replace(/^ {2}/, ""));
  return EXIT.ok;
}

async function rehearse(cli: Cli, options: OutputOption & { device?: string }): Promise<number> {
  const { device = null, outputAs } = options;
  const proofs = await (await cli.client()).rehearseFencing({ device });
  if (outputAs === "json") cli.printJson(proofs);
  else for (const line of proofs.map(deviceCheckLine)) cli.printLine(line);
  const open = proofs.filter(({ isProven }) => !isProven);
  if (open.length === 0) return EXIT.ok;
  const failed = open.filter(({ detail }) => detail !== DEVICE_NOT_TESTED);
  if (failed.length === 0)
    throw new CommandFailure(EXIT.error, "the fence test was interrupted. Run it again");
  const nodes = [...new Set(failed.map(({ node }) => node))].join(", ");
  const why = "if such a node is lost, its resources may not be able to fail over";
  throw new CommandFailure(EXIT.error, `the fence test failed for ${nodes}: ${why}`);
}

function deviceCheckLine({ node, device, gateway, isProven, detail }: FencingProof): string {
  const way = device === null ? "" : ` ${device}${gateway === null ? "" : ` by ${gateway}`}:`;
  const unproven = detail === DEVICE_NOT_TESTED ? "UNKNOWN   " : "FAILED    ";
  return `${node.padEnd(12)} ${isProven ? "reachable " : unproven}${way} ${visibleLine(detail)}`;
}

async function confirmFence(cli: Cli, node: string, checked: boolean): Promise<number> {
  if (!checked) throw new CommandFailure(EXIT.unsafe, dangerText(node));
  await (await cli.client()).confirmFence({ node, by: cli.environment.user });
  cli.print(`Confirmed manually: ${node} counts as off, and its resources will start elsewhere`);
  return EXIT.ok;
}

function dangerText(node: string): string {
  return `nothing was confirmed. First make sure that ${node} is really off.

  After this command, the cluster starts the resources of ${node} on other nodes
  at once. If ${node} is still running and only its network is down, two nodes
  will write to the same disks and use the same addresses.
  DATA WILL BE DESTROYED.

  Check its power in person or on a management console. Power ${node} off (pull
  the plug if necessary), and make sure that nobody powers it on. Then run:

    quorate fence confirm ${node} ${CONFIRM_OPTION}`;
}
