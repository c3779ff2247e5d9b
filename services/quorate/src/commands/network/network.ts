/** `quorate network`: shows and changes node addresses and links without downtime. */
import { isIP } from "node:net";
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputAs,
  type OutputOption,
  addQueryAction,
  reportChange,
  withChangeFormat,
} from "@quorate/cli";
import {
  type ClusterNetwork,
  LINK_PORT,
  type NetworkChange,
  networkText,
  retryStale,
  withAddress,
  withLink,
  withoutLink,
} from "@quorate/core";
import type { Command } from "commander";
import { cutOffNodes } from "./cut-off-nodes.ts";
import { acceptsConnections } from "./probe-port.ts";
import { networkChanges, renderNetwork } from "../../output/render-network.ts";
import { NETWORK_DOCUMENT, type StoredNetwork, fetchNetwork } from "./stored-network.ts";
import { testNewLink } from "./test-new-link.ts";

interface ChangeOptions {
  readonly dryRun?: boolean;
  readonly outputAs?: OutputAs;
  readonly force?: boolean;
}

export function addNetworkCommands(program: Command, cli: Cli): void {
  const network = program
    .command("network")
    .description("show and change node addresses and heartbeat links");
  addQueryAction(cli, network.command("show").description("show addresses, links and ports"), show);
  const set = network
    .command("set <node> <address>")
    .description("change a node's address without downtime")
    .option("--link <name>", "change it only on this link");
  addNetworkChange(
    cli,
    set,
    (on, node: string, address: string, options: ChangeOptions & { link?: string }) =>
      setAddress(on, { node, address, link: options.link ?? null }, options),
  );
  const add = network
    .command("add-link <name> <node=address...>")
    .description("add a heartbeat network, so that one broken cable does not get a node fenced")
    .option("--port <port>", `UDP port (default: ${LINK_PORT}, with --multicast the next free one)`)
    .option("--multicast <group>", "send heartbeats to this IPv4 group instead of by unicast");
  addNetworkChange(cli, add, addLink);
  const remove = network.command("remove-link <name>").description("remove a heartbeat network");
  addNetworkChange(cli, remove, (on, name: string, options: ChangeOptions) =>
    change(on, options, (present) => withoutLink(present, name)),
  );
}

interface LinkOptions {
  readonly port?: string;
  readonly multicast?: string;
}

function addNetworkChange<Args extends readonly unknown[]>(
  cli: Cli,
  command: Command,
  make: (cli: Cli, ...args: Args) => Promise<number>,
): void {
  withChangeFormat(cli, command)
    .option("--dry-run", "show what would change, but change nothing")
    .option("--force", "proceed even if a node has no other working link")
    .action(
      cli.action((...args: Args) => reportChange(cli, command.opts(), (on) => make(on, ...args))),
    );
}

async function show(cli: Cli, { outputAs }: OutputOption): Promise<number> {
  const { network, version } = await present(cli);
  if (outputAs === "json") cli.printJson({ version, ...network });
  else cli.printText(renderNetwork(network));
  return EXIT.ok;
}

async function addLink(
  cli: Cli,
  name: string,
  places: readonly string[],
  options: ChangeOptions & LinkOptions,
): Promise<number> {
  const exit = await change(cli, options, (before) =>
    withLink(before, linkOf(before, name, places, options)),
  );
  if (options.dryRun !== true) await testNewLink(cli, name);
  return exit;
}

async function setAddress(
  cli: Cli,
  wanted: Parameters<typeof withAddress>[1],
  options: ChangeOptions,
): Promise<number> {
  const { node, address, link } = wanted;
  numeric(address);
  const { network } = await present(cli);
  const possible = withAddress(network, wanted);
  if (!possible.ok) throw new CommandFailure(EXIT.usage, possible.error);
  const isThere = link === null && (await acceptsConnections(address, network.ports.nats));
  const exit = await change(cli, { ...options, isHarmless: isThere }, (before) =>
    withAddress(before, wanted),
  );
  if (options.dryRun === true) return exit;
  cli.printText(
    isThere
      ? `${node} is reachable at ${address}. You can remove its previous address in ten minutes`
      : `Give ${node} the address ${address} within ten minutes. Until then, both addresses are used`,
  );
  return exit;
}

