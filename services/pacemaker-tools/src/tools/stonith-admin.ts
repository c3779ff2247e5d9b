/** `stonith_admin`: fences nodes, and tells of fence devices and past fencing. */
import { makeElement, parseTimeMs } from "@quorate/cib";
import { CommandFailure, EXIT, fetchCib } from "@quorate/cli";
import { localTimeText } from "@quorate/terminal";
import { renderFenceRecords } from "@quorate/status-view";
import { fenceDevices, isAsked, plugFor } from "@quorate/fencing-gateway";
import type { FenceRecord } from "@quorate/wire";
import { OUTPUT_FLAGS, generalFlags } from "../common-flags.ts";
import { plural } from "../mon/text.ts";
import { nodeIds } from "../mon/view.ts";
import { wantsXml, writeResult } from "../output.ts";
import { pacemakerTexts } from "../pacemaker-result.ts";
import {
  type CrmTool,
  type GivenFlags,
  type ToolContext,
  differs,
  refused,
  works,
} from "../tool.ts";

const IN_CIB = "fence devices are resources of class stonith: cibadmin -C -o resources";
const TOPOLOGY = "levels stand in the CIB: cibadmin -M -c -o fencing-topology";
const AGENT = "call the agent itself: AGENT -o metadata, or with its parameters -o monitor";

const FLAGS = {
  reboot: works("-B, --reboot=HOST", "switch a node off and on again"),
  fence: works("-F, --fence=HOST", "switch a node off"),
  confirm: differs(
    "-C, --confirm=HOST",
    "vouch that a node is off",
    "it asks for the name of the node; a script says --yes-i-have-checked-that-it-is-off",
  ),
  checked: differs(
    "--yes-i-have-checked-that-it-is-off",
    "you have seen with your own eyes that the node has no power",
    "there is no such flag",
  ),
  registered: works("-L, --list-registered", "the fence devices"),
  list: works("-l, --list=HOST", "the fence devices that can switch a node"),
  targets: differs(
    "-s, --list-targets=DEVICE",
    "the nodes that a device can switch",
    "a device that must be asked for them is named, not asked",
  ),
  query: differs(
    "-Q, --query=DEVICE",
    "ask a device for the power of its nodes",
    "it says what it found; nothing is switched",
  ),
  history: differs(
    "-H, --history=NODE",
    "fencing of the past (* for all nodes)",
    "all that is remembered",
  ),
  last: works("-h, --last=NODE", "when a node was last fenced"),
  quiet: works("-q, --quiet", "print less"),
  timeout: differs(
    "-t, --timeout=SECONDS",
    "wait so long",
    "it is refused: time-outs stand with the devices in the CIB",
  ),
  unfence: refused(
    "-U, --unfence=HOST",
    "let a node in again",
    "a node that joins is let in by itself",
  ),
  installed: refused(
    "-I, --list-installed",
    "fence agents",
    "see docs/fence-devices.md; ls /usr/sbin/fence_*",
  ),
  metadata: refused("-M, --metadata", "meta-data of an agent", AGENT),
  validate: refused("-K, --validate", "let an agent check parameters", AGENT),
  agent: refused("-a, --agent=AGENT", "for --register, --metadata and --validate", AGENT),
  register: refused("-R, --register=DEVICE", "add a device", IN_CIB),
  deregister: refused("-D, --deregister=DEVICE", "remove a device", IN_CIB),
  registerLevel: refused("-r, --register-level=TARGET", "add a level", TOPOLOGY),
  deregisterLevel: refused("-d, --deregister-level=TARGET", "remove a level", TOPOLOGY),
  index: refused("-i, --index=LEVEL", "number of the level", TOPOLOGY),
  device: refused("-v, --device=DEVICE", "device of the level", TOPOLOGY),
  option: refused("-o, --option=PARAM", "parameter of a device", IN_CIB),
  envOption: refused("-e, --env-option=PARAM", "parameter of a device", IN_CIB),
  cleanup: refused(
    "-c, --cleanup",
    "with --history: forget it",
    "the history is kept; old entries go by themselves",
  ),
  broadcast: differs(
    "-b, --broadcast",
    "with --history: of all nodes",
    "all nodes have the same history anyway",
  ),
  tag: works("-T, --tag=TAG", "who asks, for the log and the history"),
  delay: refused("-y, --delay=SECONDS", "wait before it", "set pcmk_delay_base of the device"),
  nodeId: refused("-n, --as-node-id", "with --last: the node by its id", "name it: crm_node -N ID"),
  tolerance: differs(
    "--tolerance=SECONDS",
    "do nothing if the node was fenced just now",
    "nothing is done as long as it has not joined again, and a reboot counts for --fence too",
  ),
  cgi: refused(
    "--html-cgi",
    "with HTTP headers",
    "crm_mon --output-as=html --html-cgi -m has the history",
  ),
  stylesheet: refused("--html-stylesheet=URI", "style sheet", "see --html-cgi"),
  title: refused("--html-title=TITLE", "title of the page", "see --html-cgi"),
  ...OUTPUT_FLAGS,
  ...generalFlags("-?, --help"),
} as const;

