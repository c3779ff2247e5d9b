/** `quorate user`: manages users and their roles, for both remote and local access. */
import { randomBytes } from "node:crypto";
import {
  USERS_DOCUMENT,
  type UserList,
  isAclEnabled,
  parseUsers,
  userNameProblem,
  usersText,
} from "@quorate/access";
import {
  BUILT_IN_ROLES,
  type XmlElement,
  attribute,
  child,
  children,
  freeId,
  makeElement,
  serializeXml,
} from "@quorate/cib";
import type { QuorateClient } from "@quorate/client";
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputAs,
  addChangeAction,
  fetchCib,
  findContext,
  readContexts,
  withOutputAs,
  parseDuration,
} from "@quorate/cli";
import { retryStale } from "@quorate/core";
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
  withOutputAs(user.command("list").description("list users with their roles and keys")).action(
    cli.action(({ outputAs }: { outputAs: OutputAs }) => list(cli, outputAs)),
  );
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
  const client = await cli.client();
  const { user: by } = cli.environment;
  const acls = aclsOf((await fetchCib(client)).root);
  const roles = role === undefined ? currentRoles(acls, name) : [role];
  if (role !== undefined) requireRole(acls, role);
  await changeUsers(client, by, (users) =>
    Object.hasOwn(users, name)
      ? users
      : { ...users, [name]: { id: randomBytes(ID_BYTES).toString("hex"), certificates: [] } },
  );
  if (role !== undefined) await giveRole(cli, client, { name, role });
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
function currentRoles(acls: XmlElement, name: string): readonly string[] {
  const target = targetOf(acls, name);
  const roles = target === null ? [] : rolesOf(target);
  if (roles.length > 0) return roles;
  const message = `${name} has no role yet: add --role with one of ${BUILT_IN_ROLES.join(", ")}`;
  throw new CommandFailure(EXIT.usage, message);
}

function requireRole(acls: XmlElement, role: string): void {
  const isKnown =
    BUILT_IN_ROLES.some((ready) => ready === role) ||
    children(acls, "acl_role").some((one) => attribute(one, "id") === role);
  if (!isKnown) {
    throw new CommandFailure(
      EXIT.notFound,
      `there is no role ${role}: use ${BUILT_IN_ROLES.join(", ")}, ` +
        "or define it in the CIB's acls section",
    );
  }
}

async function giveRole(
  cli: Cli,
  client: QuorateClient,
  { name, role }: { name: string; role: string },
): Promise<void> {
  const cib = await fetchCib(client);
  const { user: by } = cli.environment;
  const acls = aclsOf(cib.root);
  const present = targetOf(acls, name);
  const id = present === null ? freeId(cib.root, name) : (attribute(present, "id") ?? name);
  const named = present?.attributes ?? (id === name ? { id } : { id, name });
  const target = makeElement("acl_target", named, [makeElement("role", { id: role })]);
  const xml = serializeXml(target);
  await client.cibApply(
    present === null
      ? { kind: "create", section: "acls", xml, parentId: null }
      : { kind: "replace", section: "acls", xml, force: false },
    by,
  );
  if (isAclEnabled(cib)) return;
  await client.cibApply(enableAclOperation(cib.root), by);
  cli.printText("Set the cluster property enable-acl=true, so roles are now enforced.");
}

function enableAclOperation(root: XmlElement): Parameters<QuorateClient["cibApply"]>[0] {
  const options =
    child(child(root, "configuration") ?? root, "crm_config") ?? makeElement("crm_config");
  const sets = children(options, "cluster_property_set");
  const set = sets.find((one) => attribute(one, "id") === "cib-bootstrap-options") ?? sets[0];
  const pair = set?.children.find((one) => attribute(one, "name") === "enable-acl");
  const setId = (set && attribute(set, "id")) ?? freeId(root, "cib-bootstrap-options");
  const id = (pair && attribute(pair, "id")) ?? freeId(root, `${setId}-enable-acl`);
  const changed = makeElement("nvpair", { id, name: "enable-acl", value: "true" });
  const xml = serializeXml(makeElement("cluster_property_set", { id: setId }, [changed]));
  return { kind: "modify", section: "crm_config", xml, allowCreate: true };
}

