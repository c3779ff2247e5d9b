/**
 * `quorate fence ...`: switch a node off, see what was fenced, vouch for a node that was switched
 * off by hand.
 */
import type { FencingProof } from "@quorate/client";
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputAs,
  addToldChange,
  withOutputAs,
} from "@quorate/cli";
import { addChange } from "@quorate/dry-run";
import { localTimeText, visibleLine } from "@quorate/terminal";
import { renderFenceRecords } from "@quorate/status-view";
import type { FenceAction } from "@quorate/wire";
import type { Command } from "commander";
import { addFenceCreateCommand } from "../resources/resource-create.ts";

const CONFIRM_OPTION = "--yes-i-have-checked-that-it-is-off";

export function addFenceCommands(program: Command, cli: Cli): void {
  const fence = program
    .command("fence")
    .description("fence a node, or see and confirm fencing")
    .usage(
      "NODE [--off | --reboot]\n       quorate fence history [NODE]\n       quorate fence rehearse [--device ID]\n       quorate fence confirm NODE\n       quorate fence create ID AGENT [NAME=VALUE ...]",
    );
  fence
    .argument("[node]", "node to fence; its resources are stopped by force and recovered elsewhere")
    .option("--off", "leave it switched off")
    .option("--reboot", "switch it off and on again (default)");
  addChange(cli, fence, fenceNode);
  fence.hook("preSubcommand", passOptions);
  addFenceCreateCommand(fence, cli);
  withOutputAs(
    fence.command("history [node]").description("fencing of the past and under way, newest first"),
  ).action(
    cli.action((node: string | undefined, { outputAs }: { outputAs: OutputAs }) =>
      fenceHistory(cli, node, outputAs),
    ),
  );
  withOutputAs(
    fence
      .command("rehearse")
      .description(
        "prove the way to the fence devices: read the power of every node, switch nothing",
      )
      .option("--device <id>", "one device only"),
  ).action(
    cli.action(({ device, outputAs }: { device?: string; outputAs: OutputAs }) =>
      rehearse(cli, device ?? null, outputAs),
    ),
  );
  const confirm = fence
    .command("confirm <node>")
    .description("vouch that a node is off, when no device could confirm it")
    .option(CONFIRM_OPTION, "you have seen with your own eyes that the node has no power");
  addToldChange(cli, confirm, (on, node: string, options: ConfirmOptions) =>
    confirmFence(on, node, options.yesIHaveCheckedThatItIsOff ?? false),
  );
}

interface ConfirmOptions {
  readonly yesIHaveCheckedThatItIsOff?: boolean;
}

/**
 * `fence` takes its own options out of `fence confirm NODE --dry-run` too, before that command sees
 * them: it would confirm in earnest, or confirm what `--off` was meant to switch.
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
    throw new CommandFailure(EXIT.usage, "which node? quorate fence NODE [--off | --reboot]");
  if (off && reboot) throw new CommandFailure(EXIT.usage, "--off and --reboot exclude each other");
  const action = off ? "off" : "reboot";
  const request = { node, action, by: cli.environment.user } as const;
  const { outcome, detail, action: done } = await (await cli.client()).fenceNode(request);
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
        `fencing of ${node} FAILED${addition}. Nothing of it is started elsewhere. ` +
          `Check the fence device; \`quorate fence history ${node}\` shows what was tried.`,
        "QUORATE_FENCING_FAILED",
      );
    case "unknown":
      throw new CommandFailure(
        EXIT.indeterminate,
        `whether ${node} was fenced is NOT KNOWN${addition}. It counts as not fenced until a device confirms it; \`quorate fence history ${node}\` shows what was tried.`,
      );
  }
}

/** Fenced, and still not what was asked for. */
function notLeftOff(node: string, done: FenceAction | undefined): string {
  const cause =
    done === undefined
      ? "the policy-engine that answered is of a version that does not know --off"
      : "a fencing that was under way already was carried out";
  return (
    `${node} was fenced, but perhaps switched on again (${done ?? "reboot"}): ${cause}. ` +
    `To have it off, repeat the command when it has joined again.`
  );
}

async function fenceHistory(
  cli: Cli,
  node: string | undefined,
  outputAs: OutputAs,
): Promise<number> {
  const records = await (await cli.client()).fenceHistory(node === undefined ? {} : { node });
  if (outputAs === "json") cli.printJson(records);
  else if (records.length === 0)
    cli.print(`No fencing${node === undefined ? "" : ` of ${node}`} is remembered`);
  else
    for (const line of renderFenceRecords(records, localTimeText))
      cli.printLine(line.replace(/^ {2}/, ""));
  return EXIT.ok;
}

async function rehearse(cli: Cli, device: string | null, outputAs: OutputAs): Promise<number> {
  const proofs = await (await cli.client()).rehearseFencing({ device });
  if (outputAs === "json") cli.printJson(proofs);
  else for (const line of proofs.map(proofLine)) cli.printLine(line);
  const open = proofs.filter(({ isProven }) => !isProven);
  if (open.length === 0) return EXIT.ok;
  const nodes = [...new Set(open.map(({ node }) => node))].join(", ");
  const why = "what ran there may not be started elsewhere when it is lost";
  throw new CommandFailure(EXIT.error, `the fencing of ${nodes} is not proven: ${why}`);
}

function proofLine({ node, device, gateway, isProven, detail }: FencingProof): string {
  const way = device === null ? "" : ` ${device}${gateway === null ? "" : ` by ${gateway}`}:`;
  return `${node.padEnd(12)} ${isProven ? "proven    " : "NOT proven"}${way} ${visibleLine(detail)}`;
}

async function confirmFence(cli: Cli, node: string, checked: boolean): Promise<number> {
  if (!checked) throw new CommandFailure(EXIT.unsafe, dangerText(node));
  await (await cli.client()).confirmFence({ node, by: cli.environment.user });
  cli.print(
    `Confirmed on your word: ${node} counts as off, and its resources are started elsewhere`,
  );
  return EXIT.ok;
}

function dangerText(node: string): string {
  return `nothing was confirmed. This takes the place of the proof that ${node} is off.

  With it the cluster starts the resources of ${node} on other nodes at once.
  If ${node} still runs, and only its network is down, both nodes then write to
  the same disks and use the same addresses. DATA WILL BE DESTROYED.

  Go there, or use a console that shows its power. Switch ${node} off (pull the
  plug if you must), and see to it that nobody switches it on meanwhile. Then:

    quorate fence confirm ${node} ${CONFIRM_OPTION}`;
}
