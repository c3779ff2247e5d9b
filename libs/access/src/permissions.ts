/** Reads one user's permissions from the `acls` section of a CIB. Pure. */
import {
  type Cib,
  type XmlElement,
  attribute,
  child,
  children,
  clusterValue,
  elementPath,
} from "@quorate/cib";
import type { Permission, PermissionKind } from "./cib-element-access-levels.ts";
import { builtInPermissions } from "./built-in-roles.ts";

export interface User {
  readonly name: string;
  /** The user's operating system groups. A remote user has none. */
  readonly groups: readonly string[];
}

/** Accounts that ACLs do not restrict, as in Pacemaker. */
const UNRESTRICTED_USERS: ReadonlySet<string> = new Set(["root", "hacluster"]);
const KINDS: ReadonlySet<string | null> = new Set(["read", "write", "deny"]);

function isUnrestricted({ name }: User): boolean {
  return UNRESTRICTED_USERS.has(name);
}

/** True if `enable-acl` is set. Otherwise ACLs are ignored and ordinary users have no access. */
export function isAclEnabled(cib: Cib): boolean {
  return clusterValue(cib, "enable-acl");
}

/** Returns the permissions of all roles of the user and the user's groups, in document order. */
export function permissionsOf(cib: Cib, user: User): readonly Permission[] {
  if (isUnrestricted(user)) return [{ kind: "write", xpath: "/cib" }];
  const acls = child(child(cib.root, "configuration") ?? cib.root, "acls");
  if (acls === null || !isAclEnabled(cib)) return [];
  const own = acls.children.filter((entry) => isAbout(entry, user));
  return own.flatMap((entry) => [
    ...permissionsIn(entry),
    ...children(entry, "role").flatMap((role) =>
      permissionsOfRole(acls, attribute(role, "id") ?? ""),
    ),
  ]);
}

/** Returns the roles that the user has directly or through a group. */
export function rolesOf({ root }: Cib, user: User): readonly string[] {
  const entries = child(child(root, "configuration") ?? root, "acls")?.children ?? [];
  const roles = entries
    .filter((entry) => isAbout(entry, user))
    .flatMap((entry) => children(entry, "role"));
  return [...new Set(roles.map((role) => attribute(role, "id") ?? ""))];
}

function isAbout(entry: XmlElement, { name, groups }: User): boolean {
  const called = attribute(entry, "name") ?? attribute(entry, "id") ?? "";
  if (entry.name === "acl_target") return called === name;
  return entry.name === "acl_group" && groups.includes(called);
}

function permissionsOfRole(acls: XmlElement, id: string): readonly Permission[] {
  const written = children(acls, "acl_role").find((role) => attribute(role, "id") === id);
  return written === undefined ? builtInPermissions(id) : permissionsIn(written);
}

function permissionsIn(holder: XmlElement): readonly Permission[] {
  return children(holder, "acl_permission").flatMap((permission) => {
    const kind = attribute(permission, "kind");
    const xpath = xpathOf(permission);
    return KINDS.has(kind) && xpath !== null ? [{ kind: kind as PermissionKind, xpath }] : [];
  });
}

/**
 * Returns the XPath that the permission applies to. The `reference` and `object-type` attributes
 * are converted to an XPath.
 */
function xpathOf(permission: XmlElement): string | null {
  const [xpath, reference, type, named] = ["xpath", "reference", "object-type", "attribute"].map(
    (name) => attribute(permission, name),
  );
  if (xpath) return elementPath(xpath);
  if (!reference && !type) return null;
  const conditions = [reference ? `[@id=${quoted(reference)}]` : "", named ? `[@${named}]` : ""];
  return `//${type || "*"}${conditions.join("")}`;
}

function quoted(text: string): string {
  return text.includes("'") ? `"${text}"` : `'${text}'`;
}
