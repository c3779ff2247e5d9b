/** Fills in the addresses, links, ports and timings that quorate.yaml omits, from network.json. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { type ClusterNetwork, type NetworkNode, checkNetwork, networkText } from "@quorate/core";
import type { ConfigPath } from "./config-path.ts";
import type { ConfigProblem } from "./config-problem.ts";
import { DATA_DIRECTORY } from "./config-schema.ts";
import { withValue } from "./config-source.ts";
import { findNetwork, networkFileOf, networkOf } from "./network-file.ts";

interface FilledValue {
  readonly value: unknown;
  /** The keys whose values came from the cluster's network document. */
  readonly filled: readonly ConfigPath[];
}

export interface NetworkUse extends FilledValue {
  readonly file: string;
  /** The copy of network.json to save for later starts. Null if no key came from that file. */
  readonly source: NetworkCopy | null;
  /**
   * The state of network.json. `lost` means that the file is needed, but neither the file nor a
   * saved copy is usable.
   */
  readonly state: "whole" | "absent" | "lost" | "copied";
  /** The problem with network.json, if any. */
  readonly problem: ConfigProblem | null;
}

/** The last good copy of network.json. */
export interface NetworkCopy {
  /** The copy is valid only for this cluster and node. */
  readonly cluster: string;
  readonly node: string;
  readonly text: string;
}

/**
 * Fills in the keys that a configuration omits from network.json, before validation. `copy` is used
 * if network.json is missing or damaged.
 */
export function useNetwork(value: unknown, copy: NetworkCopy | null): NetworkUse {
  const directory = valueAt(value, ["paths", "data"]);
  const paths = { data: typeof directory === "string" ? directory : DATA_DIRECTORY };
  const file = networkFileOf(paths);
  const { network, flaw } = findNetwork(paths);
  if (network !== null) return filledFrom(network, { value, file, state: "whole", problem: null });
  const say = (severity: ConfigProblem["severity"], message: string): ConfigProblem => ({
    severity,
    source: file,
    line: null,
    field: "",
    message,
  });
  const nothing = { value, filled: [], file, source: null };
  if (needsNetwork(value)) {
    const why = flaw ?? "does not exist";
    const kept = isOwnCopy(copy, value) ? networkOf(copy.text).network : null;
    if (kept !== null) {
      const problem = say("warning", `${why}; its last good copy is used`);
      return filledFrom(kept, { value, file, state: "copied", problem });
    }
    if (flaw === null && !wasSetUp(value)) return useInitial(value, file);
    if (flaw === null && !existsSync(join(paths.data, "policy-engine"))) {
      const problem = say("error", `${why}, and ${missingDataAdvice(paths.data)}`);
      return { ...nothing, state: "lost", problem: { ...problem, isDataMissing: true } };
    }
    return { ...nothing, state: "lost", problem: say("error", `${why}; ${COPY_ADVICE}`) };
  }
  if (flaw === null) return { ...nothing, state: "absent", problem: null };
  return { ...nothing, state: "absent", problem: say("warning", `${flaw}; ${COPY_ADVICE}`) };
}

/**
 * True if the configuration appears to have been written by `quorate init` or `quorate join`. Those
 * commands write network.json first, so that file should exist.
 */
function wasSetUp(value: unknown): boolean {
  const isListed = ["initialNetwork", "nodes"].some((key) => valueAt(value, [key]) !== undefined);
  return valueAt(value, ["secure"]) === true && !isListed;
}

function missingDataAdvice(directory: string): string {
  return (
    `the node's other data is missing too. If ${directory} is on a separate disk, mount it and ` +
    "run `systemctl restart quorate.target`. If the data is lost, move /etc/quorate away and run " +
    "the command that `quorate token` prints on another node, with --replace"
  );
}

/** Before bootstrap, the addresses can only come from `initialNetwork` in quorate.yaml. */
function useInitial(value: unknown, file: string): NetworkUse {
  const nothing = { value, filled: [], file, source: null, problem: null };
  const initial = valueAt(value, ["initialNetwork"]);
  if (initial === undefined) return { ...nothing, state: "absent" };
  const checked = checkNetwork(initial);
  if (!checked.ok) return { ...nothing, state: "lost" }; // the schema reports the errors
  return { ...nothing, ...withNetwork(value, checked.value), state: "whole" };
}

const COPY_ADVICE = "copy the file from another node";

function filledFrom(
  network: ClusterNetwork,
  { value, ...use }: Pick<NetworkUse, "value" | "file" | "state" | "problem">,
): NetworkUse {
  const whole = withNetwork(value, network);
  const [cluster, node] = [valueAt(value, ["cluster"]), valueAt(value, ["node"])];
  const isUsed = whole.filled.length > 0 && typeof cluster === "string" && typeof node === "string";
  const source = isUsed ? { cluster, node, text: networkText(network) } : null;
  return { ...use, ...whole, source };
}

