/** `quorate join`: adds this machine to a running cluster. */
import type { JoinClient } from "@quorate/client";
import { type Cli, CommandFailure, EXIT, pollUntil } from "@quorate/cli";
import { type ClusterNetwork, parseNetwork } from "@quorate/core";
import { type TwoNodesStatus, isParticipating } from "@quorate/wire";
import { accept } from "./create-cluster.ts";
import type { BootstrapMachine } from "./bootstrap-machine.ts";
import { enterInTurn } from "./enter-in-turn.ts";
import { runJoinPreflight } from "./join-preflight.ts";
import { type ExistingNode, findNode, writeNodeFiles } from "./node-files.ts";
import { chooseAddress, chooseName, readLinks } from "./node-identity.ts";
import { setAsideBusStore } from "./set-aside-bus-store.ts";

export interface JoinOptions {
  readonly token: string;
  readonly node?: string;
  readonly address?: string;
  readonly link?: readonly string[];
  readonly replace?: boolean;
  readonly witness?: boolean;
  readonly singleProcess?: boolean;
  /** If true, the machine joins even if the preflight checks find errors. */
  readonly force?: boolean;
}

export interface Joined {
  readonly cluster: string;
  readonly node: string;
  /**
   * The names of the nodes that are online, and of the witnesses (vote-only nodes) that are voting.
   * Includes this node.
   */
  readonly online: readonly string[];
  /** Null unless the cluster now has two nodes. */
  readonly twoNodes: TwoNodesStatus | null;
}

const JOIN_SECONDS = 180;
/**
 * The maximum clock difference between this machine and the cluster. Certificates, tokens and log
 * timestamps all depend on the clock.
 */
const CLOCK_MS_MAX = 60_000;

export interface Joining {
  readonly calls: JoinClient;
  /** The host of the cluster node being contacted. */
  readonly host: string;
  readonly options: JoinOptions;
  readonly machine: BootstrapMachine;
  /** The Quorate version on this machine. */
  readonly version: string;
}

/** Joins the cluster. If the command is interrupted, running it again resumes the work. */
export async function joinCluster(cli: Cli, joining: Joining): Promise<Joined> {
  const { calls, host, options, machine } = joining;
  const { token, witness = false, replace = false } = options;
  const printProgress = (text: string): void => cli.environment.writeError(`${text} ...\n`);
  const askedMs = cli.environment.wallMs();
  const description = await calls.describeCluster({ token });
  const uncertaintyMs = (cli.environment.wallMs() - askedMs) / 2;
  const clock = { aheadMs: askedMs + uncertaintyMs - description.wallMs, uncertaintyMs };
  checkClockOffset(clock.aheadMs, host);
  const { cluster } = description;
  const network = readNetwork(description.network);
  const present = await findNode();
  if (present !== null) requireSameCluster(present, cluster);
  const node = present?.node ?? accept(chooseName(options.node, machine.hostname));
  const place = { node, ...(await localAddresses(network, joining, node)) };
  if (present === null) {
    await checkPrerequisites(network, machine);
    printProgress("Running preflight checks on this machine");
    const own = { cluster, node, description, clock, network, addresses: place };
    await runJoinPreflight(cli, joining, own);
  }
  printProgress(`Joining the cluster ${cluster} as ${node} (${place.address})`);
  const hasStore = present?.hasStore ?? false;
  const request = { token, ...place, hasStore, replaces: replace, witness };
  const entry = await enterInTurn(
    (abandoned) => calls.enterCluster({ ...request, mayWait: true, abandoned }),
    (nodes) => printProgress(`Waiting for the join of ${nodes}`),
  );
  const { clusterKey } = entry;
  if (present === null) {
    for (const path of await setAsideBusStore())
      cli.environment.writeError(`Moved an old event store to ${path}\n`);
  }
  await writeNodeFiles({ cluster, node, clusterKey, network: readNetwork(entry.network) });
  printProgress("Starting the services");
  await machine.startUnits({ witness, singleProcess: options.singleProcess === true });
  printProgress("Fetching the cluster's data");
  const state = await becomeMember(cli, () => calls.admitNode({ token, node }));
  return { cluster, node, ...state };
}

