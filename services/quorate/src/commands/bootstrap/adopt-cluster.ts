/**
 * `quorate init --adopt`: converts a cluster whose addresses and keys are configured in files on
 * each node. Afterwards, the cluster itself stores and manages its addresses and keys. The command
 * is run on each node in turn, without downtime: all nodes keep using the old NATS configuration
 * until the last node is ready.
 */
import type { QuorateClient } from "@quorate/client";
import { type Cli, CommandFailure, EXIT, pollUntil } from "@quorate/cli";
import {
  type ClusterNetwork,
  DEFAULT_PORTS,
  networkText,
  retryStale,
  withoutFormer,
} from "@quorate/core";
import type { QuorateConfig } from "@quorate/runtime";
import { weakKeyFinding } from "@quorate/health";
import { CONFIG_DIRECTORY, weaknessOfKey } from "@quorate/setup";
import { isParticipating } from "@quorate/wire";
import { decodeText, readBytes } from "@quorate/runtime/input";
import { environmentBeside } from "../configuration/environment-file.ts";
import { networkChanges } from "../../output/render-network.ts";
import type { BootstrapMachine } from "./bootstrap-machine.ts";
import { findNode } from "./node-files.ts";
import { NETWORK_DOCUMENT, fetchNetwork } from "../network/stored-network.ts";

export interface Adopted {
  readonly cluster: string;
  readonly node: string;
  /** The nodes on which the command still has to run. */
  readonly left: readonly string[];
}

interface Adoption {
  readonly client: QuorateClient;
  readonly config: QuorateConfig;
  readonly machine: BootstrapMachine;
}

const CONFIG_FILE = `${CONFIG_DIRECTORY}/quorate.yaml`;
const BUS_FILE = `${CONFIG_DIRECTORY}/nats-server.conf`;
const BUS_UNIT = "quorate-nats-server";
const READY_SECONDS = 60;

/**
 * Converts this node to cluster-managed addresses and keys. If the command is interrupted, running
 * the command again resumes the conversion.
 */
export async function adoptCluster(cli: Cli, machine: BootstrapMachine): Promise<Adopted> {
  const printProgress = (text: string): void => cli.environment.writeError(`${text} ...\n`);
  const { loadConfig, readPreviousBus } = await import("@quorate/runtime");
  const present = await findNode();
  if (present === null) {
    const message =
      "this machine is not a node yet. To create a cluster, run `quorate init` without --adopt";
    throw new CommandFailure(EXIT.notFound, message);
  }
  const config = loadConfig({ file: CONFIG_FILE, env: {} });
  const { cluster, node, paths } = config;
  const client = await cli.client();
  if (!config.secure) {
    const adoption = { client, config, machine };
    await requireAdoptable(adoption);
    const network = await commonNetwork(adoption);
    printProgress(`Writing the addresses and keys of cluster ${cluster} on ${node}`);
    await writeFiles(config, network);
  } else if ((await readPreviousBus(paths)) === null) return { cluster, node, left: [] };
  await machine.restartServices(printProgress);
  const left = await markAdopted(client, node);
  if (left.length === 0) {
    printProgress("All nodes are ready: encrypting the connections between them");
    await waitForBus(client, config);
  }
  return { cluster, node, left };
}

async function requireAdoptable({ client, config, machine }: Adoption): Promise<void> {
  const { computableSecrets, readKeyRing } = await import("@quorate/runtime");
  const { haveQuorum } = await client.status();
  const refuse = (exit: number, message: string): never => {
    throw new CommandFailure(exit, message);
  };
  if (!haveQuorum) refuse(EXIT.noQuorum, "this node has no quorum: see `quorate status`");
  if (!(await machine.isActive(BUS_UNIT))) {
    const advice =
      "Quorate cannot adopt a nats-server that you manage. Keep using `nats:` in quorate.yaml";
    refuse(EXIT.unavailable, `${BUS_UNIT}.service is not running here: ${advice}`);
  }
  const variables = [
    ...(await machine.unitVariables()),
    ...Object.keys(await environmentBeside(CONFIG_FILE)),
  ];
  const login = variables.find((name) => name.startsWith("QUORATE_NATS_"));
  if (login !== undefined) {
    const advice =
      "move the setting to `nats` in quorate.yaml, restart the services, and try again";
    refuse(
      EXIT.configuration,
      `${login} is set for the services and would break their new NATS login: ${advice}`,
    );
  }
  const { key, former } = await readKeyRing(config.paths);
  const computable = computableSecrets(config.cluster, "cluster key");
  for (const one of former === null ? [key] : [key, former]) {
    const weakness = computable.has(one) ? "can be computed by anyone" : weaknessOfKey(one);
    if (weakness === null) continue;
    const which = one === key ? "current" : "previous";
    const { remedy } = weakKeyFinding(config.node, { which, file: config.paths.keyFile });
    refuse(EXIT.unsafe, `the ${which} cluster key ${weakness}. ${remedy}`);
  }
  const isOurs = config.rpc.listen?.endsWith(`:${DEFAULT_PORTS.control}`) === true;
  const tcp = isOurs ? [] : [DEFAULT_PORTS.control];
  const obstacles = await machine.obstacles({ tcp, udp: [] });
  if (obstacles.length > 0) refuse(EXIT.unavailable, obstacles.join("\n"));
}

