/**
 * Decides whether a caller may make a gRPC call. Every call that does not come from the node itself
 * is checked here first. Pure.
 */
import {
  type Cib,
  type PrivateParameters,
  type XmlElement,
  attribute,
  child,
  children,
  descendants,
  makeElement,
  withChildren,
  withSection,
} from "@quorate/cib";
import {
  type Access,
  type AccessMap,
  type Permission,
  accessBelow,
  accessMap,
  mayRead,
} from "./cib-element-access-levels.ts";
import { rightOf } from "./grpc-method-permissions.ts";
import { refusedEffect } from "./indirect-cib-changes.ts";
import { type User, isAclEnabled, permissionsOf } from "./permissions.ts";
import { type ReadableCib, readablePart, unreadableElements } from "./readable-cib.ts";
import { refusedChange } from "./write-access.ts";

export type Caller =
  /**
   * A caller connected through the node's main socket: one of the node's services, root, or a user
   * whom root gave access to the socket.
   */
  | { readonly kind: "local" }
  /** A node that presented a certificate from the cluster's certificate authority. */
  | { readonly kind: "node" }
  /** `loginId` is present if the user calls through a session of the web console. */
  | { readonly kind: "user"; readonly user: User; readonly loginId?: string }
  /** An unauthenticated client. */
  | { readonly kind: "stranger" };

/**
 * The request fields that authorization depends on. Each gRPC call has only some of these fields.
 */
export interface CallSubject {
  readonly resource?: string | undefined;
  readonly node?: string | null | undefined;
  readonly name?: string | undefined;
  /** The new value of an attribute. If absent, the attribute is removed. */
  readonly value?: string | null | undefined;
}

const UNKNOWN_CALLER =
  "this cluster does not recognize your credentials; they may have been revoked";

/**
 * Returns why the caller may not make the call, or null if the call is allowed. `path` is the gRPC
 * method path. CIB changes are also checked by `admitChange`.
 */
export function refusalOf(
  call: { readonly path: string; readonly subject: CallSubject },
  caller: Caller,
  cib: Cib,
): string | null {
  const right = rightOf(call.path);
  if (caller.kind === "local" || right === "anyone") return null;
  if (right === "local")
    return "this call is allowed only locally on a node, for its administrators";
  if (caller.kind === "node") return null;
  if (caller.kind === "stranger") return UNKNOWN_CALLER;
  if (right === "readSecrets" && caller.loginId !== undefined)
    return "the web console cannot read secrets or shared files";
  const { user } = caller;
  const permissions = permissionsOf(cib, user);
  if (permissions.length === 0) return withoutRights(cib, user);
  if (right === "readCib" || right === "changeCib" || isAdministrator(cib, permissions))
    return null;
  const { root } = cib;
  const { resource = "", node = null, name = "", value = null } = call.subject;
  if (right === "readAll")
    return mayReadAll(cib, caller) ? null : `${user.name} may not read the whole configuration`;
  if (right === "observe") {
    return mayReadAll(cib, caller) || seesAll(root, accessMap(root, permissions))
      ? null
      : `${user.name} may not read all nodes, resources and states`;
  }
  if (right === "cleanUp") {
    const history = within(["lrm", "lrm_resources"], makeElement("lrm_resource", { id: resource }));
    return mayWriteStatus(root, { node, branch: history, hasContent: false }, permissions)
      ? null
      : `${user.name} may not clean up ${resource}`;
  }
  if (right === "setAttribute") {
    const pair = makeElement("nvpair", { id: "new", name, value: value ?? "" });
    const branch = within(["transient_attributes", "instance_attributes"], pair);
    return mayWriteStatus(root, { node, branch, hasContent: value !== null }, permissions)
      ? null
      : `${user.name} may not set ${name} of ${node ?? "nodes"}`;
  }
  if (right === "operate") {
    return mayMaintain(root, permissions)
      ? null
      : `only operators and administrators may do this, and ${user.name} is neither`;
  }
  return `only administrators may do this, and ${user.name} is not one`;
}

/** True unless the caller's role rules out the call, whatever its arguments are. */
export function mayEverCall(path: string, caller: Caller, cib: Cib): boolean {
  const right = rightOf(path);
  if (caller.kind !== "user" || !["changeCib", "cleanUp", "setAttribute"].includes(right))
    return refusalOf({ path, subject: {} }, caller, cib) === null;
  return permissionsOf(cib, caller.user).some(({ kind }) => kind === "write");
}

/**
 * True if the caller is not an administrator, and so may neither read secrets nor write the whole
 * CIB.
 */
export function isRestricted(cib: Cib, caller: Caller): boolean {
  if (caller.kind === "local" || caller.kind === "node") return false;
  return caller.kind === "stranger" || !isAdministrator(cib, permissionsOf(cib, caller.user));
}

/** True for administrators, except in the web console, which masks secrets for everyone. */
export function seesSecrets(cib: Cib, caller: Caller): boolean {
  const isSession = caller.kind === "user" && caller.loginId !== undefined;
  return !isSession && !isRestricted(cib, caller);
}

/** True if the caller may read every element, including elements that no longer exist. */
export function mayReadAll(cib: Cib, caller: Caller): boolean {
  if (caller.kind !== "user") return caller.kind !== "stranger";
  const permissions = permissionsOf(cib, caller.user);
  if (permissions.some(({ kind }) => kind === "deny")) return false;
  return permissions.some((permission) => coversRoot(cib.root, permission));
}

/** Returns the CIB as the caller may read it. Only administrators see secrets. */
export function readableCib(
  cib: Cib,
  caller: Caller,
  privateParameters: PrivateParameters,
): ReadableCib {
  if (seesSecrets(cib, caller)) return { root: cib.root, isPartial: false };
  return readablePart(cib.root, accessMapOf(cib, caller), privateParameters);
}

