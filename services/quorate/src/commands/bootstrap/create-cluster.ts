/** `quorate init`: bootstraps a single-node cluster that other machines can join. */
import { randomBytes } from "node:crypto";
import type { QuorateClient } from "@quorate/client";
import { type Cli, CommandFailure, EXIT, pollUntil } from "@quorate/cli";
import { type ClusterNetwork, DEFAULT_PORTS } from "@quorate/core";
import {
  type ToleranceChoice,
  applyInitialTolerance,
  checkToleranceOption,
  markTolerancePending,
} from "./set-initial-pause-tolerance.ts";
import type { BootstrapMachine } from "./bootstrap-machine.ts";
import { type ExistingNode, findNode, pathsOf, writeNodeFiles } from "./node-files.ts";
import { chooseAddress, chooseName, readLinks } from "./node-identity.ts";
import { usage } from "../import/import-options.ts";

export interface InitOptions {
  readonly cluster?: string;
  readonly node?: string;
  readonly address?: string;
  readonly link?: readonly string[];
  readonly pauseTolerance?: string;
  readonly singleProcess?: boolean;
}

const KEY_BYTES = 32;
const MAIN_LINK = "udp:lan";
const HEARTBEAT_PORT = 7_694;
const START_SECONDS = 120;
const CLUSTER = /^[A-Za-z0-9][A-Za-z0-9-]{0,31}$/;

export interface CreatedCluster {
  readonly cluster: string;
  readonly node: string;
  readonly network: ClusterNetwork;
}

/** Creates the cluster. If the command is interrupted, running it again resumes the work. */
export async function createCluster(
  cli: Cli,
  options: InitOptions,
  machine: BootstrapMachine,
): Promise<CreatedCluster & { readonly tolerance: ToleranceChoice }> {
  checkToleranceOption(options.pauseTolerance);
  const printProgress = (text: string): void => cli.environment.writeError(`${text} ...\n`);
  const present = await findNode();
  const place =
    present === null
      ? await prepare(options, machine, printProgress)
      : resumeExisting(present, options);
  printProgress("Starting the services");
  await machine.startUnits({ witness: false, singleProcess: options.singleProcess === true });
  const client = await cli.client();
  await waitUntilOnline(client);
  const tolerance = await applyInitialTolerance(client, {
    dataDir: (await pathsOf(place)).data,
    given: options.pauseTolerance,
    platform: await machine.platform(),
    by: cli.environment.user,
  });
  return { ...place, tolerance };
}

async function prepare(
  options: InitOptions,
  machine: BootstrapMachine,
  printProgress: (text: string) => void,
): Promise<CreatedCluster> {
  const cluster = options.cluster ?? "quorate";
  if (!CLUSTER.test(cluster))
    throw usage(`--cluster: expected letters, digits and '-', got ${cluster}`);
  const node = accept(chooseName(options.node, machine.hostname));
  const named = await machine.lookup(machine.hostname);
  const address = accept(chooseAddress(machine.addresses(), { given: options.address, named }));
  const more = accept(readLinks(options.link ?? []));
  const ports = DEFAULT_PORTS;
  const beats = { port: HEARTBEAT_PORT };
  const links = Object.entries({ [MAIN_LINK]: address, ...more }).map(([name, own]) => ({
    name,
    ...beats,
    addresses: { [node]: own },
  }));
  const network = { nodes: [{ name: node, address, witness: false }], links, ports };
  const obstacles = await machine.obstacles({ tcp: Object.values(ports), udp: [HEARTBEAT_PORT] });
  if (obstacles.length > 0) throw new CommandFailure(EXIT.unavailable, obstacles.join("\n"));
  printProgress(`Creating the cluster ${cluster} with ${node} (${address})`);
  const clusterKey = randomBytes(KEY_BYTES).toString("hex");
  await writeNodeFiles({ cluster, node, network, clusterKey });
  await markTolerancePending((await pathsOf({ cluster, node })).data, options.pauseTolerance);
  return { cluster, node, network };
}

function resumeExisting(present: ExistingNode, options: InitOptions): CreatedCluster {
  const { cluster, node, secure, network } = present;
  const wanted = { cluster: options.cluster ?? cluster, node: options.node ?? node };
  const isSame = wanted.cluster === cluster && wanted.node === node;
  if (isSame && secure && network !== null) return { cluster, node, network };
  const advice = isSame
    ? "it is configured in files. To convert it, run `quorate init --adopt`"
    : "to create a new cluster, first run `quorate node remove` for it in that cluster, " +
      "and move /etc/quorate and /var/lib/quorate away";
  const message = `this machine is already ${node} of the cluster ${cluster}; ${advice}`;
  throw new CommandFailure(EXIT.exists, message);
}

async function waitUntilOnline(client: QuorateClient): Promise<void> {
  const isThere = await pollUntil(
    async () => {
      const { nodes, node, haveQuorum } = await client.status();
      const isOnline = haveQuorum && nodes.some(({ name, online }) => name === node && online);
      return isOnline && (await client.getDocument("network")) !== null ? true : null;
    },
    { seconds: START_SECONDS },
  );
  if (isThere !== null) return;
  const message =
    `the services are running, but the node is not online after ${START_SECONDS} s. Check ` +
    "`quorate status` and `journalctl -u quorate-policy-engine`, then run this command again";
  throw new CommandFailure(EXIT.timeout, message);
}

export function accept<T>(result: { ok: true; value: T } | { ok: false; error: string }): T {
  if (result.ok) return result.value;
  throw usage(result.error);
}
