/** Checks a configuration against this machine's addresses, directories, programs and cluster. */
import { stat } from "node:fs/promises";
import { isIP } from "node:net";
import { networkInterfaces } from "node:os";
import { XML_LIMITS, XML_TEXT } from "@quorate/cib";
import type { CliEnvironment } from "@quorate/cli";
import { agentsMissingHere, checkText, programsMissingHere } from "@quorate/agent-discovery";
import { listWarning } from "@quorate/policy-engine";
import { mayRunOn, preflightNeeds } from "@quorate/health";
import type { ConfigPath, ConfigProblem, ConfigReading, QuorateConfig } from "@quorate/runtime";
import { badInputText, decodeText, isBadInput, readBytes } from "@quorate/runtime/input";

type Found = Parameters<ConfigReading["locate"]>;

export async function machineProblems(
  reading: ConfigReading,
  environment: CliEnvironment,
): Promise<ConfigProblem[]> {
  const { config } = reading;
  if (config === null) return [];
  const found = [
    ...foreignAddresses(config),
    ...(await missingDirectories(config)),
    ...(await clusterProblems(config)),
    ...(await missingPrograms(config, environment)),
  ];
  return found
    .filter(([{ path }]) => reading.holds(path))
    .map(([note, severity]) => reading.locate(note, severity));
}

/**
 * Warns about configured addresses that this machine does not have. That happens if quorate.yaml
 * was copied from another node and still names that node.
 */
function foreignAddresses({ node, nodes, membership }: QuorateConfig): Found[] {
  const interfaces = Object.values(networkInterfaces()).flatMap((all = []) => all);
  const own = new Set(interfaces.map(({ address }) => address));
  const found: Found[] = [];
  const check = (address: string | undefined, path: ConfigPath): void => {
    if (address === undefined || isIP(address) === 0 || isOwn(address, own)) return;
    const advice = `is "node" correct, and is the network up?`;
    found.push([{ path, message: `this machine does not have ${address}; ${advice}` }, "warning"]);
  };
  const index = nodes.findIndex(({ name }) => name === node);
  check(nodes[index]?.address, ["nodes", index, "address"]);
  for (const [at, { addresses }] of membership.links.entries()) {
    check(addresses[node], ["membership", "links", at, "addresses", node]);
  }
  return found;
}

function isOwn(address: string, own: ReadonlySet<string>): boolean {
  return address.startsWith("127.") || own.has(address);
}

async function missingDirectories({ paths }: QuorateConfig): Promise<Found[]> {
  const named: (readonly [directory: string, path: ConfigPath])[] = [
    [paths.ocfRoot, ["paths", "ocfRoot"]],
    ...paths.ocfAgents.map((directory, at) => [directory, ["paths", "ocfAgents", at]] as const),
    ...paths.fenceAgents.map((directory, at) => [directory, ["paths", "fenceAgents", at]] as const),
  ];
  const found: Found[] = [];
  for (const [directory, path] of named) {
    const isDirectory = await stat(directory).then(
      (state) => state.isDirectory(),
      () => false,
    );
    if (!isDirectory)
      found.push([{ path, message: `there is no directory ${directory}` }, "warning"]);
  }
  return found;
}

/**
 * Finds the agents and programs that the resources need and this machine lacks. Uses the running
 * cluster's CIB if it is available, and otherwise the initial CIB.
 */
async function missingPrograms(
  { node, nodes, paths, policyEngine }: QuorateConfig,
  environment: CliEnvironment,
): Promise<Found[]> {
  const { initialCib } = policyEngine;
  const text =
    (await runningCib(paths.run, environment)) ??
    (initialCib === null ? null : await readXml(initialCib).catch(() => null));
  const cib = text === null ? null : checkText(text, true).cib;
  if (cib === null) return [];
  const isWitness = nodes.some(({ name, witness }) => name === node && witness === true);
  const needs = preflightNeeds(cib, []).agents.filter((one) => !isWitness && mayRunOn(one, node));
  const messages = [
    ...(await agentsMissingHere(environment, needs)),
    ...(await programsMissingHere(environment, cib.root)),
  ];
  return messages.map((message) => [{ path: ["paths", "ocfAgents"], message }, "warning"]);
}

/** Returns the running CIB, or null if the local policy-engine is down or does not answer. */
async function runningCib(run: string, environment: CliEnvironment): Promise<string | null> {
  const { exists, serviceAddress } = await import("@quorate/runtime");
  const address = serviceAddress(run, "policy-engine");
  if (!(await exists(address.replace(/^unix:/, "")))) return null;
  try {
    const client = await environment.connect(address);
    return (await client.cibQuery("all").finally(() => client.close())).xml;
  } catch {
    return null; // an unreachable service is not a configuration problem
  }
}

async function readXml(file: string): Promise<string> {
  return decodeText(await readBytes(file, XML_LIMITS.lengthMax), XML_TEXT);
}

/**
 * If the cluster is not bootstrapped yet, checks the initial CIB. Otherwise compares the `nodes`
 * list in quorate.yaml with the member list stored on this node.
 */
async function clusterProblems(config: QuorateConfig): Promise<Found[]> {
  const { readRoster } = await import("@quorate/runtime");
  const roster = await readRoster(config.paths).catch(() => null);
  const names = roster?.names ?? null;
  if (names === null) return initialCibProblems(config);
  const listed = config.nodes.map(({ name }) => name);
  const members = [...names, ...(roster?.learners ?? [])];
  const message = listWarning(config.node, { listed, members });
  return message === "" ? [] : [[{ path: ["nodes"], message }, "warning"]];
}

async function initialCibProblems({ policyEngine }: QuorateConfig): Promise<Found[]> {
  const { initialCib: file } = policyEngine;
  if (file === null) return [];
  const path = ["policyEngine", "initialCib"];
  let text: string;
  try {
    text = await readXml(file);
  } catch (error) {
    const message = isBadInput(error) ? badInputText(file, error) : `${file} cannot be read`;
    return [[{ path, message }, "error"]];
  }
  const errors = checkText(text, true).issues.filter(({ severity }) => severity === "error");
  if (errors.length === 0) return [];
  const advice = `see: quorate cib verify --live ${file}`;
  return [[{ path, message: `${file} is not a valid CIB for a live cluster; ${advice}` }, "error"]];
}
