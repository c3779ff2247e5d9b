/** `stonith_admin`: fences nodes, and shows fence devices and the fencing history. */
import { parseTimeMs } from "@quorate/cib";
import { CommandFailure, EXIT, fetchCib } from "@quorate/cli";
import { localTimeText, plural } from "@quorate/terminal";
import { renderFenceRecords } from "@quorate/status-view";
import { fenceDevices, hasDynamicHosts, mayFence } from "@quorate/fencing-gateway";
import type { FenceRecord } from "@quorate/wire";
import { deviceListing, listFenceAgents } from "../agents/list-agents.ts";
import { printMetadata } from "../agents/print-metadata.ts";
import { validateDevice } from "../agents/validate.ts";
import { OUTPUT_FLAGS, generalFlags } from "../common-flags.ts";
import { nodeIds } from "../mon/view.ts";
import { type Work, asChange, asText, wantsXml, writeNames, writeResult } from "../output.ts";
import {
  type CrmTool,
  type GivenFlags,
  type ToolContext,
  type Usage,
  differs,
  refused,
  works,
} from "../tool.ts";

const IN_CIB =
  "fence devices are resources of class stonith: quorate fence create, quorate resource delete";
const TOPOLOGY = "fencing levels are configured in the CIB: pcs stonith level add";

const FLAGS = {
  reboot: works("-B, --reboot=HOST", "switch a node off and on again"),
  fence: works("-F, --fence=HOST", "switch a node off"),
  confirm: differs(
    "-C, --confirm=HOST",
    "confirm manually that a node is off",
    "it prompts for the node's name; scripts pass --yes-i-have-checked-that-it-is-off",
  ),
  checked: differs(
    "--yes-i-have-checked-that-it-is-off",
    "with --confirm: you have verified that the node has no power",
    "Pacemaker has no such flag",
  ),
  registered: works("-L, --list-registered", "list the fence devices"),
  list: works("-l, --list=HOST", "list the devices that can fence a node"),
  targets: differs(
    "-s, --list-targets=DEVICE",
    "list the nodes that a device can fence",
    "a device with a dynamic host list is not queried; use --query",
  ),
  query: differs(
    "-Q, --query=DEVICE",
    "query a device for the power status of its nodes",
    "it prints the result for each node; nothing is switched",
  ),
  history: differs(
    "-H, --history=NODE",
    "show the fencing history (* for all nodes)",
    "it shows all stored records",
  ),
  last: works("-h, --last=NODE", "show when a node was last fenced"),
  quiet: works("-q, --quiet", "print less"),
  timeout: refused(
    "-t, --timeout=SECONDS",
    "wait at most this long",
    "set pcmk_reboot_timeout or pcmk_off_timeout of the device",
  ),
  unfence: refused(
    "-U, --unfence=HOST",
    "unfence a node",
    "a node is unfenced automatically when it joins",
  ),
  installed: works("-I, --list-installed", "list the installed and built-in fence agents"),
  metadata: works("-M, --metadata", "print the meta-data of --agent"),
  validate: differs(
    "-K, --validate",
    "let --agent check the parameters of --option",
    "for a built-in device, only the names of the parameters are checked",
  ),
  agent: works("-a, --agent=AGENT", "with --metadata and --validate: the fence agent"),
  register: refused("-R, --register=DEVICE", "add a device", IN_CIB),
  deregister: refused("-D, --deregister=DEVICE", "remove a device", IN_CIB),
  registerLevel: refused("-r, --register-level=TARGET", "add a level", TOPOLOGY),
  deregisterLevel: refused("-d, --deregister-level=TARGET", "remove a level", TOPOLOGY),
  index: refused("-i, --index=LEVEL", "number of the level", TOPOLOGY),
  device: refused("-v, --device=DEVICE", "device of the level", TOPOLOGY),
  option: works("-o, --option=PARAM", "with --validate: a parameter, as NAME=VALUE"),
  envOption: refused("-e, --env-option=PARAM", "parameter of a device", IN_CIB),
  cleanup: refused(
    "-c, --cleanup",
    "with --history: clear the history",
    "old history entries are removed automatically",
  ),
  broadcast: differs(
    "-b, --broadcast",
    "with --history: collect it from all nodes",
    "all nodes have the same history anyway",
  ),
  tag: works("-T, --tag=TAG", "identify the caller in the log and the history"),
  delay: refused("-y, --delay=SECONDS", "delay the fencing", "set pcmk_delay_base of the device"),
  nodeId: refused(
    "-n, --as-node-id",
    "with --last: the node by its id",
    "use the node name, which crm_node -N ID prints",
  ),
  tolerance: differs(
    "--tolerance=SECONDS",
    "do nothing if the node was fenced just now",
    "a fenced node is skipped until it rejoins, and a reboot also satisfies --fence",
  ),
  cgi: refused(
    "--html-cgi",
    "add HTTP headers",
    "crm_mon --output-as=html --html-cgi -m has the history",
  ),
  stylesheet: refused("--html-stylesheet=URI", "style sheet", "see --html-cgi"),
  title: refused("--html-title=TITLE", "title of the page", "see --html-cgi"),
  ...OUTPUT_FLAGS,
  ...generalFlags("-?, --help"),
} as const;

