/** `quorate console`: switches the web console on and off, and prints login links. */
import { type Cli, CommandFailure, EXIT, addChangeAction } from "@quorate/cli";
import { CONSOLES_DOCUMENT, parseConsoleUrls } from "@quorate/core";
import type { Command } from "commander";
import { disableConsole, enableConsole } from "./enable-console.ts";

export function addConsoleCommands(program: Command, cli: Cli): void {
  const parent = program.command("console").description("enable the web console, and log in to it");
  const enable = parent
    .command("enable")
    .description("start the console on this node, now and at every boot")
    .option("--listen <host:port>", "where to listen (default: port 7422 of all addresses)")
    .option("--url <url>", "the address for browsers, such as that of a reverse proxy")
    .option("--name <host...>", "more names or addresses for the cluster's certificate")
    .option("--certificate <file>", "use the site's certificate chain (PEM); needs --key")
    .option("--key <file>", "the private key of --certificate (PEM)")
    .option("--no-tls", "serve plain HTTP on a loopback address, for a proxy on this node")
    .option("--no-start", "do not use systemd; you run quorate-console yourself");
  addChangeAction(cli, enable, enableConsole);
  const disable = parent
    .command("disable")
    .description("stop the console on this node")
    .option("--no-stop", "do not use systemd; you stop quorate-console yourself");
  addChangeAction(cli, disable, disableConsole);
  const login = parent
    .command("login")
    .description("print a one-time link that opens the console with your role")
    .option("--user <name>", "create the link for another user (administrators only)");
  addChangeAction(cli, login, printLink);
  const logout = parent.command("logout").description("end all of your sessions and links");
  addChangeAction(cli, logout, logOut);
}

async function printLink(cli: Cli, options: { readonly user?: string }): Promise<number> {
  const client = await cli.client();
  const urls = parseConsoleUrls((await client.getDocument(CONSOLES_DOCUMENT))?.text ?? null);
  const { node, nodes, haveQuorum } = await client.status();
  // A ticket that is created without quorum is known only to the answering node
  const others = nodes.filter(({ online, unclean }) => haveQuorum && online && !unclean);
  const host = [node, ...others.map(({ name }) => name)].find((name) => urls.has(name));
  if (host === undefined) {
    const message = "no reachable node has a console. On a node, run `quorate console enable`";
    throw new CommandFailure(EXIT.unavailable, message);
  }
  const { ticket, user, expiresAtMs, isLocal } = await client.createTicket(options);
  // Browsers do not send the fragment, so the ticket appears in no proxy's log
  const link = `${urls.get(host)}#/login/${ticket}`;
  cli.note({ link, user, expiresAt: new Date(expiresAtMs).toISOString() });
  cli.printText(`Open this link within 10 minutes to log in as ${user}. It works once.`);
  if (isLocal) cli.printText(`${node} has no quorum, so this login is valid only there.`);
  cli.print(link);
  return EXIT.ok;
}

async function logOut(cli: Cli): Promise<number> {
  await (await cli.client()).closeSessions();
  cli.printText("All of your console sessions and login links have ended.");
  return EXIT.ok;
}
