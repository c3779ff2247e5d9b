/** `quorate login` and `quorate context`: manage clusters from a machine that is not a node. */
import { mkdir, rm, writeFile } from "node:fs/promises";
import { hostname } from "node:os";
import { join, resolve } from "node:path";
import {
  type Cli,
  CommandFailure,
  type ContextList,
  EXIT,
  addChangeAction,
  readContexts,
  withPort,
  writeContexts,
} from "@quorate/cli";
import { reasonOf } from "@quorate/core";
import type { Command } from "commander";
import { alignColumns } from "../../output/align-columns.ts";
import { tokenOf } from "./token-option.ts";

/** The reserved context name for the local node. */
const LOCAL = "local";

export function addContextCommands(program: Command, cli: Cli): void {
  const loginCommand = program
    .command("login <host>")
    .description("log in to a remote cluster (`quorate user add` prints the full command)")
    .requiredOption("--token <token>", "single-use login token (- to type it or pipe it in)")
    .option("--name <name>", "context name (default: the cluster name)");
  addChangeAction(cli, loginCommand, login);
  const context = program
    .command("context")
    .description("manage the clusters you are logged in to");
  context
    .command("list")
    .description("list contexts; * marks the one used without --connect")
    .action(cli.action(() => list(cli)));
  const choice = context
    .command("use <name>")
    .description(`select the cluster that commands go to ("${LOCAL}" for this machine)`);
  addChangeAction(cli, choice, use);
  const exporting = context
    .command("export <name> <directory>")
    .description("write a login as PEM files, for programs such as grpcurl");
  addChangeAction(cli, exporting, exportLogin);
  const removal = context
    .command("remove <name>")
    .description("remove a context and its key from this machine");
  addChangeAction(cli, removal, remove);
}

interface LoginOptions {
  readonly token: string;
  readonly name?: string;
}

async function login(cli: Cli, host: string, options: LoginOptions): Promise<number> {
  const { env } = cli.environment;
  // if the contexts file is unreadable, fail before the login token is used up
  const known = await readContexts(env);
  const token = await tokenOf(cli, options.token);
  const { makeUserCertificate, pinnedAuthority, readToken } = await import("@quorate/runtime");
  const { logIn } = await import("@quorate/client");
  const address = withPort(host);
  const content = readToken(token);
  const ca = await pinnedAuthority(address, content);
  const { certificate, key } = await makeUserCertificate(content.name.split(" ")[0] || "user");
  const answer = await logIn({ address, tls: { ca, certificate, key }, token, from: hostname() });
  const { cluster, user } = answer;
  const label = options.name ?? cluster;
  if (label === LOCAL)
    throw new CommandFailure(
      EXIT.usage,
      `the context name "${LOCAL}" is reserved: choose another with --name`,
    );
  const addresses = [address, ...answer.addresses.filter((one) => one !== address)];
  const context = { cluster, user, addresses, ca, certificate, key };
  await writeContexts(env, { present: label, contexts: { ...known.contexts, [label]: context } });
  cli.note({ cluster, user, context: label });
  cli.printText(`Logged in to cluster ${cluster} as ${user}. Try \`quorate status\`.`);
  cli.printText(`To switch back to this machine, run \`quorate context use ${LOCAL}\`.`);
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
      "You are not logged in to any cluster. Run `quorate user add` " +
        "on a node to get a login command.",
    );
    return EXIT.ok;
  }
  const all = [["  NAME", "CLUSTER", "USER", "ADDRESS"], ...rows];
  for (const line of alignColumns(all)) cli.printLine(line);
  return EXIT.ok;
}

async function use(cli: Cli, name: string): Promise<number> {
  const known = await readContexts(cli.environment.env);
  if (name !== LOCAL) requireContext(known, name);
  await writeContexts(cli.environment.env, { ...known, present: name === LOCAL ? null : name });
  cli.printText(
    name === LOCAL ? "Commands now go to this machine." : `Commands now go to ${name}.`,
  );
  return EXIT.ok;
}

async function exportLogin(cli: Cli, name: string, directory: string): Promise<number> {
  const known = await readContexts(cli.environment.env);
  requireContext(known, name);
  const { ca, certificate, key, addresses, user } = known.contexts[name]!;
  const files = {
    "ca.pem": ca,
    "certificate.pem": certificate,
    "key.pem": key,
    addresses: `${addresses.join("\n")}\n`,
  };
  const folder = resolve(cli.environment.cwd, directory);
  try {
    await mkdir(folder, { recursive: true, mode: 0o700 });
    for (const [file, text] of Object.entries(files)) {
      // An existing file would keep its mode, and a link would lead elsewhere
      await rm(join(folder, file), { force: true });
      await writeFile(join(folder, file), text, { mode: 0o600, flag: "wx" });
    }
  } catch (error) {
    throw new CommandFailure(EXIT.cannotCreate, `cannot write to ${directory}: ${reasonOf(error)}`);
  }
  cli.printText(`Wrote ${Object.keys(files).join(", ")} to ${directory}.`);
  cli.printText(`Anyone who can read key.pem can act as ${user}.`);
  return EXIT.ok;
}

async function remove(cli: Cli, name: string): Promise<number> {
  const known = await readContexts(cli.environment.env);
  requireContext(known, name);
  const contexts = Object.fromEntries(
    Object.entries(known.contexts).filter(([one]) => one !== name),
  );
  const present = known.present === name ? null : known.present;
  await writeContexts(cli.environment.env, { present, contexts });
  cli.printText(
    `Removed context ${name}. To revoke your key too, run \`quorate user remove\` on that cluster.`,
  );
  return EXIT.ok;
}

function requireContext({ contexts }: ContextList, name: string): void {
  if (Object.hasOwn(contexts, name)) return;
  throw new CommandFailure(
    EXIT.notFound,
    `there is no context ${name}. See \`quorate context list\`.`,
  );
}
