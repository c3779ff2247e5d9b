/** `quorate database create`: sets up a new replicated PostgreSQL, or adopts a running server. */
import { randomBytes } from "node:crypto";
import { type Cib, clusterOption, configurationOf, findById } from "@quorate/cib";
import {
  type Cli,
  CommandFailure,
  EXIT,
  addChangeAction,
  fetchCib,
  readSecretInput,
} from "@quorate/cli";
import type { NodeName } from "@quorate/core";
import {
  type CreateRequest,
  DEFAULT_PORT,
  type MachineSurvey,
  OWNER,
  debianServer,
  filesToProvide,
  findDatabases,
  namesOf,
  planCreate,
  versionOf,
} from "@quorate/database";
import { isInNetwork } from "@quorate/health";
import { scramVerifier } from "@quorate/runtime";
import type { ClusterStatus, ResourceStatus } from "@quorate/wire";
import type { Command } from "commander";
import { askNode, askNodes } from "./ask-nodes.ts";
import { type CreateFlags, checkCreateInput, withCreateFlags } from "./create-options.ts";
import { isInService, knownNode, memberNames } from "./read-situation.ts";
import { newJobId, refuse, requireNoRun, startWork } from "./start-work.ts";

type Origin = Pick<CreateRequest, "server" | "origin">;

const MAJOR_MIN = 14;
const HELP = `
Every node gets a copy. A new database has a role and a database of this name.
The work continues if this command goes away, and halts if a node does: see
\`quorate database resume\` and \`abort\`. No existing directory is deleted.`;

export function addDatabaseCreate(parent: Command, cli: Cli): void {
  const command = parent
    .command("create")
    .description("set up a replicated PostgreSQL, or adopt a running server")
    .argument("<name>", "the name of the database, and of its resource")
    .addHelpText("after", HELP);
  addChangeAction(cli, withCreateFlags(command), create);
}

async function create(cli: Cli, name: string, flags: CreateFlags): Promise<number> {
  checkCreateInput(name, flags);
  const password = flags.adopt === undefined ? await choosePassword(cli, flags) : "";
  const client = await cli.client();
  await requireNoRun(cli);
  const [cib, status] = await Promise.all([fetchCib(client, { latest: true }), client.status()]);
  const members = memberNames(status);
  const asked = members.includes(status.node) ? status.node : members[0]!;
  const source = knownNode(flags.from ?? asked, members);
  const obstacles = clusterObstacles(name, { cib, status });
  if (obstacles.length > 0) refuse(obstacles);
  // Fails where the cluster would share no secret or file
  await client.wouldSetSecret({ name: namesOf(name).secret, value: "x", by: cli.environment.user });

  const { address } = flags.address;
  const readAddress = flags.readAddress?.address ?? null;
  const probed = [address, ...(readAddress === null ? [] : [readAddress])];
  const machines = await askNodes(cli, members, "machine", { probed });
  const machine = machines[members.indexOf(source)]!;
  const { server, origin } =
    flags.adopt === undefined
      ? newOrigin(name, { flags, source, machine, password })
      : await adoptedOrigin(cli, flags.adopt, { source, machine });
  const rival = findDatabases(cib).find(
    (one) => one.server.port === server.port || one.server.dataDirectory === server.dataDirectory,
  );
  if (rival !== undefined)
    refuse([`the database ${rival.name} has the same port or directory. A new one needs --port`]);
  const files = origin.kind === "adopted" ? filesToProvide(server, origin.survey) : [];
  const places = await askNodes(cli, members, "place", { server, files });
  const prefix =
    flags.address.prefix ??
    machine.networks.find((network) => isInNetwork(address, network))?.prefix ??
    refuse([`${source} has no address in the network of ${address}`]);
  const plan = planCreate({
    id: newJobId(),
    name,
    server,
    address,
    prefix,
    readAddress,
    isSynchronous: flags.asynchronous !== true,
    rewinds: flags.rewind,
    source,
    origin,
    nodes: members.map((node, at) => ({ node, machine: machines[at]!, place: places[at]! })),
  });
  const onStart = (): void => {
    if (password === "" || flags.passwordStdin) return;
    cli.printLine(`Password of the role ${name}, shown only now: ${password}`);
    cli.note({ password });
  };
  const exit = await startWork(cli, plan, { ...flags, onStart });
  if (exit !== EXIT.ok || flags.dryRun || flags.detach) return exit;
  const urlAt = (ip: string): string => {
    const host = `${ip.includes(":") ? `[${ip}]` : ip}${server.port === DEFAULT_PORT ? "" : `:${server.port}`}`;
    return origin.kind === "new" ? `postgresql://${name}@${host}/${name}` : `postgresql://${host}`;
  };
  cli.printLine(`${name} is ready: ${urlAt(address)}`);
  if (readAddress !== null) cli.printLine(`For reading: ${urlAt(readAddress)}`);
  if (origin.kind === "adopted") cli.printLine("Only clients of that address follow a failover.");
  cli.note({ url: urlAt(address), readUrl: readAddress && urlAt(readAddress) });
  return exit;
}