type Given = GivenFlags<keyof typeof FLAGS>;
type Work = (value: string, given: Given, context: ToolContext) => Promise<number>;

const COMMANDS: Readonly<Record<string, Work>> = {
  reboot: (node, given, context) => fence(node, "reboot", given, context),
  fence: (node, given, context) => fence(node, "off", given, context),
  confirm,
  registered: (_, given, context) => listDevices(null, given, context),
  list: listDevices,
  targets: listTargets,
  query: queryDevice,
  history: printHistory,
  last: printLast,
};

export const STONITH_ADMIN: CrmTool = {
  name: "stonith_admin",
  about: "Fences nodes, and tells of fence devices and of fencing in the past.",
  flags: FLAGS,
  run(given: Given, context) {
    if (given.has("timeout")) {
      const message =
        "--timeout is not supported: set pcmk_reboot_timeout or pcmk_off_timeout of the device";
      throw new CommandFailure(EXIT.usage, message);
    }
    const commands = given.all.filter(({ name }) => Object.hasOwn(COMMANDS, name));
    const [command] = commands;
    if (command === undefined || commands.length > 1) {
      const what = command === undefined ? "no command given." : "only one thing at a time.";
      throw new CommandFailure(EXIT.usage, `${what} See stonith_admin --help`);
    }
    return COMMANDS[command.name]!(command.value ?? "", given, context);
  },
};

async function fence(
  node: string,
  action: "off" | "reboot",
  given: Given,
  context: ToolContext,
): Promise<number> {
  const { cli } = context;
  context.actsAs("fence");
  const isTolerant = toleranceOf(given) > 0;
  const tag = given.value("tag") ?? "";
  const { user } = cli.environment;
  const order = { node, action, by: tag === "" ? user : `${user} (${tag})` };
  const request = isTolerant ? { ...order, unlessFenced: true } : order;
  const { outcome, detail, action: done } = await (await cli.client()).fenceNode(request);
  const addition = detail === "" ? "" : `: ${detail}`;
  const fail = (exit: number, message: string): CommandFailure => new CommandFailure(exit, message);
  switch (outcome) {
    case "succeeded":
      if (action === "off" && done !== "off" && !isTolerant) {
        const why = "a fencing that was under way already was carried out";
        throw fail(EXIT.error, `${node} was fenced, but perhaps switched on again: ${why}`);
      }
      return EXIT.ok;
    case "refused":
      throw fail(EXIT.unsafe, `fencing of ${node} was refused${addition}. Nothing was switched`);
    case "failed":
      throw fail(
        EXIT.error,
        `fencing of ${node} FAILED${addition}. Nothing of it is started elsewhere`,
      );
    case "unknown":
      throw fail(
        EXIT.indeterminate,
        `whether ${node} was fenced is NOT KNOWN${addition}. It counts as not fenced`,
      );
  }
}

/** In milliseconds. */
function toleranceOf(given: Given): number {
  const text = given.value("tolerance");
  if (text === null) return 0;
  const parsed = parseTimeMs(text);
  if (parsed !== null && parsed >= 0) return parsed;
  throw new CommandFailure(EXIT.usage, `--tolerance=${text}: expected a time such as 5s`);
}

