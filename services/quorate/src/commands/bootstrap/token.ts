/** `quorate token`: creates, lists and revokes join tokens. */
import type { QuorateClient } from "@quorate/client";
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputOption,
  addChangeAction,
  addQueryAction,
} from "@quorate/cli";
import { type JoinToken, unexpiredTokens, withoutToken } from "@quorate/policy-engine";
import type { Command } from "commander";
import { TOKEN_ID, expiryText, joinCommand } from "./create-join-token.ts";
import { changeTokens, readTokens, revokeAllTokens } from "./join-token-list.ts";
import { alignColumns } from "../../output/align-columns.ts";

const HOURS_MAX = 8_760;
const HELP =
  "\nA token gives access to the cluster key, so treat it like a password.\n" +
  "Without a subcommand, `quorate token [--hours N] [--once]` creates one.";
const SEE_LIST = "`quorate token list` shows the ids";

interface CreateOptions {
  readonly hours: string;
  readonly once?: boolean;
}

export function addTokenCommands(program: Command, cli: Cli): void {
  const token = program
    .command("token")
    .description("create, list and revoke join tokens")
    .addHelpText("after", HELP);
  const creation = token
    .command("create", { isDefault: true })
    .description("create a token and print the join command for a new machine")
    .option("--hours <number>", "how long the token is valid", "24")
    .option("--once", "make the token single-use");
  addChangeAction(cli, creation, create);
  addQueryAction(cli, token.command("list").description("list unexpired join tokens"), list);
  const revocation = token
    .command("revoke [id-or-token]")
    .description("revoke a join token")
    .option("--all", "revoke all tokens, including any that have no id");
  addChangeAction(cli, revocation, revoke);
}

async function create(cli: Cli, { hours, once = false }: CreateOptions): Promise<number> {
  const count = Number(hours);
  if (!(count > 0 && count <= HOURS_MAX)) {
    throw new CommandFailure(EXIT.usage, `--hours: expected 1 to ${HOURS_MAX}, got ${hours}`);
  }
  await refuseOnWorkstation(cli);
  const { id, command, until, expiresAt } = await joinCommand(cli, { hours: count, once });
  cli.note({ id, command, expiresAt, once });
  cli.print(command);
  const validity = `The token is valid ${once ? "for one use, " : ""}until ${until}`;
  cli.environment.writeError(`${validity}. To revoke it: quorate token revoke ${id}\n`);
  return EXIT.ok;
}

/** A token gives access to the cluster key, which a remote user must not obtain. */
async function refuseOnWorkstation(cli: Cli): Promise<void> {
  const { configFileOf, exists } = await import("@quorate/runtime");
  if (await exists(configFileOf(cli.environment.env))) return;
  const address = await cli.address();
  if (address.startsWith("unix:")) return;
  throw new CommandFailure(
    EXIT.usage,
    `run this on one of the nodes: ${address} is a remote connection`,
  );
}

async function list(cli: Cli, { outputAs }: OutputOption): Promise<number> {
  const stored = await readTokens(await cli.client());
  const tokens = unexpiredTokens(stored.list, cli.environment.wallMs());
  if (outputAs === "json") {
    cli.printJson(
      tokens.map(({ expiresAtMs, ...token }) => ({
        ...token,
        expiresAt: new Date(expiresAtMs).toISOString(),
      })),
    );
  } else if (tokens.length === 0) {
    cli.printText("There are no join tokens. `quorate token` creates one.");
  } else {
    for (const line of tableOf(tokens)) cli.printLine(line);
  }
  return EXIT.ok;
}

function tableOf(tokens: readonly JoinToken[]): readonly string[] {
  const head = ["ID", "EXPIRES", "USE", "CREATED BY", "USED BY"];
  const body = tokens.map((token) => [
    token.id,
    expiryText(new Date(token.expiresAtMs)),
    useText(token),
    token.createdBy,
    token.usedBy.join(", "),
  ]);
  return alignColumns([head, ...body]);
}

function useText({ once, usedBy }: JoinToken): string {
  if (!once) return "reusable";
  return usedBy.length === 0 ? "once" : "used up";
}

async function revoke(
  cli: Cli,
  given: string | undefined,
  { all = false }: { readonly all?: boolean },
): Promise<number> {
  if (all === (given !== undefined)) {
    throw new CommandFailure(EXIT.usage, `give either the id of a token, or --all. ${SEE_LIST}`);
  }
  const id = given === undefined ? null : await idOf(given);
  const client = await cli.client();
  const by = cli.environment.user;
  const revoked = id === null ? await revokeAllTokens(client, by) : await revokeOne(client, by, id);
  cli.note({ revoked: revoked.map((token) => token.id) });
  cli.printText(id === null ? "All join tokens are revoked." : `The token ${id} is revoked.`);
  const machines = [...new Set(revoked.flatMap(({ usedBy }) => usedBy))];
  if (machines.length > 0) {
    cli.printText(
      `The cluster key was already handed to ${machines.join(", ")}. If you did not expect ` +
        `that, run: quorate keys rotate`,
    );
  }
  return EXIT.ok;
}

async function revokeOne(
  client: QuorateClient,
  by: string,
  id: string,
): Promise<readonly JoinToken[]> {
  const before = await changeTokens(client, by, (present) => withoutToken(present, id));
  const revoked = before.tokens.filter((token) => token.id === id);
  if (revoked.length > 0) return revoked;
  throw new CommandFailure(EXIT.notFound, `there is no join token ${id}. ${SEE_LIST}`);
}

/**
 * Returns the id of a token that is given by its id or in full. Error messages must not repeat the
 * argument, because a full token is secret.
 */
async function idOf(given: string): Promise<string> {
  if (TOKEN_ID.test(given)) return given;
  const { readToken } = await import("@quorate/runtime");
  let token: ReturnType<typeof readToken>;
  try {
    token = readToken(given);
  } catch {
    throw new CommandFailure(EXIT.usage, `expected an id or a whole token. ${SEE_LIST}`);
  }
  if (token.purpose !== "join") {
    const advice = "revoke it with `quorate user remove NAME`";
    throw new CommandFailure(EXIT.usage, `this is a login token: ${advice}`);
  }
  if (token.name !== "") return token.name;
  const message = "this token has no id";
  throw new CommandFailure(EXIT.usage, `${message}: run \`quorate token revoke --all\``);
}