async function list(cli: Cli, outputAs: OutputAs): Promise<number> {
  const client = await cli.client();
  const [cib, { users }] = [await fetchCib(client), await readUsers(client)];
  const targets = children(aclsOf(cib.root), "acl_target");
  const names = new Set([...targets.map(nameOfTarget), ...Object.keys(users)]);
  const rows = [...names].toSorted().map((name) => {
    const target = targets.find((one) => nameOfTarget(one) === name);
    const roles = target === undefined ? [] : rolesOf(target);
    const keys = users[name]?.certificates ?? [];
    return {
      name,
      roles,
      keys: keys.map(({ from, addedAt }) => ({ from, addedAt: new Date(addedAt).toISOString() })),
    };
  });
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
  if (rows.length > 0 && !isAclEnabled(cib))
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
  const client = await cli.client();
  const { user: by } = cli.environment;
  const { users } = await readUsers(client);
  const { root } = await fetchCib(client);
  const acls = aclsOf(root);
  const targets = children(acls, "acl_target").filter((one) => nameOfTarget(one) === name);
  if (targets.length === 0 && !Object.hasOwn(users, name)) {
    throw new CommandFailure(EXIT.notFound, `there is no user ${name}. See \`quorate user list\`.`);
  }
  // Remove the keys first, so that the user is locked out before anything else changes
  await changeUsers(client, by, (present) =>
    Object.hasOwn(present, name)
      ? Object.fromEntries(Object.entries(present).filter(([one]) => one !== name))
      : present,
  );
  for (const target of targets) {
    const xml = serializeXml(makeElement("acl_target", { id: attribute(target, "id") ?? "" }));
    await client.cibApply({ kind: "delete", section: "acls", xml }, by);
  }
  cli.printText(`Removed and disconnected ${name}.`);
  const groups = children(acls, "acl_group").map(nameOfTarget);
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

function rolesOf(target: XmlElement): readonly string[] {
  return children(target, "role").map((one) => attribute(one, "id") ?? "");
}

function aclsOf(root: XmlElement): XmlElement {
  return child(child(root, "configuration") ?? root, "acls") ?? makeElement("acls");
}

function nameOfTarget(target: XmlElement): string {
  return attribute(target, "name") ?? attribute(target, "id") ?? "";
}

function targetOf(acls: XmlElement, name: string): XmlElement | null {
  return children(acls, "acl_target").find((target) => nameOfTarget(target) === name) ?? null;
}

async function readUsers(
  client: QuorateClient,
): Promise<{ readonly version: number; readonly users: UserList }> {
  const document = await client.getDocument(USERS_DOCUMENT);
  const parsed = parseUsers(document?.text ?? null);
  if (!parsed.ok) throw new CommandFailure(EXIT.badData, parsed.error);
  return { version: document?.version ?? 0, users: parsed.value };
}

function changeUsers(
  client: QuorateClient,
  by: string,
  change: (users: UserList) => UserList,
): Promise<void> {
  return retryStale(async () => {
    const { version: expected, users } = await readUsers(client);
    const changed = change(users);
    if (changed === users) return;
    await client.putDocument({ name: USERS_DOCUMENT, expected, text: usersText(changed), by });
  });
}

function parseMinutes(text: string): number {
  const minutes = (parseDuration(text, { bareUnitMs: 60_000 }) ?? 0) / 60_000;
  if (Number.isInteger(minutes) && minutes >= 1 && minutes <= 7 * 1_440) return minutes;
  throw new InvalidArgumentError("Expected 1 to 10080 minutes.");
}
