/**
 * `quorate login` and `quorate context`: clusters that are controlled from this machine, which is
 * no node of them.
 */
import { hostname } from "node:os";
import {
  type Cli,
  CommandFailure,
  type ContextList,
  EXIT,
  addToldChange,
  readContexts,
  withPort,
  writeContexts,
} from "@quorate/cli";
import type { Command } from "commander";

/** Means this machine, where a context is named. */
const LOCAL = "local";

export function addContextCommands(program: Command, cli: Cli): void {
  const entering = program
    .command("login <host>")
    .description(
      "control a cluster from this machine; the command is printed by `quorate user add` on a node",
    )
    .requiredOption("--token <token>", "proves who you are, once")
    .option("--name <name>", "of the context (default: the name of the cluster)");
  addToldChange(cli, entering, login);
  const context = program.command("context").description("the clusters that you have logged in to");
  context
    .command("list")
    .description("show them; commands without --connect go to the one with a *")
    .action(cli.action(() => list(cli)));
  const choice = context
    .command("use <name>")
    .description(`the cluster that commands go to; ${LOCAL}: this machine`);
  addToldChange(cli, choice, use);
  const removal = context
    .command("remove <name>")
    .description("forget a cluster, and the key for it");
  addToldChange(cli, removal, remove);
}

interface LoginOptions {
  readonly token: string;
  readonly name?: string;
}

async function login(cli: Cli, host: string, { token, name }: LoginOptions): Promise<number> {
  const { env } = cli.environment;
  const known = await readContexts(env); // before the token is spent
  const { makeUserCertificate, pinnedAuthority, readToken } = await import("@quorate/runtime");
  const { logIn } = await import("@quorate/client");
  const address = withPort(host);
  const content = readToken(token);
  const ca = await pinnedAuthority(address, content);
  const { certificate, key } = await makeUserCertificate(content.name.split(" ")[0] || "user");
  const answer = await logIn({ address, tls: { ca, certificate, key }, token, from: hostname() });
  const { cluster, user } = answer;
  const label = name ?? cluster;
  if (label === LOCAL)
    throw new CommandFailure(EXIT.usage, `"${LOCAL}" means this machine: choose another --name`);
  const addresses = [address, ...answer.addresses.filter((one) => one !== address)];
  const context = { cluster, user, addresses, ca, certificate, key };
  await writeContexts(env, { present: label, contexts: { ...known.contexts, [label]: context } });
  cli.note({ cluster, user, context: label });
  cli.printText(
    `You control the cluster ${cluster} as ${user}, with \`quorate status\` and all commands that need no node.`,
  );
  cli.printText(`\`quorate context use ${LOCAL}\` goes back to this machine.`);
  return EXIT.ok;
}

async function list(cli: Cli): Promise<number> {
  const { present, contexts } = await readContexts(cli.environment.env);
  const rows = Object.entries(contexts).map(([name, { cluster, user, addresses }]) => [
    `${name === present ? "*" : " "} ${name}`,
    cluster,
    user,
    addresses[0] ?? "",
  ]);
  if (rows.length === 0) {
    cli.printText(
      "You have not logged in to any cluster. `quorate user add` on a node prints the command for that.",
    );
    return EXIT.ok;
  }
  const all = [["  NAME", "CLUSTER", "USER", "ADDRESS"], ...rows];
  const widths = [0, 1, 2].map((at) => Math.max(...all.map((row) => (row[at] ?? "").length)));
  for (const row of all) {
    cli.printLine(
      row
        .map((cell, at) => cell.padEnd(widths[at] ?? 0))
        .join("  ")
        .trimEnd(),
    );
  }
  return EXIT.ok;
}

async function use(cli: Cli, name: string): Promise<number> {
  const known = await readContexts(cli.environment.env);
  if (name !== LOCAL) demandContext(known, name);
  await writeContexts(cli.environment.env, { ...known, present: name === LOCAL ? null : name });
  cli.printText(name === LOCAL ? "Commands go to this machine." : `Commands go to ${name}.`);
  return EXIT.ok;
}

async function remove(cli: Cli, name: string): Promise<number> {
  const known = await readContexts(cli.environment.env);
  demandContext(known, name);
  const contexts = Object.fromEntries(
    Object.entries(known.contexts).filter(([one]) => one !== name),
  );
  const present = known.present === name ? null : known.present;
  await writeContexts(cli.environment.env, { present, contexts });
  cli.printText(
    `${name} is forgotten. Its cluster still knows your key, until \`quorate user remove\` there.`,
  );
  return EXIT.ok;
}

function demandContext({ contexts }: ContextList, name: string): void {
  if (Object.hasOwn(contexts, name)) return;
  throw new CommandFailure(
    EXIT.notFound,
    `there is no context ${name}. \`quorate context list\` shows them.`,
  );
}
