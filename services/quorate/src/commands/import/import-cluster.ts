/** Converts a Heartbeat 2 or Corosync configuration into the files for one Quorate node. */
import { type Cli, CommandFailure, EXIT } from "@quorate/cli";
import { type NodeName, isSameNode } from "@quorate/core";
import {
  COMMENT_LINES,
  HASH_COMMENTS,
  type AddressSources,
  type CibNode,
  CONFIG_DIRECTORY,
  type CorosyncCluster,
  type ImportNote,
  type KnownNode,
  type NodeAddresses,
  type OldCluster,
  type SetupFile,
  knownNodes,
  nodeAddresses,
  planNode,
  readAuthkeys,
  readCorosyncConf,
  readHaCf,
  unresolvedHosts,
} from "@quorate/setup";
import { resolve } from "node:path";
import { cibNodes, readOldCib } from "./initial-cib.ts";
import { refuseWeakSecret } from "./refuse-weak-secret.ts";
import { chooseNodeFiles } from "./choose-node-files.ts";
import {
  type ImportOptions,
  type OldFiles,
  checkCluster,
  oldFiles,
  readAddresses,
  usage,
} from "./import-options.ts";
import type { ImportReport } from "./import-report.ts";
import { readOldSbd } from "./import-sbd.ts";
import { importTolerance } from "./deadtime-to-pause-tolerance.ts";
import { importTimeZone } from "./time-zone-setting.ts";
import { importTwoNode } from "./two-node-setting.ts";
import { writeNewFiles } from "./write-new-files.ts";
import { accept, readOldBytes, readOldFile } from "./read-old-config.ts";
import type { Machine } from "./local-machine.ts";

const NO_DIRECTORY = "/dev/null";

/**
 * Writes the node's files.
 * @throws CommandFailure or QuorateError, in which case nothing is written
 */
export async function importCluster(
  cli: Cli,
  options: ImportOptions,
  machine: Machine,
): Promise<ImportReport> {
  const files = oldFiles(options);
  const name = checkCluster(options.cluster);
  const typed = readAddresses(options.address ?? [], "--address");
  // Heartbeat 2 lowercases node names
  const spell = (one: string): NodeName => (files.kind === "heartbeat" ? one.toLowerCase() : one);
  const witnesses = [...readAddresses(options.witness ?? [], "--witness")].map(
    ([witness, [address = ""]]) => ({ name: spell(witness), address }),
  );
  const { old, key } = await readOld(cli, files);
  refuseWeakSecret(key, files);
  const { env, cwd } = cli.environment;
  const folder = resolve(env["INIT_CWD"] ?? cwd, options.outputDir);
  const cib = options.cib === undefined ? null : await readOldCib(cli, options.cib, folder);
  const sources = { listed: old.nodes, cib: cib === null ? [] : cibNodes(cib) };
  const nodes = accept(
    cli,
    files.config,
    knownNodes({ ...sources, given: [...typed.keys()].map(spell) }),
  );
  const names = [...nodes, ...witnesses].map((node) => node.name);
  rejectUnknownNodes([...typed.keys()], names);
  const given = new Map(
    [...typed].map(([one, all]) => [names.find((known) => isSameNode(known, one)) ?? one, all]),
  );
  const node = ownName(options.node, machine.hostname, names);
  const addresses = await findAddresses(nodes, old, { given, machine });
  requireAddresses(addresses);

  const keepTimes = options.keepTimes ?? false;
  const choices = { cluster: name, node, witnesses, keepTimes, hasCib: cib !== null };
  const planned = planNode(old, addresses, choices);
  const sbdFile = await readOldSbd(cli.environment, {
    given: options.sbdConfig,
    cib: cib?.root ?? null,
  });
  const sbd = sbdFile === null ? null : accept(cli, sbdFile.file, sbdFile.read);
  const setup = sbd === null ? planned.setup : { ...planned.setup, sbd };
  const notes = [...planned.notes, ...(sbd?.notes ?? [])];
  const { importedSecrets } = await import("@quorate/runtime");
  const secret = importedSecrets(key, setup.cluster);
  const { files: ofNode, unencryptedPeer } = await chooseNodeFiles(setup, {
    secret,
    folder,
    machine,
  });
  await validateGeneratedConfig(ofNode);
  const twoNode = await importTwoNode(old, { cib, nodes: setup.nodes, directory: folder });
  const zone = await importTimeZone(old, twoNode.cib, folder);
  const { file, note, ...pauseTolerance } = await importTolerance(old, zone.cib, folder);
  const all = [...ofNode, ...(file === null ? [] : [file])];
  const written = await writeNewFiles(folder, all);
  return {
    setup,
    unencryptedPeer,
    folder,
    isInPlace: folder === CONFIG_DIRECTORY,
    files: all.map(({ path }) => ({ path, isNew: written.includes(path) })),
    pauseTolerance,
    twoNodeSteps: twoNode.steps,
    notes: [
      ...old.notes,
      ...notes,
      ...twoNode.notes,
      ...zone.notes,
      note,
      ...leftOver(sources.cib, names),
    ],
  };
}