async function choosePassword(cli: Cli, { passwordStdin }: CreateFlags): Promise<string> {
  if (!passwordStdin) return randomBytes(16).toString("hex");
  const password = await readSecretInput(cli.environment, "Password: ");
  if (password !== "" && !/\p{Cc}/u.test(password)) return password;
  throw new CommandFailure(EXIT.usage, "the password must be one line of text, and not be empty");
}

function clusterObstacles(
  name: string,
  { cib, status }: { readonly cib: Cib; readonly status: ClusterStatus },
): readonly string[] {
  const { clone, address, readAddress, placement } = namesOf(name);
  const isDevice = (one: ResourceStatus): boolean =>
    one.agent?.class === "stonith" || one.children.some(isDevice);
  const hasWatchdog = !/^0*[a-z]*$/.test(clusterOption(cib, "stonith-watchdog-timeout") ?? "");
  const canFence =
    status.options.stonithEnabled && (hasWatchdog || status.resources.some(isDevice));
  const members = memberNames(status);
  return [
    ...[name, clone, address, readAddress, placement]
      .filter((id) => findById(configurationOf(cib.root), id) !== null)
      .slice(0, 1)
      .map((id) => `the configuration already has ${id}. Choose another name`),
    ...(canFence ? [] : ["a database needs fencing, or it can get two primaries: docs/fencing.md"]),
    ...(status.options.maintenanceMode ? ["the cluster is in maintenance. End that first"] : []),
    ...(status.options.symmetricCluster ? [] : ["symmetric-cluster is off, so no copy would run"]),
    ...status.nodes
      .filter((one) => members.includes(one.name) && !isInService(one))
      .map((one) => `${one.name} is ${one.state}, and every node must be in service`),
  ];
}

interface Source {
  readonly source: NodeName;
  readonly machine: MachineSurvey;
}

function newOrigin(
  name: string,
  { flags, source, machine, password }: Source & { flags: CreateFlags; password: string },
): Origin {
  const versions = machine.installations.map(({ version }) => version);
  const version = flags.major ?? versions.toSorted((a, b) => Number(b) - Number(a))[0];
  if (version === undefined)
    refuse([`${source} lacks PostgreSQL. Run \`apt install postgresql\` on each node`]);
  requireSupported(version);
  return {
    server: debianServer(`${version}/${name}`, flags.port ?? DEFAULT_PORT),
    origin: { kind: "new", locale: flags.locale ?? "C.UTF-8", verifier: scramVerifier(password) },
  };
}

async function adoptedOrigin(cli: Cli, name: string, { source, machine }: Source): Promise<Origin> {
  requireSupported(versionOf(name));
  const cluster = machine.clusters.find((one) => one.name === name);
  const present = machine.clusters.map((one) => one.name).join(", ") || "none";
  if (cluster === undefined) refuse([`${source} has no server ${name}. It has: ${present}`]);
  if (cluster.owner !== OWNER) refuse([`${name} on ${source} must belong to the user ${OWNER}`]);
  if (!cluster.isRunning) refuse([`${name} on ${source} is not running. Start it`]);
  if (!/^(?:\/[\w.@+-]+)+$/.test(cluster.dataDirectory))
    refuse([`the path ${cluster.dataDirectory} may have only letters, digits and . @ + - _`]);
  const server = debianServer(name, cluster.port, cluster.dataDirectory);
  const survey = await askNode(cli, source, "source", { server });
  // Such a server may restart before a copy has shown that the files work
  const mayRestart = survey.settings["listen_addresses"]?.value !== "*";
  const complaint = mayRestart ? await askNode(cli, source, "trial", { server, files: [] }) : null;
  return { server, origin: { kind: "adopted", cluster, survey, complaint } };
}

function requireSupported(version: string): void {
  if (!/^\d+$/.test(version) || Number(version) < MAJOR_MIN)
    refuse([`expected PostgreSQL ${MAJOR_MIN} or later, but the version is ${version}`]);
}
