/** Finds the reasons why a node cannot get a copy of a database. */
import type { NodeName } from "@quorate/core";
import { bytesText, isInNetwork } from "@quorate/health";
import type { DebianCluster } from "../job.ts";
import { type DebianServer, LOCAL, clusterOf, versionOf } from "../layout.ts";
import type { Installation, MachineSurvey, PlaceSurvey } from "../survey.ts";

export interface SurveyedNode {
  readonly node: NodeName;
  readonly machine: MachineSurvey;
  readonly place: PlaceSurvey;
}

/** The compiler is a separate package, and no data needs it. */
const OPTIONAL_LIBRARY = /^llvmjit/;
const LISTED_MAX = 5;

export function installationOf(
  { installations }: MachineSurvey,
  server: DebianServer,
): Installation | undefined {
  return installations.find(({ version }) => version === versionOf(clusterOf(server)));
}

/** A physical copy works only where the data is read exactly as it was written. */
export function differences(
  one: SurveyedNode,
  model: SurveyedNode,
  server: DebianServer,
): string[] {
  const own = installationOf(one.machine, server);
  const wanted = installationOf(model.machine, server);
  const version = versionOf(clusterOf(server));
  if (own === undefined)
    return [
      `${one.node} lacks PostgreSQL ${version}. Run \`apt install postgresql-${version}\` there`,
    ];
  if (wanted === undefined) return [];
  const reasons: string[] = [];
  const compare = (subject: string, here: string, there: string): void => {
    if (here !== there)
      reasons.push(`${subject}: ${one.node} has ${here}, but ${model.node} has ${there}`);
  };
  compare("the architectures differ", one.machine.architecture, model.machine.architecture);
  compare("the collations differ, which would corrupt indexes", own.collation, wanted.collation);
  const lacking = (node: NodeName, { libraries }: Installation, other: Installation): void => {
    const names = other.libraries.filter((name) => !libraries.includes(name));
    const needed = names.filter((name) => !OPTIONAL_LIBRARY.test(name));
    if (needed.length > 0)
      reasons.push(`${node} lacks the libraries ${listed(needed)}. Install their packages there`);
  };
  lacking(one.node, own, wanted);
  lacking(model.node, wanted, own);
  return reasons;
}

export function missingLocales(
  { node, machine }: SurveyedNode,
  needed: readonly string[],
): string[] {
  const plain = (name: string): string => name.toLowerCase().replaceAll("-", "");
  const present = new Set(["c", "posix", ...machine.locales.map(plain)]);
  const missing = [...new Set(needed)].filter((name) => name !== "" && !present.has(plain(name)));
  return missing.map((name) => `${node} lacks the locale ${name}. Generate it there`);
}

/** Returns the node's own address in the network of the floating address. */
export function ownAddress(
  { networks }: MachineSurvey,
  network: { readonly address: string; readonly prefix: number },
): string | undefined {
  return networks.find(({ address }) => isInNetwork(address, network))?.address;
}

/** Returns Debian's empty default server, if it has the port or the path of the database. */
export function displacedOn(
  { clusters }: MachineSurvey,
  server: DebianServer,
): DebianCluster | undefined {
  return clusters.find((one) => isDisplaceable(one) && isInTheWay(one, server));
}

/** The obstacles to making the data directory on a node, and to running the server there. */
export function placeRefusals(one: SurveyedNode, server: DebianServer, bytes: number): string[] {
  const { node, machine, place } = one;
  const { dataDirectory, configDirectory, port } = server;
  const displaced = displacedOn(machine, server);
  const reasons = portRefusals(one, server);
  if ((place.data?.length ?? 0) > 0 && displaced?.dataDirectory !== dataDirectory)
    reasons.push(`${node} already has ${dataDirectory}. If you do not need it, move it away`);
  const isReusable = place.config?.includes(LOCAL.disk) || displaced?.name === clusterOf(server);
  if ((place.config?.length ?? 0) > 0 && !isReusable)
    reasons.push(`${node} already has ${configDirectory}. If you do not need it, move it away`);
  const isKnown = machine.clusters.some((other) => other.port === port && other.isRunning);
  if (machine.listeningPorts.includes(port) && !isKnown)
    reasons.push(`another program listens on port ${port} of ${node}. Stop it, or use --port`);
  if (place.hasUnfinishedCopy)
    reasons.push(`${node} has the unfinished copy ${dataDirectory}.new. Remove it`);
  if (place.layoutFault !== null) reasons.push(`on ${node}, ${place.layoutFault}`);
  if (place.freeBytes < bytes) {
    const room = `${bytesText(place.freeBytes)} free, and needs ${bytesText(bytes)}`;
    reasons.push(`the disk of ${dataDirectory} on ${node} has ${room}`);
  }
  if (place.missingFiles.length > 0) {
    const files = listed(place.missingFiles);
    reasons.push(`${node} lacks ${files}, which the settings name. Use \`quorate file push\``);
  }
  return reasons;
}

/** A server that is stopped and not started at boot leaves its port free. */
export function portRefusals({ node, machine }: SurveyedNode, server: DebianServer): string[] {
  const displaced = displacedOn(machine, server);
  return machine.clusters
    .filter((one) => one !== displaced && one.name !== clusterOf(server))
    .filter((one) => one.port === server.port && (one.isRunning || one.startMode === "auto"))
    .map(
      ({ name, port, isEmpty }) =>
        `the server ${name} on ${node} has port ${port}${isEmpty ? "" : ", and is in use"}. ` +
        `Choose another with --port, or adopt it: --adopt ${name} --from ${node}`,
    );
}

function isDisplaceable({ name, isEmpty }: DebianCluster): boolean {
  return name.endsWith("/main") && isEmpty;
}

function isInTheWay(one: DebianCluster, server: DebianServer): boolean {
  const mayRun = one.isRunning || one.startMode !== "disabled";
  return one.dataDirectory === server.dataDirectory || (one.port === server.port && mayRun);
}

export function listed(names: readonly string[]): string {
  const more = names.length - LISTED_MAX;
  return `${names.slice(0, LISTED_MAX).join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
}
