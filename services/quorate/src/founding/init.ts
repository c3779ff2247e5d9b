/** `quorate init` and `join`: a cluster is made, and grows. */
import type { JoinClient } from "@quorate/client";
import { type Cli, CommandFailure, EXIT, addToldChange, exitOfCode, lookUntil } from "@quorate/cli";
import { type QuorateError, isQuorateError } from "@quorate/core";
import type { Command } from "commander";
import { adoptCluster } from "./adopt-cluster.ts";
import { type InitOptions, foundCluster } from "./found-cluster.ts";
import { toleranceText } from "./initial-tolerance.ts";
import { type JoinOptions, type Joining, joinCluster } from "./join-cluster.ts";
import { type FoundingMachine, foundingMachine } from "./machine.ts";
import { joinCommand } from "./join-command.ts";

const INIT_HELP = `
Makes a cluster of this machine, with keys and certificates of its own, and prints the command with
which other machines join. May be repeated: it goes on where it was interrupted.

The cluster property pause-tolerance says how long a silent node may take to resume before it is
fenced. Its default depends on this machine: 3s on hardware, 10s on a virtual machine or in a
container, 30s in a public cloud. The timing of an existing cluster is never changed.

--adopt makes such a cluster of one whose addresses, keys and nats-servers are configured in files. Run
it on one node after the other; nothing stops. The files of before stay beside the new ones, as
*.before-adopt.`;
const JOIN_HELP = `
HOST is any node of the cluster. \`quorate token\`, on a node, prints the whole command. May be
repeated: it goes on where it was interrupted. The token can also come from standard input (--token -).`;

export function addInitCommands(
  program: Command,
  cli: Cli,
  machine: () => FoundingMachine = foundingMachine,
): void {
  const collect = (value: string, before: readonly string[] = []): readonly string[] => [
    ...before,
    value,
  ];
  const making = program
    .command("init")
    .description("make a cluster of this machine, which others can join")
    .option("--cluster <name>", "name of the cluster (default: quorate)")
    .option("--node <name>", "name of this machine in the cluster (default: its host name)")
    .option("--address <address>", "address under which the others reach it")
    .option("--link <name=address>", "its address in a further network; may be repeated", collect)
    .option("--pause-tolerance <time>", "how long a node may pause (default: by platform)")
    .option("--adopt", "take over the cluster of this node, which has its addresses in files")
    .addHelpText("after", INIT_HELP);
  addToldChange(cli, making, (on, options: GivenInitOptions) =>
    options.adopt === true ? adoption(on, options, machine()) : init(on, options, machine()),
  );
  const joining = program
    .command("join <host[:port]>")
    .description("make this machine a node of a cluster that runs")
    .requiredOption("--token <token>", "what `quorate init` or `quorate token` printed")
    .option("--node <name>", "name of this machine in the cluster (default: its host name)")
    .option("--address <address>", "address under which the others reach it")
    .option("--link <name=address>", "its address in a further network; may be repeated", collect)
    .option("--replace", "this machine takes the place of the one that had its name")
    .option("--witness", "it votes, and runs nothing")
    .option("--force", "join although something is wrong with this machine")
    .addHelpText("after", JOIN_HELP);
  addToldChange(cli, joining, (on, host: string, options: JoinOptions) =>
    join(on, host, { options, machine: machine(), version: program.version() ?? "" }),
  );
}

interface GivenInitOptions extends InitOptions {
  readonly adopt?: boolean;
}

async function init(cli: Cli, options: InitOptions, machine: FoundingMachine): Promise<number> {
  const { cluster, node, tolerance } = await foundCluster(cli, options, machine);
  const { command, until, expiresAt } = await joinCommand(cli);
  cli.note({ cluster, node, command, expiresAt, pauseTolerance: tolerance });
  cli.print(`The cluster ${cluster} runs on ${node}. On each machine that is to join it, run:`);
  cli.print(`\n  ${command}\n`);
  cli.printText(`That counts until ${until}; \`quorate token\` prints a new one.`);
  cli.printText(`\n${toleranceText(tolerance)}`);
  return EXIT.ok;
}

async function adoption(
  cli: Cli,
  { cluster: name, node: own, address, link, pauseTolerance }: InitOptions,
  machine: FoundingMachine,
): Promise<number> {
  if (pauseTolerance !== undefined) {
    const advice = `run \`quorate property set pause-tolerance=${pauseTolerance}\` afterwards`;
    throw new CommandFailure(EXIT.usage, `--adopt does not change the cluster's timing: ${advice}`);
  }
  if ([name, own, address, link].some((given) => given !== undefined)) {
    throw new CommandFailure(EXIT.usage, "--adopt takes all else from the files of the node");
  }
  const { cluster, node, left } = await adoptCluster(cli, machine);
  cli.note({ cluster, node, left });
  if (left.length > 0) {
    cli.printText(`${node} is ready. Run the same command on ${left.join(", ")}`);
    return EXIT.ok;
  }
  cli.printText(`The cluster ${cluster} has its addresses and keys itself, and is encrypted.`);
  // The bus has just restarted, so the cluster may still be electing a leader
  const invitation = await lookUntil(() => joinCommand(cli), { seconds: ELECTION_SECONDS });
  if (invitation === null) {
    cli.printText("`quorate token` prints the command with which another machine joins it.");
    return EXIT.ok;
  }
  const { command, expiresAt } = invitation;
  cli.note({ command, expiresAt });
  cli.print(`Another machine joins it with:\n\n  ${command}\n`);
  return EXIT.ok;
}

async function join(
  cli: Cli,
  host: string,
  own: Pick<Joining, "options" | "machine" | "version">,
): Promise<number> {
  const { options } = own;
  const typed = options.token === "-" ? await cli.environment.readInput() : options.token;
  const given = typed.trim();
  const { pinnedAuthority, readToken } = await import("@quorate/runtime");
  const { connectToJoin } = await import("@quorate/client");
  const address = addressOf(host);
  let calls: JoinClient | null = null;
  try {
    const authority = await pinnedAuthority(address, readToken(given));
    calls = connectToJoin(address, authority);
    const asked = { calls, host: hostOf(address), options: { ...options, token: given } };
    const { cluster, node, online } = await joinCluster(cli, { ...own, ...asked });
    cli.note({ cluster, node, online });
    cli.printText(`${node} belongs to the cluster ${cluster}. Online: ${online.join(", ")}`);
    return EXIT.ok;
  } catch (error) {
    throw isQuorateError(error) ? refusal(error, address) : error;
  } finally {
    calls?.close();
  }
}

/**
 * The message says what to do. What is advised elsewhere is about a cluster that this machine is
 * in.
 */
function refusal({ code, message }: QuorateError, address: string): CommandFailure {
  const isNoControlPort = code === "QUORATE_DISCONNECTED" && /SSL|TLS/.test(message);
  const text = isNoControlPort
    ? `${address} is not the control port of a node, which is ${CONTROL_PORT} unless it was changed`
    : message;
  return new CommandFailure(exitOfCode(code), text);
}

const ELECTION_SECONDS = 30;
const CONTROL_PORT = 7_421;

/** An IPv6 address may stand without brackets. */
function addressOf(host: string): string {
  if (/^[^:]*:\d+$|^\[.*\]:\d+$/.test(host)) return host;
  const isBare = host.includes(":") && !host.startsWith("[");
  return `${isBare ? `[${host}]` : host}:${CONTROL_PORT}`;
}

function hostOf(address: string): string {
  return address.replace(/:\d+$/, "").replace(/^\[(.*)\]$/, "$1");
}
