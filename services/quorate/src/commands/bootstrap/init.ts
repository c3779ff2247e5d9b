/** `quorate init` and `quorate join`: create a cluster and add nodes to it. */
import type { JoinClient } from "@quorate/client";
import {
  type Cli,
  CommandFailure,
  EXIT,
  addChangeAction,
  collectValues,
  exitOfCode,
  pollUntil,
} from "@quorate/cli";
import { type QuorateError, isQuorateError } from "@quorate/core";
import type { Command } from "commander";
import { tokenOf } from "../access/token-option.ts";
import { adoptCluster } from "./adopt-cluster.ts";
import { type InitOptions, createCluster } from "./create-cluster.ts";
import { toleranceText } from "./set-initial-pause-tolerance.ts";
import { type JoinOptions, type Joining, joinCluster } from "./join-cluster.ts";
import { type BootstrapMachine, bootstrapMachine } from "./bootstrap-machine.ts";
import { joinCommand } from "./create-join-token.ts";
import { crashReportsAdvice } from "../crash-reports/kernel-support.ts";
import { twoNodesAdvice } from "./two-nodes-advice.ts";

const INIT_HELP = `
Creates a single-node cluster with new keys and certificates, and prints the
command that other machines run to join. Safe to repeat after an interruption.

The cluster property pause-tolerance sets how long a silent node may take to
resume before it is fenced. Its default depends on this machine: 3s on
hardware, 10s on a virtual machine or in a container, 30s in a public cloud.
The timing of an existing cluster is never changed.

--adopt converts a cluster whose addresses, keys and nats-servers are configured
in files into one that manages them itself. Run it on each node in turn;
resources keep running. The old files are kept as *.before-adopt.`;

const JOIN_HELP = `
HOST is any node of the cluster. Run \`quorate token\` on a node to get the full
command. --token - asks for the token, or reads it from standard input, so that
ps does not show it. Safe to repeat after an interruption.

When the second node joins, the cluster property two-node is set to true, unless
it has a value. It takes effect while there are two nodes and no witness.`;

const SINGLE_PROCESS_HELP = "run all services in one process, which needs less memory";

export function addInitCommands(
  program: Command,
  cli: Cli,
  machine: () => BootstrapMachine = bootstrapMachine,
): void {
  const initCommand = program
    .command("init")
    .description("create a cluster on this machine for others to join")
    .option("--cluster <name>", "cluster name (default: quorate)")
    .option("--node <name>", "node name (default: the host name)")
    .option("--address <address>", "address at which other nodes reach this one")
    .option("--link <name=address>", "address on an additional network (repeatable)", collectValues)
    .option("--pause-tolerance <time>", "how long a node may pause (default: by platform)")
    .option("--single-process", SINGLE_PROCESS_HELP)
    .option("--adopt", "convert this node's cluster, which is configured in files")
    .addHelpText("after", INIT_HELP);
  addChangeAction(cli, initCommand, (on, options: GivenInitOptions) =>
    options.adopt === true ? adoption(on, options, machine()) : init(on, options, machine()),
  );
  const joining = program
    .command("join <host[:port]>")
    .description("add this machine to a running cluster")
    .requiredOption("--token <token>", "join token from `quorate init` or `quorate token`")
    .option("--node <name>", "node name (default: the host name)")
    .option("--address <address>", "address at which other nodes reach this one")
    .option("--link <name=address>", "address on an additional network (repeatable)", collectValues)
    .option("--replace", "replace the existing node of the same name")
    .option("--witness", "join as a witness, which votes but runs no resources")
    .option("--single-process", SINGLE_PROCESS_HELP)
    .option("--force", "join even if the preflight checks find errors")
    .addHelpText("after", JOIN_HELP);
  addChangeAction(cli, joining, (on, host: string, options: JoinOptions) =>
    join(on, host, { options, machine: machine(), version: program.version() ?? "" }),
  );
}

interface GivenInitOptions extends InitOptions {
  readonly adopt?: boolean;
}

