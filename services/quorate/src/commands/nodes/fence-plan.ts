/** `quorate fence plan`: shows how each node would be fenced, from the configuration alone. */
import { type Cli, CommandFailure, EXIT, type OutputOption, fetchCib } from "@quorate/cli";
import {
  type FenceEffect,
  type NodeFencePlan,
  type PlannedDevice,
  fencePlanReport,
  isFencingEnabled,
} from "@quorate/fencing-gateway";
import { visibleLine, wrap } from "@quorate/terminal";

const COLUMNS = 80;
const LOOKUP_NOTE =
  "A device that looks a node up is used only if it knows the node. " +
  "`quorate fence rehearse` asks the devices.";

const EFFECTS: Readonly<Record<FenceEffect, string>> = {
  "ends-boot": "stops the machine",
  isolates: "cuts off storage or a network",
  "observes-crash": "waits for a kernel crash",
  "tests-condition": "only tests a condition",
};

/** Exits with an error if one of the nodes shown cannot be fenced. */
export async function showFencePlan(
  cli: Cli,
  node: string | undefined,
  { outputAs }: OutputOption,
): Promise<number> {
  const cib = await fetchCib(await cli.client());
  const plans = fencePlanReport(cib).filter((plan) => node === undefined || plan.node === node);
  if (node !== undefined && plans.length === 0) {
    const message = `there is no node ${node}. \`quorate status\` lists the nodes`;
    throw new CommandFailure(EXIT.notFound, message);
  }
  const isEnabled = isFencingEnabled(cib.root);
  if (outputAs === "json") cli.printJson({ isEnabled, nodes: plans });
  else {
    if (!isEnabled)
      cli.printLine("FENCING IS DISABLED (stonith-enabled=false), so no plan is used");
    if (plans.length === 0) cli.printLine("The configuration has no nodes");
    for (const line of [...plans.flatMap(planLines), ...noteLines(plans)]) cli.printLine(line);
  }
  return isEnabled && plans.every(({ gap }) => gap === null) ? EXIT.ok : EXIT.error;
}

function planLines({ node, levels, hasWatchdog, gap }: NodeFencePlan): readonly string[] {
  return [
    visibleLine(node),
    ...levels.flatMap(({ needs, devices }, at) => [
      `  level ${at + 1}${devices.length > 1 ? `, ${needs} of` : ""}:`,
      ...devices.flatMap(deviceLines),
    ]),
    ...(hasWatchdog ? [`  level ${levels.length + 1}:`, "    its watchdog resets it"] : []),
    ...(gap === null ? [] : paragraph(2, `CANNOT BE FENCED: ${gap.cause}. ${gap.remedy}`)),
  ];
}

function deviceLines(device: PlannedDevice): readonly string[] {
  const { id, agent, effect, confirmation, restarts, gateways, address } = device;
  const switches = effect === "ends-boot" || effect === "isolates";
  const facts = [
    EFFECTS[effect],
    ...(switches ? [confirmation === "status" ? "verified" : "trusted without a status"] : []),
    ...(effect === "ends-boot" && !restarts ? ["stays off"] : []),
  ];
  return [
    ...paragraph(
      4,
      `${id} (${agent}${address === null ? "" : ` at ${address}`})${plugText(device)}`,
    ),
    ...paragraph(6, `${facts.join(", ")}; run by ${gateways.join(", ") || "no other node"}`),
  ];
}

/** Returns the notes that hold for several nodes alike, each once. */
function noteLines(plans: readonly NodeFencePlan[]): readonly string[] {
  const devices = plans.flatMap(({ levels }) => levels.flatMap((level) => level.devices));
  const notes = [
    ...(devices.some(({ isLookedUp }) => isLookedUp) ? [LOOKUP_NOTE] : []),
    ...new Set(devices.flatMap(({ caveat }) => (caveat === null ? [] : `Caution: ${caveat}.`))),
  ];
  return notes.flatMap((note) => ["", ...paragraph(0, note)]);
}

function plugText({ plug, isLookedUp }: PlannedDevice): string {
  if (plug === null) return "";
  return isLookedUp ? `, looks up ${plug}` : `, plug ${plug}`;
}

function paragraph(indent: number, text: string): readonly string[] {
  const first = " ".repeat(indent);
  return wrap(visibleLine(text), { first, rest: `${first}  `, columns: COLUMNS });
}