type Given = GivenFlags<keyof typeof FLAGS>;

const COMMANDS: Readonly<Record<string, Work<Given>>> = {
  reboot: asChange(fence),
  fence: asChange(fence),
  confirm: asChange(confirm),
  registered: listDevices,
  list: listDevices,
  targets: asText(listTargets),
  query: asText(queryDevice),
  history: asText(printHistory),
  last: asText(printLast),
  installed: listFenceAgents,
  metadata: (given, context) => printMetadata(`stonith:${agentOf(given)}`, given, context),
  validate: (given, context) => validateDevice(agentOf(given), given, context),
};

function agentOf(given: Given): string {
  const agent = given.value("agent");
  if (agent !== null) return agent;
  throw new CommandFailure(EXIT.usage, "no agent given. Name it with --agent");
}

const USAGE: Usage<keyof typeof FLAGS> = {
  commands: Object.keys(COMMANDS) as (keyof typeof FLAGS)[],
  only: {
    checked: ["confirm"],
    tolerance: ["fence", "reboot"],
    broadcast: ["history"],
    agent: ["metadata", "validate"],
    option: ["validate"],
  },
  repeatable: ["option"],
};

export const STONITH_ADMIN: CrmTool = {
  name: "stonith_admin",
  about: "Fences nodes, and shows fence devices and the fencing history.",
  flags: FLAGS,
  usage: USAGE,
  run(given: Given, context, command) {
    if (command === "") {
      throw new CommandFailure(EXIT.usage, "no command given. See stonith_admin --help");
    }
    return COMMANDS[command]!(given, context);
  },
};

async function fence(given: Given, context: ToolContext): Promise<number> {
  const action = given.has("fence") ? "off" : "reboot";
  const node = given.value("fence") ?? given.value("reboot") ?? "";
  const { cli } = context;
  context.actsAs("fence");
  const isTolerant = toleranceOf(given) > 0;
  const order = { node, action, by: callerOf(given, context) } as const;
  const request = isTolerant ? { ...order, unlessFenced: true } : order;
  const { outcome, detail, action: done } = await (await cli.client()).fenceNode(request);
  const addition = detail === "" ? "" : `: ${detail}`;

  switch (outcome) {
    case "succeeded":
      if (action === "off" && done !== "off" && !isTolerant) {
        const why = "a fencing that was already in progress was used instead";
        throw new CommandFailure(
          EXIT.error,
          `${node} was fenced, but may have been switched on again: ${why}`,
        );
      }
      return EXIT.ok;
    case "refused":
      throw new CommandFailure(
        EXIT.unsafe,
        `fencing of ${node} was refused${addition}. Nothing was switched`,
      );
    case "failed":
      throw new CommandFailure(
        EXIT.error,
        `fencing of ${node} FAILED${addition}. Its resources cannot start elsewhere`,
      );
    case "unknown":
      throw new CommandFailure(
        EXIT.indeterminate,
        `whether ${node} was fenced is NOT KNOWN${addition}. It counts as not fenced`,
      );
  }
}