async function init(cli: Cli, options: InitOptions, machine: BootstrapMachine): Promise<number> {
  const { cluster, node, network, tolerance } = await createCluster(cli, options, machine);
  const { command, until, expiresAt } = await joinCommand(cli);
  cli.note({ cluster, node, command, expiresAt, pauseTolerance: tolerance });
  cli.print(`The cluster ${cluster} is running on ${node}. To add a machine, run this on it:`);
  cli.print(`\n  ${command}\n`);
  cli.printText(`The token is valid until ${until}; \`quorate token\` prints a new one.`);
  cli.printText(`\n${toleranceText(tolerance)}`);
  const advice = tolerance.source === "existing" ? null : await crashReportsAdvice();
  if (advice !== null) cli.printText(`\n${advice}`);
  for (const warning of await machine.firewallWarnings(network, node)) {
    cli.environment.writeError(`WARNING: ${warning}\n`);
  }
  return EXIT.ok;
}

async function adoption(
  cli: Cli,
  { cluster: name, node: own, address, link, pauseTolerance, singleProcess }: InitOptions,
  machine: BootstrapMachine,
): Promise<number> {
  if (pauseTolerance !== undefined) {
    const advice = `run \`quorate property set pause-tolerance=${pauseTolerance}\` afterwards`;
    throw new CommandFailure(EXIT.usage, `--adopt does not change the cluster's timing: ${advice}`);
  }
  if ([name, own, address, link, singleProcess].some((given) => given !== undefined)) {
    throw new CommandFailure(
      EXIT.usage,
      "--adopt reads its settings from quorate.yaml: omit --cluster, --node, --address, --link and --single-process",
    );
  }
  const { cluster, node, left } = await adoptCluster(cli, machine);
  cli.note({ cluster, node, left });
  if (left.length > 0) {
    cli.printText(`${node} is ready. Run the same command on ${left.join(", ")}`);
    return EXIT.ok;
  }
  cli.printText(`The cluster ${cluster} now manages its own addresses and keys, and is encrypted.`);
  // nats-server has just restarted, so the cluster may still be electing a leader
  const invitation = await pollUntil(() => joinCommand(cli), { seconds: ELECTION_SECONDS });
  if (invitation === null) {
    cli.printText("To add a machine, run `quorate token` for a join command.");
    return EXIT.ok;
  }
  const { command, expiresAt } = invitation;
  cli.note({ command, expiresAt });
  cli.print(`To add a machine, run this on it:\n\n  ${command}\n`);
  return EXIT.ok;
}

async function join(
  cli: Cli,
  host: string,
  own: Pick<Joining, "options" | "machine" | "version">,
): Promise<number> {
  const { options } = own;
  const given = await tokenOf(cli, options.token);
  const { pinnedAuthority, readToken } = await import("@quorate/runtime");
  const { connectToJoin } = await import("@quorate/client");
  const address = addressOf(host);
  let calls: JoinClient | null = null;
  try {
    const authority = await pinnedAuthority(address, readToken(given));
    calls = connectToJoin(address, authority);
    const asked = { calls, host: hostOf(address), options: { ...options, token: given } };
    const { cluster, node, online, twoNodes } = await joinCluster(cli, { ...own, ...asked });
    cli.note({ cluster, node, online, twoNodes });
    for (const text of twoNodes === null ? [] : twoNodesAdvice(twoNodes)) cli.printText(text);
    cli.printText(`${node} has joined the cluster ${cluster}. Online: ${online.join(", ")}`);
    return EXIT.ok;
  } catch (error) {
    throw isQuorateError(error) ? refusal(error, address) : error;
  } finally {
    calls?.close();
  }
}

/**
 * Converts an error from the cluster into a CommandFailure. This suppresses the usual advice for
 * the error code, which assumes that this machine is already a node.
 */
function refusal({ code, message }: QuorateError, address: string): CommandFailure {
  const isNoControlPort = code === "QUORATE_DISCONNECTED" && /SSL|TLS/.test(message);
  const text = isNoControlPort
    ? `${address} is not a node's control port (the default is ${CONTROL_PORT})`
    : message;
  return new CommandFailure(exitOfCode(code), text);
}

const ELECTION_SECONDS = 30;
const CONTROL_PORT = 7_421;

/** Appends the default port if there is none. Accepts an IPv6 address without brackets. */
function addressOf(host: string): string {
  if (/^[^:]*:\d+$|^\[.*\]:\d+$/.test(host)) return host;
  const isBare = host.includes(":") && !host.startsWith("[");
  return `${isBare ? `[${host}]` : host}:${CONTROL_PORT}`;
}

function hostOf(address: string): string {
  return address.replace(/:\d+$/, "").replace(/^\[(.*)\]$/, "$1");
}
