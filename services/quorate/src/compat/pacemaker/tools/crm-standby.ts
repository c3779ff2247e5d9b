/** `crm_standby`: shows or changes whether a node is in standby. */
import { isTrue, parseBoolean } from "@quorate/cib";
import { CommandFailure, EXIT, fetchCib, writeWarnings } from "@quorate/cli";
import { nodeIntent } from "@quorate/operations";
import { nodePlace, pairsIn, transientPairs } from "./attribute-store.ts";
import { generalFlags } from "../common-flags.ts";
import { noNode, pairLine, removePairs } from "./crm-attribute.ts";
import {
  type CrmTool,
  type GivenFlags,
  type ToolContext,
  type Usage,
  differs,
  refused,
  works,
} from "../tool.ts";
import { planIntents, storePlan } from "../../../targets/local-host.ts";
import { standbyOutages } from "../../../targets/outage-warnings.ts";

const FLAGS = {
  query: works("-G, --query", "print the standby state (default)", "--get-value"),
  update: differs(
    "-v, --update=VALUE",
    "on: the node runs no resources; off: it may run them",
    "values other than booleans (on, off, true, false, ...) are refused",
    "--attr-value=VALUE",
  ),
  delete: works("-D, --delete", "reset to the default, which is off", "--delete-attr"),
  node: works("-N, --node=NODE", "the node (default: the local node)", "-U, --uname=NODE"),
  lifetime: works("-l, --lifetime=LIFETIME", "forever (default), or reboot: until it restarts"),
  quiet: works("-q, --quiet", "print only on or off", "-Q"),
  id: refused("-i, --id=ID", "id of the nvpair", "the id is generated automatically"),
  ...generalFlags("-?, --help"),
} as const;

type Given = GivenFlags<keyof typeof FLAGS>;

const NAME = "standby";

const USAGE: Usage<keyof typeof FLAGS> = { commands: ["query", "update", "delete"] };

export const CRM_STANDBY: CrmTool = {
  name: "crm_standby",
  about: "Puts a node in standby, where it runs no resources, or brings it back.",
  flags: FLAGS,
  usage: USAGE,
  async run(given: Given, context, command) {
    const lifetime = given.value("lifetime");
    if (lifetime !== null && !["forever", "reboot"].includes(lifetime)) {
      throw new CommandFailure(EXIT.usage, `--lifetime=${lifetime}: expected forever or reboot`);
    }
    const node = given.value("node") ?? (await context.localNode());
    if (command === "delete") return remove(context, { node, lifetime });
    if (command !== "update") return query(given, context, { node, lifetime });
    context.actsAs("node standby");
    return update(context, { node, lifetime, value: given.value("update") ?? "" });
  },
};

interface Target {
  readonly node: string;
  /**
   * The lifetime of the standby attribute: "forever" (permanent), "reboot" (transient), or null for
   * either.
   */
  readonly lifetime: string | null;
}

async function query(
  given: Given,
  { cli }: ToolContext,
  { node, lifetime }: Target,
): Promise<number> {
  const { root } = await fetchCib(await cli.client());
  const place = nodePlace(root, node);
  if (place === null) throw noNode(node);
  const ofName = ({ name }: { readonly name: string }): boolean => name === NAME;
  const kept = lifetime === "reboot" ? undefined : pairsIn(place).find(ofName);
  const passing = lifetime === "forever" ? undefined : transientPairs(root, node).find(ofName);
  if (kept === undefined && passing === undefined && lifetime === "forever") {
    throw new CommandFailure(EXIT.notFound, `standby of ${node} is not set`);
  }
  const value = kept?.value ?? passing?.value ?? "off";
  const scope = kept === undefined ? "status" : "nodes";
  cli.printLine(given.has("quiet") ? value : pairLine({ scope, name: NAME, value }));
  return EXIT.ok;
}

async function update(
  { cli }: ToolContext,
  { node, lifetime, value }: Target & { readonly value: string },
): Promise<number> {
  if (parseBoolean(value) === null) {
    throw new CommandFailure(EXIT.usage, `standby can be on or off, not ${value}`);
  }
  const setting = { node, name: NAME, value: isTrue(value) ? "on" : "off" };
  if (lifetime === "reboot") {
    const outages = await standbyOutages(cli, setting);
    await (await cli.client()).setAttribute(setting);
    writeWarnings(cli, outages);
  } else {
    const intent = nodeIntent(setting.node, setting.name, setting.value);
    await storePlan(cli, planIntents(cli, await fetchCib(await cli.client()), [intent]));
  }
  return EXIT.ok;
}

async function remove(context: ToolContext, { node, lifetime }: Target): Promise<number> {
  const { cli } = context;
  const client = await cli.client();
  const { root } = await fetchCib(client);
  const place = nodePlace(root, node);
  if (place === null) throw noNode(node);
  if (lifetime !== "reboot") await removePairs(context, place, NAME);
  const isPassing = transientPairs(root, node).some(({ name }) => name === NAME);
  if (lifetime !== "forever" && isPassing) {
    await client.setAttribute({ node, name: NAME, value: null });
    cli.printLine(`Deleted status attribute: name=${NAME}`);
  }
  return EXIT.ok;
}