function callerOf(given: Given, { cli }: ToolContext): string {
  const tag = given.value("tag") ?? "";
  return tag === "" ? cli.environment.user : `${cli.environment.user} (${tag})`;
}

/** Returns the --tolerance value in milliseconds, or 0 if it is absent. */
function toleranceOf(given: Given): number {
  const text = given.value("tolerance");
  if (text === null) return 0;
  const parsed = parseTimeMs(text);
  if (parsed !== null && parsed >= 0) return parsed;
  throw new CommandFailure(EXIT.usage, `--tolerance=${text}: expected a time such as 5s`);
}

/**
 * Records the administrator's confirmation that a node is powered off. No fence device verifies
 * this, so the administrator must acknowledge the risk explicitly.
 */
async function confirm(given: Given, context: ToolContext): Promise<number> {
  const node = given.value("confirm") ?? "";
  const { cli, cibFile } = context;
  context.actsAs("fence confirm");
  const question =
    `If ${node} is still running, its resources will run twice and DATA WILL BE DESTROYED.\n` +
    `Type the node's name if you have verified that it has no power: `;
  const isAsked = !given.has("checked") && cibFile === null;
  const answer = isAsked ? ((await cli.environment.askLine?.(question)) ?? null) : node;
  if (answer?.trim() !== node) {
    const message =
      `nothing was confirmed. Check that ${node} really has no power, ` +
      `then add --yes-i-have-checked-that-it-is-off`;
    throw new CommandFailure(EXIT.unsafe, message);
  }
  await (await cli.client()).confirmFence({ node, by: callerOf(given, context) });
  cli.printLine(`Confirmed manually: ${node} counts as off`);
  return EXIT.ok;
}

/** Lists the devices that can fence the node of `--list`, or else all devices. */
async function listDevices(given: Given, context: ToolContext): Promise<number> {
  const node = given.value("list");
  const cib = await fetchCib(await context.cli.client());
  if (node !== null && !nodeIds(cib).has(node)) {
    throw new CommandFailure(EXIT.notFound, `the CIB has no node ${node}. crm_node -l lists them`);
  }
  const devices = fenceDevices(cib.root).filter(
    (device) => node === null || mayFence(device, node),
  );
  const names = devices.map(({ id }) => id);
  if (wantsXml(given)) return writeNames(given, context, deviceListing(names));
  const count = given.has("quiet") ? "" : `${plural(names.length, "fence device")} found\n`;
  return writeResult(given, context, names.map((name) => `${name}\n`).join("") + count);
}

async function listTargets(given: Given, { cli }: ToolContext): Promise<number> {
  const id = given.value("targets") ?? "";
  const cib = await fetchCib(await cli.client());
  const device = fenceDevices(cib.root).find((one) => one.id === id);
  if (device === undefined) throw noDevice(id);
  if (hasDynamicHosts(device)) {
    throw new CommandFailure(
      EXIT.indeterminate,
      `${id} has a dynamic host list. Query it with --query=${id}`,
    );
  }
  for (const node of nodeIds(cib).keys()) if (mayFence(device, node)) cli.printLine(node);
  return EXIT.ok;
}

function noDevice(id: string): CommandFailure {
  return new CommandFailure(EXIT.notFound, `no fence device ${id}. stonith_admin -L lists them`);
}

async function queryDevice(given: Given, { cli }: ToolContext): Promise<number> {
  const id = given.value("query") ?? "";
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

async function printHistory(given: Given, context: ToolContext): Promise<number> {
  const node = given.value("history") ?? "";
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

async function printLast(given: Given, context: ToolContext): Promise<number> {
  const node = given.value("last") ?? "";
  const [last] = (await recordsOf(node, context)).filter(isDone);
  const text = last === undefined ? "has never been fenced" : `last fenced at: ${timeOf(last)}`;
  context.cli.printLine(`Node ${node} ${text}`);
  return EXIT.ok;
}

function timeOf({ endedAtMs, startedAtMs }: FenceRecord): string {
  return localTimeText(endedAtMs ?? startedAtMs);
}
