/** Lists this machine's agents and their providers, for `crm_resource` and `stonith_admin`. */
import { AGENT_CLASSES, type AgentClass, installedAgents } from "@quorate/agent-discovery";
import { makeElement } from "@quorate/cib";
import { CommandFailure, EXIT } from "@quorate/cli";
import { parseFullAgentName } from "@quorate/operations";
import { type Listing, type OutputGiven, writeNames } from "../output.ts";
import type { ToolContext } from "../tool.ts";

const STANDARDS: readonly string[] = ["ocf", "lsb", "service", "systemd", "stonith"];

export function listStandards(given: OutputGiven, context: ToolContext): Promise<number> {
  const list = makeElement("list", { name: "standards", count: String(STANDARDS.length) });
  return print({ list, item: { name: "item" }, names: STANDARDS }, given, context);
}

/** Lists the OCF providers that have the agent `type`, or all providers if `type` is null. */
export async function listProviders(
  type: string | null,
  given: OutputGiven,
  context: ToolContext,
): Promise<number> {
  const agents = (await installedAgents(context.cli.environment, "ocf")).map((one) =>
    one.split(":"),
  );
  const names = agents.flatMap(([, provider = "", own]) =>
    type === null || own === type ? [provider] : [],
  );
  if (names.length === 0) {
    throw new CommandFailure(EXIT.notFound, `no OCF provider has ${type ?? "any agent"}`);
  }
  const list = makeElement("providers", type === null ? { standard: "ocf" } : { for: type });
  return print({ list, item: { name: "provider" }, names }, given, context);
}

/** `spec` is a class, or `ocf:PROVIDER`. */
export async function listAgents(
  spec: string,
  given: OutputGiven,
  context: ToolContext,
): Promise<number> {
  const [standard = "", provider, ...more] = spec.split(":");
  const isValid = STANDARDS.includes(standard) && (standard === "ocf" || provider === undefined);
  if (!isValid || more.length > 0) {
    const expected = `expected ocf:PROVIDER, or one of ${STANDARDS.join(", ")}`;
    throw new CommandFailure(EXIT.usage, `--list-agents=${spec}: ${expected}`);
  }
  const names = await typesOf(context, standard, provider);
  if (names.length === 0) throw new CommandFailure(EXIT.error, `no agent of ${spec} is installed`);
  const list = makeElement("agents", { standard, ...(provider === undefined ? {} : { provider }) });
  return print({ list, item: { name: "agent" }, names }, given, context);
}

export async function listFenceAgents(given: OutputGiven, context: ToolContext): Promise<number> {
  return print(deviceListing(await typesOf(context, "stonith")), given, context);
}

export function deviceListing(names: readonly string[]): Listing {
  const list = makeElement("list", { name: "fence devices", count: String(names.length) });
  return { list, item: { name: "item", attributes: { name: "device" } }, names };
}

async function typesOf(
  { cli }: ToolContext,
  standard: string,
  provider?: string,
): Promise<readonly string[]> {
  const classes: readonly AgentClass[] =
    standard === "service" ? ["systemd", "lsb"] : AGENT_CLASSES.filter((one) => one === standard);
  const all = await Promise.all(classes.map((one) => installedAgents(cli.environment, one)));
  const agents = all.flat().flatMap((name) => parseFullAgentName(name) ?? []);
  const own = agents.filter((agent) => provider === undefined || agent.provider === provider);
  return own.map(({ type }) => type).toSorted();
}

function print(listing: Listing, given: OutputGiven, context: ToolContext): Promise<number> {
  return writeNames(given, context, { ...listing, names: [...new Set(listing.names)] });
}
