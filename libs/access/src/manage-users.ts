/**
 * Adds, lists and removes users. A user's keys are in the `users` document, and the user's role is
 * in the CIB. The command and the UserService both use these functions.
 */
import {
  BUILT_IN_ROLES,
  type Cib,
  type CibOperation,
  type XmlElement,
  attribute,
  child,
  children,
  freeId,
  makeElement,
  serializeXml,
  setPropertyOperation,
} from "@quorate/cib";
import { QuorateError, retryStale } from "@quorate/core";
import { isAclEnabled } from "./permissions.ts";
import { type UserList, parseUsers, userNameProblem, usersText } from "./user-list.ts";

export interface UserStore {
  readCib(): Promise<Cib>;
  changeCib(operation: CibOperation): Promise<unknown>;
  /** Returns the `users` document, or null if it does not exist yet. */
  readUsers(): Promise<{ readonly version: number; readonly text: string } | null>;
  writeUsers(change: { readonly expected: number; readonly text: string }): Promise<unknown>;
  /** Returns a random id. */
  newId(): string;
}

export interface ListedUser {
  readonly name: string;
  readonly roles: readonly string[];
  readonly keys: readonly { readonly from: string; readonly addedAtMs: number }[];
}

/** Returns all users, sorted by name. */
export async function listUsers(
  store: Pick<UserStore, "readCib" | "readUsers">,
): Promise<readonly ListedUser[]> {
  const [cib, { users }] = [await store.readCib(), await readUsers(store)];
  const names = new Set([
    ...children(aclsOf(cib), "acl_target").map(nameOf),
    ...Object.keys(users),
  ]);
  return [...names].toSorted().map((name) => ({
    name,
    roles: targetsOf(cib, name).flatMap((target) => children(target, "role").map(nameOf)),
    keys: (Object.hasOwn(users, name) ? users[name]!.certificates : []).map(
      ({ from, addedAt }) => ({ from, addedAtMs: addedAt }),
    ),
  }));
}

/**
 * Creates the user if needed. Unless `role` is null, it replaces the user's roles. That also sets
 * the cluster property `enable-acl`.
 */
export async function putUser(
  store: UserStore,
  { name, role }: { readonly name: string; readonly role: string | null },
): Promise<void> {
  const problem = userNameProblem(name);
  if (problem !== null) throw new QuorateError("QUORATE_USAGE", problem);
  const cib = await store.readCib();
  if (role !== null && !isRole(cib, role))
    throw new QuorateError("QUORATE_NOT_FOUND", noRoleText(role));
  await changeUsers(store, (users) =>
    Object.hasOwn(users, name)
      ? users
      : { ...users, [name]: { id: store.newId(), certificates: [] } },
  );
  if (role === null) return;
  await store.changeCib(roleOperation(cib, name, role));
  if (isAclEnabled(cib)) return;
  await store.changeCib(setPropertyOperation(cib.root, { name: "enable-acl", value: "true" }));
}

/** @throws QuorateError QUORATE_NOT_FOUND */
export async function removeUser(store: UserStore, name: string): Promise<void> {
  const targets = targetsOf(await store.readCib(), name);
  if (targets.length === 0 && !Object.hasOwn((await readUsers(store)).users, name))
    throw new QuorateError("QUORATE_NOT_FOUND", `there is no user ${name}`);
  // Remove the keys first, so that the user is locked out before anything else changes
  await changeUsers(store, (users) =>
    Object.hasOwn(users, name)
      ? Object.fromEntries(Object.entries(users).filter(([one]) => one !== name))
      : users,
  );
  for (const target of targets) {
    const xml = serializeXml(makeElement("acl_target", { id: attribute(target, "id") ?? "" }));
    await store.changeCib({ kind: "delete", section: "acls", xml });
  }
}

/** Returns the Unix groups that have a role. */
export function groupsWithAccess(cib: Cib): readonly string[] {
  return children(aclsOf(cib), "acl_group").map(nameOf);
}

function isRole(cib: Cib, role: string): boolean {
  const defined = children(aclsOf(cib), "acl_role").map((one) => attribute(one, "id"));
  return [...BUILT_IN_ROLES, ...defined].includes(role);
}

function noRoleText(role: string): string {
  return `there is no role ${role}: use ${BUILT_IN_ROLES.join(", ")}, or define it in the CIB's acls section`;
}

function roleOperation(cib: Cib, name: string, role: string): CibOperation {
  const [present] = targetsOf(cib, name);
  const id = freeId(cib.root, name);
  const attributes = present?.attributes ?? (id === name ? { id } : { id, name });
  const xml = serializeXml(
    makeElement("acl_target", attributes, [makeElement("role", { id: role })]),
  );
  return present === undefined
    ? { kind: "create", section: "acls", xml, parentId: null }
    : { kind: "replace", section: "acls", xml, force: false };
}

function aclsOf({ root }: Cib): XmlElement {
  return child(child(root, "configuration") ?? root, "acls") ?? makeElement("acls");
}

function nameOf(element: XmlElement): string {
  return attribute(element, "name") ?? attribute(element, "id") ?? "";
}

function targetsOf(cib: Cib, name: string): readonly XmlElement[] {
  return children(aclsOf(cib), "acl_target").filter((target) => nameOf(target) === name);
}

async function readUsers(
  store: Pick<UserStore, "readUsers">,
): Promise<{ readonly version: number; readonly users: UserList }> {
  const document = await store.readUsers();
  const parsed = parseUsers(document?.text ?? null);
  if (!parsed.ok) throw new QuorateError("QUORATE_CIB_INVALID", parsed.error);
  return { version: document?.version ?? 0, users: parsed.value };
}

function changeUsers(store: UserStore, change: (users: UserList) => UserList): Promise<void> {
  return retryStale(async () => {
    const { version: expected, users } = await readUsers(store);
    const changed = change(users);
    if (changed !== users) await store.writeUsers({ expected, text: usersText(changed) });
  });
}