/** It takes the place of the proof that the node is off: nobody may do it by mistake. */
async function confirm(node: string, given: Given, context: ToolContext): Promise<number> {
  const { cli, cibFile } = context;
  context.actsAs("fence confirm");
  const question =
    `If ${node} still runs, its resources then run twice and DATA WILL BE DESTROYED.\n` +
    `Type the name of the node if you have seen that it has no power: `;
  const isAsked = !given.has("checked") && cibFile === null;
  const answer = isAsked ? ((await cli.environment.askLine?.(question)) ?? null) : node;
  if (answer?.trim() !== node) {
    const message =
      `nothing was confirmed. Look whether ${node} really has no power, ` +
      `then add --yes-i-have-checked-that-it-is-off`;
    throw new CommandFailure(EXIT.unsafe, message);
  }
  await (await cli.client()).confirmFence({ node, by: cli.environment.user });
  cli.printLine(`Confirmed on your word: ${node} counts as off`);
  return EXIT.ok;
}

/** `node` null: all devices. */
async function listDevices(
  node: string | null,
  given: Given,
  context: ToolContext,
): Promise<number> {
  const cib = await fetchCib(await context.cli.client());
  if (node !== null && !nodeIds(cib).has(node)) {
    throw new CommandFailure(EXIT.notFound, `the CIB has no node ${node}. crm_node -l lists them`);
  }
  const devices = fenceDevices(cib.root).filter(
    (device) => node === null || isAsked(device) || plugFor(node, device) !== null,
  );
  const names = devices.map(({ id }) => id);
  if (wantsXml(given)) {
    const list = makeElement("list", { name: "fence devices", count: String(names.length) });
    const items = names.map((text) => ({ name: "item", attributes: { name: "device" }, text }));
    await writeResult(given, context, pacemakerTexts(context.request, list, items));
    return EXIT.ok;
  }
  const count = given.has("quiet") ? "" : `${plural(names.length, "fence device")} found\n`;
  await writeResult(given, context, names.map((name) => `${name}\n`).join("") + count);
  return EXIT.ok;
}

async function listTargets(id: string, _: Given, { cli }: ToolContext): Promise<number> {
  const cib = await fetchCib(await cli.client());
  const device = fenceDevices(cib.root).find((one) => one.id === id);
  if (device === undefined) throw noDevice(id);
  if (isAsked(device)) {
    throw new CommandFailure(
      EXIT.indeterminate,
      `${id} itself knows its nodes. Ask it with --query=${id}`,
    );
  }
  for (const node of nodeIds(cib).keys()) if (plugFor(node, device) !== null) cli.printLine(node);
  return EXIT.ok;
}

function noDevice(id: string): CommandFailure {
  return new CommandFailure(EXIT.notFound, `no fence device ${id}. stonith_admin -L lists them`);
}

async function queryDevice(id: string, _: Given, { cli }: ToolContext): Promise<number> {
  const proofs = await (await cli.client()).rehearseFencing({ device: id });
  if (proofs.length === 0) throw noDevice(id);
  for (const { node, isProven, detail } of proofs) {
    cli.printLine(`${id} ${isProven ? "can" : "CANNOT"} fence ${node}: ${detail}`);
  }
  return proofs.every(({ isProven }) => isProven) ? EXIT.ok : EXIT.error;
}

async function recordsOf(node: string, { cli }: ToolContext): Promise<readonly FenceRecord[]> {
  return (await cli.client()).fenceHistory(node === "*" || node === "" ? {} : { node });
}

async function printHistory(node: string, given: Given, context: ToolContext): Promise<number> {
  const records = await recordsOf(node, context);
  if (given.has("quiet")) {
    const [last] = records.filter(isDone);
    if (last !== undefined) context.cli.print(String(Math.floor((last.endedAtMs ?? 0) / 1_000)));
    return EXIT.ok;
  }
  const lines = renderFenceRecords(records, localTimeText);
  for (const line of lines) context.cli.printLine(line.replace(/^ {2}/, ""));
  context.cli.print(`${plural(records.length, "event")} found`);
  return EXIT.ok;
}

function isDone({ outcome }: FenceRecord): boolean {
  return outcome === "succeeded" || outcome === "confirmed";
}

async function printLast(node: string, _: Given, context: ToolContext): Promise<number> {
  const [last] = (await recordsOf(node, context)).filter(isDone);
  const text = last === undefined ? "has never been fenced" : `last fenced at: ${timeOf(last)}`;
  context.cli.printLine(`Node ${node} ${text}`);
  return EXIT.ok;
}

function timeOf({ endedAtMs, startedAtMs }: FenceRecord): string {
  return localTimeText(endedAtMs ?? startedAtMs);
}