/**
 * Returns the cluster's network configuration (addresses and links). The first node to be converted
 * copies this configuration from its quorate.yaml into the cluster. On later nodes, quorate.yaml
 * must match the stored configuration.
 */
async function commonNetwork({ client, config }: Adoption): Promise<ClusterNetwork> {
  const { networkOfConfig } = await import("@quorate/runtime");
  const own = networkOfConfig(config, await portsOf(config));
  const kept = await fetchNetwork(client);
  if (kept === null) {
    const network = { ...own, former: own.nodes.map(({ name }) => name) };
    const unknownNodes = (await client.status()).nodes.filter(
      ({ name }) => !own.nodes.some((known) => known.name === name),
    );
    if (unknownNodes.length > 0) {
      const names = unknownNodes.map(({ name }) => name).join(", ");
      const message = `quorate.yaml does not list ${names}: correct \`nodes\` there first`;
      throw new CommandFailure(EXIT.configuration, message);
    }
    const change = { name: NETWORK_DOCUMENT, expected: 0, text: networkText(network) };
    await client.putDocument({ ...change, by: `\`quorate init --adopt\` on ${config.node}` });
    return network;
  }
  const namesOf = ({ nodes }: ClusterNetwork): string =>
    nodes
      .map(({ name }) => name)
      .toSorted()
      .join(", ");
  const [here, there] = [namesOf(own), namesOf(kept.network)];
  const differences = [
    ...(here === there ? [] : [`it lists ${here}, and the cluster has ${there}`]),
    ...networkChanges(kept.network, own),
  ];
  if (differences.length === 0) return kept.network;
  const message =
    "this node's quorate.yaml differs from that of the first adopted node: " +
    `${differences.join("; ")}. Correct the file, or use \`quorate network\``;
  throw new CommandFailure(EXIT.configuration, message);
}

/**
 * Returns the ports for the converted cluster. The NATS ports are taken from the current
 * configuration, so that they do not change.
 */
async function portsOf({ nats }: QuorateConfig): Promise<ClusterNetwork["ports"]> {
  const { readText } = await import("@quorate/runtime");
  const bus = await readText(BUS_FILE).catch(() => "");
  const [, routes] =
    /^\s*cluster\b[^}]*?\blisten\s*[:=]?\s*"?[^"\s]*?:?(\d+)"?\s*$/m.exec(bus) ?? [];
  return {
    nats: Number(new URL(nats.servers[0] ?? "").port),
    routes: Number(routes ?? DEFAULT_PORTS.routes),
    control: DEFAULT_PORTS.control,
  };
}

/**
 * Writes the converted node's files. quorate.yaml is written last, so that an interruption leaves
 * the old configuration in effect.
 */
async function writeFiles(config: QuorateConfig, network: ClusterNetwork): Promise<void> {
  const runtime = await import("@quorate/runtime");
  const { cluster, node, paths, nats } = config;
  const bytes = await readBytes(CONFIG_FILE);
  const text = decodeText(bytes, runtime.YAML_TEXT);
  await runtime.writePreviousBus(paths, nats);
  await runtime.writeNetwork(paths, network);
  const ring = await runtime.readKeyRing(paths);
  await runtime.writeBusFiles({ cluster, node, network, paths, ring, now: new Date() });
  await runtime.writeDurable(`${CONFIG_FILE}.before-adopt`, bytes, 0o600);
  await runtime.writeDurable(CONFIG_FILE, runtime.adoptedText(text), 0o644);
}

/**
 * Records in the cluster that this node is converted, and returns the nodes that are not converted
 * yet. Retries on failure, because the services have just restarted and may have no leader yet.
 */
async function markAdopted(client: QuorateClient, node: string): Promise<readonly string[]> {
  const left = await pollUntil(
    () =>
      retryStale(async () => {
        const kept = await fetchNetwork(client);
        if (kept === null) return null;
        const { version: expected, network } = kept;
        const changed = withoutFormer(network, node);
        const change = { name: NETWORK_DOCUMENT, expected, text: networkText(changed) };
        await client.putDocument({ ...change, by: `\`quorate init --adopt\` on ${node}` });
        return changed.former ?? [];
      }),
    { seconds: READY_SECONDS },
  );
  if (left !== null) return left;
  throw timeoutFailure(`${node} has not rejoined its cluster`);
}

async function waitForBus(client: QuorateClient, { node, paths }: QuorateConfig): Promise<void> {
  const { readPreviousBus } = await import("@quorate/runtime");
  const isReady = await pollUntil(
    async () => {
      if ((await readPreviousBus(paths)) !== null) return null;
      const { haveQuorum, nodes } = await client.status();
      const isOnline = nodes.some((one) => one.name === node && isParticipating(one));
      return haveQuorum && isOnline ? true : null;
    },
    { seconds: READY_SECONDS },
  );
  if (isReady === null) throw timeoutFailure("the nodes have not reconnected");
}

function timeoutFailure(what: string): CommandFailure {
  const message =
    `${what} after ${READY_SECONDS} s. Check \`quorate status\` and ` +
    "`journalctl -u quorate-policy-engine`, then run this command again";
  return new CommandFailure(EXIT.timeout, message);
}
