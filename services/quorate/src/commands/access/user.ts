/** `quorate user`: manages users and their roles, for both remote and local access. */
import { randomBytes } from "node:crypto";
import {
  USERS_DOCUMENT,
  type UserStore,
  groupsWithAccess,
  isAclEnabled,
  listUsers,
  putUser,
  removeUser,
  userNameProblem,
} from "@quorate/access";
import { BUILT_IN_ROLES } from "@quorate/cib";
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputOption,
  addChangeAction,
  addQueryAction,
  callOrFallback,
  fetchCib,
  findContext,
  parseDuration,
  readContexts,
} from "@quorate/cli";
import { type Command, InvalidArgumentError } from "commander";

const VALID_MINUTES = 60;
const ID_BYTES = 8;

export function addUserCommands(program: Command, cli: Cli): void {
  const user = program.command("user").description("manage users and their roles");
  const addition = user
    .command("add <name>")
    .description("give a user a role and print their login command")
    .option(
      "--role <role>",
      `${BUILT_IN_ROLES.join(", ")}, or a role defined in the CIB (default: the current role)`,
    )
    .option(
      "--valid <minutes>",
      "how long the login command stays valid",
      parseMinutes,
      VALID_MINUTES,
    );
  addChangeAction(cli, addition, add);
  const listing = user.command("list").description("list users with their roles and keys");
  addQueryAction(cli, listing, list);
  addQueryAction(cli, user.command("whoami").description("show your own name and role"), whoAmI);
  const removal = user
    .command("remove <name>")
    .description("revoke all of a user's access immediately");
  addChangeAction(cli, removal, remove);
}

interface AddOptions {
  readonly role?: string;
  readonly valid: number;
}

async function add(cli: Cli, name: string, { role, valid }: AddOptions): Promise<number> {
  const problem = userNameProblem(name);
  if (problem !== null) throw new CommandFailure(EXIT.usage, problem);
  const [client, store] = [await cli.client(), await storeOf(cli)];
  const roles = role === undefined ? await currentRoles(cli, name) : [role];
  const enablesAcl = role !== undefined && !isAclEnabled(await store.readCib());
  await callOrFallback(
    () => client.putUser({ name, role: role ?? "", by: cli.environment.user }),
    () => putUser(store, { name, role: role ?? null }),
  );
  if (enablesAcl)
    cli.printText("Set the cluster property enable-acl=true, so roles are now enforced.");
  const { token, addresses } = await client.invite({ user: name, validSeconds: valid * 60 });
  cli.printText(`${name} has the role ${roles.join(", ")}.`);
  cli.note({ user: name, roles });
  const [address] = addresses;
  if (address === undefined) {
    cli.printText(
      "The role applies only to the Unix user of this name on the nodes. " +
        "Remote login needs a cluster with `secure: true`.",
    );
    return EXIT.ok;
  }
  cli.printText(`To log in from another machine, run this there within ${valid} minutes:`);
  const command = `quorate login ${address} --token ${token}`;
  cli.print(`\n  ${command}\n`);
  cli.note({ command });
  return EXIT.ok;
}

/**
 * Returns the user's current roles.
 * @throws CommandFailure if the user has no role yet, in which case `--role` is required.
 */
async function currentRoles(cli: Cli, name: string): Promise<readonly string[]> {
  const roles = (await usersOf(cli)).find((user) => user.name === name)?.roles ?? [];
  if (roles.length > 0) return roles;
  const message = `${name} has no role yet: add --role with one of ${BUILT_IN_ROLES.join(", ")}`;
  throw new CommandFailure(EXIT.usage, message);
}

async function usersOf(cli: Cli): ReturnType<typeof listUsers> {
  const [client, store] = [await cli.client(), await storeOf(cli)];
  return callOrFallback(
    () => client.listUsers(),
    () => listUsers(store),
  );
}

/** Direct access to the CIB and the document, for nodes without a UserService. */
async function storeOf(cli: Cli): Promise<UserStore> {
  const client = await cli.client();
  const { user: by } = cli.environment;
  return {
    readCib: () => fetchCib(client),
    changeCib: (operation) => client.cibApply(operation, by),
    readUsers: () => client.getDocument(USERS_DOCUMENT),
    writeUsers: (change) => client.putDocument({ name: USERS_DOCUMENT, ...change, by }),
    newId: () => randomBytes(ID_BYTES).toString("hex"),
  };
}

async function whoAmI(cli: Cli, { outputAs }: OutputOption): Promise<number> {
  const identity = await (await cli.client()).whoAmI();
  const { user, roles } = identity;
  if (outputAs === "json") cli.printJson(identity);
  else if (user === null) cli.printText("You are an administrator of this node, with full access.");
  else
    cli.printLine(
      `You are ${user}, with the role ${roles.join(", ") || "of a node's administrator"}.`,
    );
  return EXIT.ok;
}

async function list(cli: Cli, { outputAs }: OutputOption): Promise<number> {
  const store = await storeOf(cli);
  const rows = (await usersOf(cli)).map(({ name, roles, keys }) => ({
    name,
    roles,
    keys: keys.map(({ from, addedAtMs }) => ({ from, addedAt: new Date(addedAtMs).toISOString() })),
  }));
  if (outputAs === "json") {
    cli.printJson(rows);
    return EXIT.ok;
  }
  if (rows.length === 0)
    cli.printText(
      "There are no users; only node administrators have access. Add one with `quorate user add`.",
    );
  const width = Math.max(0, ...rows.map(({ name }) => name.length));
  for (const { name, roles, keys } of rows) {
    const from = keys.length === 0 ? "" : `  from ${machinesOf(keys)}`;
    cli.printLine(`${name.padEnd(width)}  ${roles.join(", ") || "no role"}${from}`);
  }
  if (rows.length > 0 && !isAclEnabled(await store.readCib()))
    cli.printText(
      "These roles are not enforced, because the cluster property enable-acl is not true.",
    );
  return EXIT.ok;
}

async function remove(cli: Cli, name: string): Promise<number> {
  const own = findContext(await readContexts(cli.environment.env), await cli.address());
  if (own?.user === name) {
    // Users cannot remove themselves, because removing their keys would close this connection
    // before their role could be removed
    const message =
      `you are logged in as ${name} and cannot remove yourself: ` +
      "run this on a node, or ask another administrator";
    throw new CommandFailure(EXIT.usage, message);
  }
  const [client, store] = [await cli.client(), await storeOf(cli)];
  await callOrFallback(
    () => client.removeUser({ name, by: cli.environment.user }),
    () => removeUser(store, name),
  );
  cli.printText(`Removed and disconnected ${name}.`);
  const groups = groupsWithAccess(await store.readCib());
  if (groups.length > 0) {
    cli.printText(
      `Members of these Unix groups still have access on the nodes: ${groups.join(", ")}.`,
    );
  }
  return EXIT.ok;
}

/**
 * Lists the machines from which the user has logged in. Each login creates a key, so a machine with
 * several keys is listed only once.
 */
function machinesOf(keys: readonly { readonly from: string }[]): string {
  return [...new Set(keys.map(({ from }) => from))].join(", ");
}

function parseMinutes(text: string): number {
  const minutes = (parseDuration(text, { bareUnitMs: 60_000 }) ?? 0) / 60_000;
  if (Number.isInteger(minutes) && minutes >= 1 && minutes <= 7 * 1_440) return minutes;
  throw new InvalidArgumentError("Expected 1 to 10080 minutes.");
}