/**
 * Warns about nodes that are in the CIB but not in the old cluster's node list, because the new
 * cluster would treat these nodes as lost.
 */
function leftOver(cib: readonly CibNode[], names: readonly string[]): readonly ImportNote[] {
  const text = "appears only in the CIB: remove it there, or the cluster will treat it as lost";
  return cib
    .filter(({ name }) => !names.some((known) => isSameNode(known, name)))
    .map(({ name }) => ({ kind: "missing", subject: `node ${name}`, line: null, text }));
}

interface Old {
  readonly old: OldCluster;
  readonly key: string | Uint8Array;
}

async function readOld(cli: Cli, files: OldFiles): Promise<Old> {
  const format = files.kind === "heartbeat" ? HASH_COMMENTS : COMMENT_LINES;
  const text = await readOldFile(files.config, cli.environment, format);
  if (files.kind === "heartbeat") {
    const old = accept(cli, files.config, readHaCf(text));
    const keys = await readOldFile(files.key, cli.environment, COMMENT_LINES);
    return { old, key: accept(cli, files.key, readAuthkeys(keys)).key };
  }
  const old: CorosyncCluster = accept(cli, files.config, readCorosyncConf(text));
  if (files.key !== null) return { old, key: await readOldBytes(files.key, cli.environment) };
  if (!old.needsKey) return { old, key: "" };
  throw usage(
    `${files.config} enables signing or encryption: also give its key, ` +
      "for example --authkey /etc/corosync/authkey",
  );
}

function rejectUnknownNodes(given: readonly string[], names: readonly string[]): void {
  const unknownNode = given.find((name) => !names.some((known) => isSameNode(known, name)));
  if (unknownNode === undefined) return;
  throw usage(`--address: ${unknownNode} is not one of the nodes ${names.join(", ")}`);
}

/**
 * Returns the name of the local node: the value of `--node`, or else the node name that matches the
 * full or short host name.
 */
function ownName(given: string | undefined, hostname: string, names: readonly string[]): string {
  const node =
    given === undefined
      ? nodeHere(hostname, names)
      : (names.find((name) => isSameNode(name, given)) ?? null);
  if (node !== null) return node;
  const what = given ?? `this machine, ${hostname},`;
  throw usage(`${what} is not one of the nodes ${names.join(", ")}: choose one with --node`);
}

function nodeHere(hostname: string, names: readonly string[]): string | null {
  const [short = ""] = hostname.split(".");
  const named = (host: string): string | undefined => names.find((name) => isSameNode(name, host));
  return named(hostname) ?? named(short) ?? null;
}

async function findAddresses(
  nodes: readonly KnownNode[],
  { networks }: OldCluster,
  { given, machine }: { readonly given: AddressSources["given"]; readonly machine: Machine },
): Promise<NodeAddresses> {
  const hosts = unresolvedHosts(nodes, given);
  const found = hosts.map(async (host) => [host, await machine.lookup(host)] as const);
  const resolved = new Map(await Promise.all(found));
  const here = nodeHere(
    machine.hostname,
    nodes.map(({ name }) => name),
  );
  const localAddressInSubnet = (address: string): string | null =>
    machine.localAddressInSubnet(address);
  return nodeAddresses(nodes, networks, { given, resolved, here, localAddressInSubnet });
}

function requireAddresses(addresses: NodeAddresses): void {
  const unknown = [...addresses].filter(([, [first]]) => first === null).map(([name]) => name);
  if (unknown.length === 0) return;
  const advice = unknown.map((name) => `--address ${name}=ADDRESS`).join(" ");
  const message = `cannot determine the address of ${unknown.join(", ")}. Add: ${advice}`;
  throw new CommandFailure(EXIT.configuration, message);
}

/**
 * Validates the generated quorate.yaml with the parser that the services use, so that an error is
 * reported now instead of when the services start.
 */
async function validateGeneratedConfig(files: readonly SetupFile[]): Promise<void> {
  const { parseConfig } = await import("@quorate/runtime");
  const text = files.find(({ path }) => path === "quorate.yaml")?.text ?? "";
  // Use an empty data path, so that the parser ignores any network configuration that another
  // cluster stored on this machine
  const env = { QUORATE_PATHS_DATA: NO_DIRECTORY };
  try {
    parseConfig({ file: "quorate.yaml", text, env });
  } catch (error) {
    const reason = (error as Error).message;
    const message = `nothing was written, because the generated configuration is invalid:\n${reason}`;
    throw new CommandFailure(EXIT.configuration, message);
  }
}