function isOwnCopy(copy: NetworkCopy | null, value: unknown): copy is NetworkCopy {
  return (
    copy !== null &&
    copy.cluster === valueAt(value, ["cluster"]) &&
    copy.node === valueAt(value, ["node"])
  );
}

/** Adds the missing keys from `network`. Existing keys are not changed. */
export function withNetwork(value: unknown, network: ClusterNetwork): FilledValue {
  const filled: ConfigPath[] = [];
  let whole = value;
  const fill = (path: readonly [string, ...string[]], content: unknown): void => {
    if (!isMissing(whole, path)) return;
    whole = withValue(whole, path, content);
    filled.push(path);
  };
  fill(["nodes"], network.nodes.map(asListed));
  const nodes = nodesOf(whole);
  const isSecure = valueAt(whole, ["secure"]) === true;
  const own = nodes.find(({ name }) => name === valueAt(whole, ["node"]));
  fill(["nats", "servers"], serversOf({ nodes, own, isSecure, port: network.ports.nats }));
  fill(["membership", "links"], linksOf(network, nodes));
  const times = Object.entries(network.times ?? {});
  // Take either all timings from the network document or none, since mixing them with timings from
  // quorate.yaml could give an inconsistent set.
  if (times.every(([key]) => isMissing(value, ["membership", key]))) {
    for (const [key, ms] of times) fill(["membership", key], ms);
  }
  if (isSecure) {
    const everywhere = own?.address.includes(":") === true ? "[::]" : "0.0.0.0";
    fill(["rpc", "listen"], `${everywhere}:${network.ports.control}`);
  }
  return { value: whole, filled };
}

/** True if required keys are missing, so that network.json is needed. */
function needsNetwork(value: unknown): boolean {
  return isMissing(value, ["nodes"]) || isMissing(value, ["nats", "servers"]);
}

type Listed = Pick<NetworkNode, "name" | "address">;

function asListed({ name, address, witness }: NetworkNode): object {
  return { name, address, ...(witness ? { witness } : {}) };
}

interface ServersOptions {
  readonly nodes: readonly Listed[];
  readonly own: Listed | undefined;
  readonly isSecure: boolean;
  readonly port: number;
}

/**
 * Returns the nats-server URLs, with this node's server first. Services reach that server over
 * loopback, so that a change of the machine's address does not disconnect them. Nodes that share a
 * machine each use their own loopback address.
 */
function serversOf({ nodes, own, isSecure, port }: ServersOptions): string[] {
  const scheme = isSecure ? "tls" : "nats";
  const urlOf = (address: string): string =>
    `${scheme}://${address.includes(":") ? `[${address}]` : address}:${port}`;
  const others = nodes.filter((node) => node !== own).map(({ address }) => urlOf(address));
  if (own === undefined) return others;
  const isShared = own.address.startsWith("127.");
  return [urlOf(isShared ? own.address : "127.0.0.1"), ...others];
}

/**
 * Returns the links without the addresses of nodes that quorate.yaml does not list, because such
 * addresses would fail validation.
 */
function linksOf({ links }: ClusterNetwork, nodes: readonly Listed[]): object[] {
  const names = new Set(nodes.map(({ name }) => name));
  return links.map(({ addresses, ...link }) => ({
    ...link,
    addresses: Object.fromEntries(Object.entries(addresses).filter(([name]) => names.has(name))),
  }));
}

/**
 * Returns the configured nodes. Skips malformed entries, because `value` has not been validated
 * yet.
 */
function nodesOf(value: unknown): readonly Listed[] {
  const nodes = valueAt(value, ["nodes"]);
  if (!Array.isArray(nodes)) return [];
  return nodes.filter(
    (node: unknown): node is Listed =>
      typeof valueAt(node, ["name"]) === "string" && typeof valueAt(node, ["address"]) === "string",
  );
}

/**
 * True if the key at `path` is not set. Keys under an empty section, such as a bare `nats:`, also
 * count as not set.
 */
function isMissing(value: unknown, path: readonly string[]): boolean {
  return valueAt(value, path) === undefined && isOpen(value, path);
}

function isOpen(value: unknown, path: readonly string[]): boolean {
  return path.every((_, depth) => {
    const above = valueAt(value, path.slice(0, depth));
    return above === undefined || above === null || isMapping(above);
  });
}

function valueAt(value: unknown, path: readonly string[]): unknown {
  return path.reduce<unknown>(
    (above, key) => (isMapping(above) && Object.hasOwn(above, key) ? above[key] : undefined),
    value,
  );
}

function isMapping(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