/** Returns the CIB elements that a non-administrator may not read. */
export function hiddenFrom(cib: Cib, caller: Caller): ReadonlySet<XmlElement> {
  if (caller.kind === "user" && mayReadAll(cib, caller)) return new Set();
  return unreadableElements(cib.root, accessMapOf(cib, caller));
}

function accessMapOf(cib: Cib, caller: Caller): AccessMap {
  return accessMap(cib.root, caller.kind === "user" ? permissionsOf(cib, caller.user) : []);
}

/**
 * Returns why the caller may not change the CIB from `before` to `after`, or null if the caller may
 * write every element that differs.
 */
export function refusalOfChange(before: Cib, after: Cib, caller: Caller): string | null {
  if (!isRestricted(before, caller)) return null;
  if (caller.kind !== "user") return UNKNOWN_CALLER;
  const { user } = caller;
  const path = refusedChange(before.root, after.root, permissionsOf(before, user));
  return path === null ? null : `${user.name} may not change ${path}`;
}

/**
 * Returns why a change is refused because of its indirect effects, such as revealing a secret, or
 * null if those effects are allowed.
 */
export function refusalOfEffects(
  { before, after }: { readonly before: Cib; readonly after: Cib },
  caller: Caller,
  privateParameters: PrivateParameters,
): string | null {
  if (!isRestricted(before, caller)) return null;
  if (caller.kind !== "user") return UNKNOWN_CALLER;
  const { user } = caller;
  const permissions = permissionsOf(before, user);
  const change = { before: before.root, after: after.root, permissions, privateParameters };
  const effect = refusedEffect(change);
  return effect === null ? null : `${user.name} may not ${effect}`;
}

/** True if the permissions allow writing every element of the CIB and include no deny rule. */
function isAdministrator({ root }: Cib, permissions: readonly Permission[]): boolean {
  if (permissions.some(({ kind }) => kind === "deny")) return false;
  if (!permissions.some((one) => one.kind === "write" && coversRoot(root, one))) return false;
  if (permissions.every(({ kind }) => kind === "write")) return true;
  const map = accessMap(root, permissions);
  return [...descendants(root)].every((element) => map.own(element) !== "read");
}

/** A permission with `accepts` is about single settings, so its costly XPath is not evaluated. */
function coversRoot(root: XmlElement, permission: Permission): boolean {
  return permission.accepts === undefined && accessMap(root, [permission]).own(root) !== null;
}

function withoutRights(cib: Cib, { name }: User): string {
  if (!isAclEnabled(cib))
    return "the cluster property enable-acl is not true, so only the nodes' administrators have access";
  return `${name} has no role in this cluster`;
}

/**
 * True if the user may read all nodes, resources and status entries. Individual nvpairs may be
 * hidden.
 */
function seesAll(root: XmlElement, map: AccessMap): boolean {
  const sees = (element: XmlElement, above: Access): boolean => {
    const access = accessBelow(map, element, above);
    if (element.name === "nvpair") return true;
    return mayRead(access) && element.children.every((one) => sees(one, access));
  };
  const top = accessBelow(map, root, "none");
  const configuration = child(root, "configuration");
  if (configuration === null) return mayRead(top);
  const inside = accessBelow(map, configuration, top);
  const sections = ["nodes", "resources"].flatMap((name) => child(configuration, name) ?? []);
  const status = child(root, "status");
  return (
    sections.every((section) => sees(section, inside)) && (status === null || sees(status, top))
  );
}

function mayMaintain(root: XmlElement, permissions: readonly Permission[]): boolean {
  const pair = makeElement("nvpair", { id: "new", name: "maintenance-mode", value: "" });
  const options = within(["crm_config", "cluster_property_set"], pair);
  const present = child(root, "configuration") ?? makeElement("configuration");
  const configuration = withChildren(present, [options]);
  const document = withSection(root, configuration);
  const map = accessMap(document, permissions);
  const above = accessBelow(map, document, "none");
  return accessOfLast(map, configuration, above) === "write";
}

interface StatusChange {
  /** The node whose status is changed, or null for all nodes. */
  readonly node: string | null;
  /**
   * The nested elements to be written under `node_state`. The user needs write access to the
   * innermost element.
   */
  readonly branch: XmlElement;
  /**
   * True if `branch` holds the content to be written, and false if `branch` only identifies a
   * position.
   */
  readonly hasContent: boolean;
}

/**
 * True if the user may write a status element. The element may not exist yet, so the permissions
 * are evaluated on a copy of the document that contains the element.
 */
function mayWriteStatus(
  root: XmlElement,
  { node, branch, hasContent }: StatusChange,
  permissions: readonly Permission[],
): boolean {
  const status = child(root, "status") ?? makeElement("status");
  const states = children(status, "node_state").filter(
    (state) => node === null || attribute(state, "uname") === node,
  );
  const present =
    states.length > 0 ? states : [makeElement("node_state", { id: node ?? "", uname: node ?? "" })];
  const pretended = present.map((state) => withChildren(state, [branch]));
  const document = withSection(root, withChildren(status, pretended));
  const map = accessMap(document, permissions, hasContent ? "proposed" : "current");
  const section = child(document, "status") ?? status;
  const above = accessBelow(map, section, accessBelow(map, document, "none"));
  return pretended.every((state) => accessOfLast(map, state, above) === "write");
}

function accessOfLast(map: AccessMap, element: XmlElement, above: Access): Access {
  const access = accessBelow(map, element, above);
  const [next] = element.children;
  return next === undefined ? access : accessOfLast(map, next, access);
}

function within(names: readonly string[], element: XmlElement): XmlElement {
  return names.toReversed().reduce((inner, name) => makeElement(name, {}, [inner]), element);
}