async function present(cli: Cli): Promise<StoredNetwork> {
  const stored = await fetchNetwork(await cli.client());
  if (stored !== null) return stored;
  const message =
    "this cluster's addresses are in quorate.yaml on each node: change them there and reload " +
    "the services, or run `quorate init --adopt` on all nodes first";
  throw new CommandFailure(EXIT.notFound, message);
}

/**
 * Changes the cluster's stored network configuration with the function `make`. Retries if another
 * client changed the configuration concurrently.
 */
function change(
  cli: Cli,
  options: ChangeOptions & { readonly isHarmless?: boolean },
  make: (network: ClusterNetwork) => NetworkChange,
): Promise<number> {
  return retryStale(async () => {
    const { network: before, version } = await present(cli);
    const changed = make(before);
    if (!changed.ok) throw new CommandFailure(EXIT.usage, changed.error);
    const changes = networkChanges(before, changed.value);
    const isPlan = options.dryRun === true;
    if (changes.length === 0) {
      if (isPlan && options.outputAs === "json") cli.printJson({ changes });
      else cli.print("Nothing to change");
      return EXIT.ok;
    }
    const isForced = options.force === true || options.isHarmless === true;
    if (!isForced) await refuseCutOff(cli, before, changed.value);
    if (isPlan) {
      const lines = ["Would change:", ...changes.map((line) => `  ${line}`)];
      if (options.outputAs === "json") cli.printJson({ changes });
      else cli.printText(lines.join("\n"));
      return EXIT.ok;
    }
    const document = { name: NETWORK_DOCUMENT, text: networkText(changed.value) };
    const by = cli.environment.user;
    await (await cli.client()).putDocument({ ...document, expected: version, by });
    cli.printText(changes.join("\n"));
    return EXIT.ok;
  });
}

async function refuseCutOff(
  cli: Cli,
  before: ClusterNetwork,
  after: ClusterNetwork,
): Promise<void> {
  const [node] = cutOffNodes(await (await cli.client()).status(), { before, after });
  if (node === undefined) return;
  const address = after.nodes.find(({ name }) => name === node)?.address ?? "";
  const isMoved = before.nodes.every((known) => known.address !== address);
  const advice = isMoved
    ? `First add ${address} to the machine alongside its current address, add another link, or use --force`
    : "Add another link first, or use --force";
  const message = `${node} has no other working link, and could be fenced. ${advice}`;
  throw new CommandFailure(EXIT.unsafe, message);
}

function linkOf(
  { links }: ClusterNetwork,
  name: string,
  places: readonly string[],
  { port, multicast }: LinkOptions,
): ClusterNetwork["links"][number] {
  const addresses: Record<string, string> = {};
  for (const place of places) {
    const [, node = "", address = ""] = /^([^=]+)=(.+)$/.exec(place) ?? [];
    if (node === "") throw new CommandFailure(EXIT.usage, `expected NODE=ADDRESS, got "${place}"`);
    if (addresses[node] !== undefined) {
      throw new CommandFailure(EXIT.usage, `${node} is listed twice`);
    }
    addresses[node] = numeric(address);
  }
  const ports = new Set(links.map((link) => link.port));
  let free = LINK_PORT;
  while (multicast !== undefined && ports.has(free)) free += 1;
  return {
    name,
    port: port === undefined ? free : Number(port),
    addresses,
    ...(multicast === undefined ? {} : { multicast }),
  };
}

/**
 * Returns `address` if it is an IP address. Rejects host names, because DNS may be unavailable
 * during a network fault.
 */
function numeric(address: string): string {
  if (isIP(address.split("%")[0] ?? "") !== 0) return address;
  throw new CommandFailure(EXIT.usage, `expected a numeric address, got "${address}"`);
}