function requireSameCluster({ cluster, node, secure }: ExistingNode, wanted: string): void {
  if (cluster === wanted && secure) return;
  const advice = "to leave that cluster permanently, move /etc/quorate and /var/lib/quorate away";
  const message = `this machine is already ${node} of the cluster ${cluster}; ${advice}`;
  throw new CommandFailure(EXIT.exists, message);
}

async function checkPrerequisites(
  { ports, links }: ClusterNetwork,
  machine: BootstrapMachine,
): Promise<void> {
  const udp = [...new Set(links.map(({ port }) => port))];
  const obstacles = await machine.obstacles({ tcp: Object.values(ports), udp });
  if (obstacles.length > 0) throw new CommandFailure(EXIT.unavailable, obstacles.join("\n"));
}

async function localAddresses(
  network: ClusterNetwork,
  { host, options, machine }: Joining,
  node: string,
): Promise<{ readonly address: string; readonly links: Readonly<Record<string, string>> }> {
  const given = options.address;
  const address =
    given === undefined
      ? await machine.addressTowards(host)
      : accept(chooseAddress(machine.addresses(), { given, named: [] }));
  if (address === null) {
    throw new CommandFailure(
      EXIT.usage,
      `no route to ${host}: give this machine's address with --address`,
    );
  }
  const links = { ...ownLinks(network, node, machine), ...accept(readLinks(options.link ?? [])) };
  return { address, links };
}

/**
 * Returns this machine's address for each of the cluster's network links. Links in whose subnet
 * this machine has no address are omitted.
 */
function ownLinks(
  { links }: ClusterNetwork,
  node: string,
  machine: BootstrapMachine,
): Readonly<Record<string, string>> {
  const found = links.flatMap(({ name, addresses }) => {
    const peer = Object.keys(addresses).find((other) => other !== node);
    const own = peer === undefined ? null : machine.localAddressInSubnet(addresses[peer] ?? "");
    return own === null ? [] : [[name, own] as const];
  });
  return Object.fromEntries(found);
}

export async function becomeMember(
  cli: Cli,
  admit: () => Promise<void>,
): Promise<Pick<Joined, "online" | "twoNodes">> {
  const client = await cli.client();
  let isAdmitted = false;
  let why = "";
  const state = await pollUntil(
    async () => {
      const { nodes, node, haveQuorum, twoNodes = null } = await client.status();
      const online = nodes.filter(isParticipating).map(({ name }) => name);
      // The log can arrive before the first heartbeats, and until then all peers are shown as lost
      if (online.includes(node)) return haveQuorum ? { online, twoNodes } : null;
      if (isAdmitted) return null;
      await admit().then(
        () => (isAdmitted = true),
        (error: Error) => (why = error.message),
      );
      return null;
    },
    { seconds: JOIN_SECONDS },
  );
  if (state !== null) return state;
  const reason = isAdmitted || why === "" ? "see `quorate status`" : why;
  const message =
    `this machine is not online after ${JOIN_SECONDS} s: ${reason}. ` +
    `Run the same command again to resume`;
  throw new CommandFailure(EXIT.timeout, message);
}

function checkClockOffset(differenceMs: number, host: string): void {
  if (Math.abs(differenceMs) <= CLOCK_MS_MAX) return;
  const seconds = Math.round(Math.abs(differenceMs) / 1_000);
  const side = differenceMs > 0 ? "ahead of" : "behind";
  const advice = "synchronize the clocks first, for example with chrony";
  const message = `this machine's clock is ${seconds} s ${side} the clock of ${host}: ${advice}`;
  throw new CommandFailure(EXIT.unsafe, message);
}

function readNetwork(text: string): ClusterNetwork {
  const parsed = parseNetwork(text);
  if (parsed.ok) return parsed.value;
  const message =
    `this version cannot parse the cluster's network configuration: ` +
    `${parsed.error.join("; ")}`;
  throw new CommandFailure(EXIT.badData, message);
}
