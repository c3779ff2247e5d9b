/**
 * Injects hypothetical node states, tickets, options and operation results into a CIB. Node states
 * are written to the status section as the DC would write them. Pure.
 */
import {
  type Cib,
  type XmlElement,
  attribute,
  child,
  children,
  descendants,
  makeCib,
  makeElement,
  withAttribute,
  withAttributes,
  withChild,
  withChildren,
  withSection,
} from "@quorate/cib";
import { type Result, err, ok } from "@quorate/core";
import { type PretendedResult, injectOperation } from "./inject-operation.ts";
import { didYouMean } from "./why/did-you-mean.ts";

export interface OperationSpec extends PretendedResult {
  /** The operation as the user typed it. */
  readonly text: string;
}

export interface Injection {
  /** Whether the cluster has quorum, or null to keep the value in the CIB. */
  readonly quorum: boolean | null;
  /** Nodes that fail unexpectedly. */
  readonly nodeFail: readonly string[];
  /** Nodes that left cleanly, after stopping their resources. */
  readonly nodeDown: readonly string[];
  readonly nodeUp: readonly string[];
  readonly ticketGrant: readonly string[];
  readonly ticketRevoke: readonly string[];
  readonly ticketStandby: readonly string[];
  readonly ticketActivate: readonly string[];
  /** Operation results to add to the history. */
  readonly opInject: readonly OperationSpec[];
  /** The cluster options to set. */
  readonly setOption: readonly { readonly name: string; readonly value: string }[];
}

export const NO_INJECTION: Injection = {
  quorum: null,
  nodeFail: [],
  nodeDown: [],
  nodeUp: [],
  ticketGrant: [],
  ticketRevoke: [],
  ticketStandby: [],
  ticketActivate: [],
  opInject: [],
  setOption: [],
};

/**
 * One modification that was applied to the CIB. Names match those of crm_simulate if crm_simulate
 * has the same modification.
 */
export type Modification =
  | { readonly kind: "option"; readonly name: string; readonly value: string }
  | { readonly kind: "quorum"; readonly value: boolean }
  | {
      readonly kind: "node";
      readonly action: "Online" | "Offline" | "Failing";
      readonly node: string;
    }
  | {
      readonly kind: "ticket";
      readonly action: "Granting" | "Revoking" | "Standby" | "Activating";
      readonly ticket: string;
    }
  | { readonly kind: "operation"; readonly spec: string }
  | {
      readonly kind: "attribute";
      readonly node: string;
      readonly name: string;
      readonly value: string;
    };

export interface Injected {
  readonly cib: Cib;
  /** The modifications, in the order in which they were applied. */
  readonly modifications: readonly Modification[];
  /** Nodes that were missing from the CIB and were added. */
  readonly added: readonly string[];
}

export function modificationText(modification: Modification): string {
  switch (modification.kind) {
    case "option":
      return `Setting ${modification.name} to ${modification.value}`;
    case "quorum":
      return `Setting quorum: ${modification.value ? "yes" : "no"}`;
    case "node":
      return {
        Online: `Bringing node ${modification.node} online`,
        Offline: `Taking node ${modification.node} offline`,
        Failing: `Failing node ${modification.node}`,
      }[modification.action];
    case "ticket":
      return modification.action === "Standby"
        ? `Making ticket ${modification.ticket} standby`
        : `${modification.action} ticket ${modification.ticket}`;
    case "operation":
      return `Injecting ${modification.spec} into the configuration`;
    case "attribute":
      return `Injecting attribute ${modification.name}=${modification.value} into the state of ${modification.node}`;
  }
}

const UP = { in_ccm: "true", crmd: "online", join: "member", expected: "member" };
const DOWN = { in_ccm: "false", crmd: "offline", join: "down", expected: "down" };
const FAILED = { ...UP, in_ccm: "false" };

/**
 * Applies the hypothetical changes in `injection` to the CIB, with the timestamp `nowMs`. An
 * unknown resource is an error. If `nodeUp` is empty, an unknown node is an error too, because the
 * name is probably a typo. If `nodeUp` is not empty, unknown nodes are added to the CIB, as
 * crm_simulate does.
 */
export function inject(cib: Cib, injection: Injection, nowMs: number): Result<Injected, string> {
  const modifications: Modification[] = [];
  let { root } = cib;
  for (const { name, value } of injection.setOption) {
    root = withOption(root, name, value);
    modifications.push({ kind: "option", name, value });
  }
  if (injection.quorum !== null) {
    root = withAttribute(root, "have-quorum", injection.quorum ? "1" : "0");
    modifications.push({ kind: "quorum", value: injection.quorum });
  }
  const added = injection.nodeUp.length === 0 ? [] : missingNodes(root, injection);
  root = withNodes(root, added);
  for (const { node, state, forget, action } of nodeChanges(injection)) {
    const changed = withNodeState(root, node, { state, forget });
    if (changed === null)
      return err(`the CIB has no node ${node}${didYouMean(node, nodeNames(root))}`);
    root = changed;
    modifications.push({ kind: "node", action, node });
  }
  for (const { ticket, values, action } of ticketChanges(injection, nowMs)) {
    root = withTicket(root, ticket, values);
    modifications.push({ kind: "ticket", action, ticket });
  }
  const operated = withOperations(makeCib(root), modifications, {
    specs: injection.opInject,
    nowMs,
  });
  return operated.ok ? ok({ ...operated.value, added }) : operated;
}

/**
 * Returns the nodes that `injection` names but that are not in the CIB, in order and without
 * duplicates.
 */
function missingNodes(
  root: XmlElement,
  { nodeUp, nodeDown, nodeFail, opInject }: Injection,
): string[] {
  const known = new Set([...nodeNames(root), ...remoteNodes(root)]);
  const named = new Set([...nodeUp, ...nodeDown, ...nodeFail, ...opInject.map(({ node }) => node)]);
  return [...named].filter((name) => !known.has(name));
}

/**
 * Lists the remote and guest nodes. These nodes are defined by resources, so they must not be added
 * as full cluster nodes.
 */
function remoteNodes(root: XmlElement): string[] {
  const resources = child(child(root, "configuration") ?? root, "resources");
  return (resources === null ? [] : [...descendants(resources)]).flatMap((element) => {
    if (element.name === "nvpair")
      return attribute(element, "name") === "remote-node"
        ? (attribute(element, "value") ?? [])
        : [];
    return attribute(element, "provider") === "pacemaker" && attribute(element, "type") === "remote"
      ? (attribute(element, "id") ?? [])
      : [];
  });
}

function withNodes(root: XmlElement, names: readonly string[]): XmlElement {
  if (names.length === 0) return root;
  const configuration = child(root, "configuration") ?? makeElement("configuration");
  const nodes = child(configuration, "nodes") ?? makeElement("nodes");
  const added = names.map((name) => makeElement("node", { id: name, uname: name }));
  return withSection(
    root,
    withSection(configuration, withChildren(nodes, [...nodes.children, ...added])),
  );
}

function nodeNames(root: XmlElement): string[] {
  return (child(child(root, "configuration") ?? root, "nodes")?.children ?? []).flatMap(
    (node) => attribute(node, "uname") ?? attribute(node, "id") ?? [],
  );
}

interface NodeChange {
  readonly node: string;
  readonly state: Readonly<Record<string, string>>;
  /** If true, the node's operation history and transient attributes are removed. */
  readonly forget: boolean;
  readonly action: "Online" | "Offline" | "Failing";
}

function nodeChanges({ nodeUp, nodeDown, nodeFail }: Injection): NodeChange[] {
  return [
    ...nodeUp.map((node): NodeChange => ({ node, state: UP, forget: false, action: "Online" })),
    ...nodeDown.map((node): NodeChange => ({ node, state: DOWN, forget: true, action: "Offline" })),
    ...nodeFail.map((node): NodeChange => ({
      node,
      state: FAILED,
      forget: false,
      action: "Failing",
    })),
  ];
}

interface TicketChange {
  readonly ticket: string;
  readonly values: Readonly<Record<string, string>>;
  readonly action: "Granting" | "Revoking" | "Standby" | "Activating";
}

/** Orders ticket changes as crm_simulate does: grant, revoke, standby, activate. */
function ticketChanges(
  { ticketGrant, ticketRevoke, ticketStandby, ticketActivate }: Injection,
  nowMs: number,
): TicketChange[] {
  const lastGranted = String(Math.floor(nowMs / 1000));
  return [
    ...ticketGrant.map((ticket): TicketChange => ({
      ticket,
      values: { granted: "true", "last-granted": lastGranted },
      action: "Granting",
    })),
    ...ticketRevoke.map((ticket): TicketChange => ({
      ticket,
      values: { granted: "false" },
      action: "Revoking",
    })),
    ...ticketStandby.map((ticket): TicketChange => ({
      ticket,
      values: { standby: "true" },
      action: "Standby",
    })),
    ...ticketActivate.map((ticket): TicketChange => ({
      ticket,
      values: { standby: "false" },
      action: "Activating",
    })),
  ];
}

/** Sets a node's state in the status section. Returns null if the node is not configured. */
function withNodeState(
  root: XmlElement,
  name: string,
  { state, forget }: Pick<NodeChange, "state" | "forget">,
): XmlElement | null {
  const nodes = child(child(root, "configuration") ?? root, "nodes");
  const node = nodes?.children.find(
    (element) =>
      element.name === "node" && (attribute(element, "uname") ?? attribute(element, "id")) === name,
  );
  const id = node === undefined ? null : attribute(node, "id");
  if (id === null) return null;
  const status = child(root, "status") ?? makeElement("status");
  const known =
    children(status, "node_state").find((entry) => attribute(entry, "id") === id) ??
    makeElement("node_state", { id, uname: name });
  const kept = forget
    ? withChildren(
        known,
        known.children.filter(
          (part) => part.name !== "lrm" && part.name !== "transient_attributes",
        ),
      )
    : known;
  return withSection(root, withChild(status, withAttributes(kept, { uname: name, ...state })));
}

function withTicket(
  root: XmlElement,
  id: string,
  values: Readonly<Record<string, string>>,
): XmlElement {
  const status = child(root, "status") ?? makeElement("status");
  const tickets = child(status, "tickets") ?? makeElement("tickets");
  const known =
    children(tickets, "ticket_state").find((entry) => attribute(entry, "id") === id) ??
    makeElement("ticket_state", { id });
  return withSection(root, withSection(status, withChild(tickets, withAttributes(known, values))));
}

function withOperations(
  start: Cib,
  done: readonly Modification[],
  { specs, nowMs }: { readonly specs: readonly OperationSpec[]; readonly nowMs: number },
): Result<Omit<Injected, "added">, string> {
  const modifications = [...done];
  let cib = start;
  for (const spec of specs) {
    const injected = injectOperation(cib, spec, nowMs);
    if (!injected.ok) return err(injected.error);
    cib = injected.value.cib;
    modifications.push(
      { kind: "operation", spec: spec.text },
      ...injected.value.attributes.map((one) => ({ kind: "attribute" as const, ...one })),
    );
  }
  return ok({ cib, modifications });
}

const BOOTSTRAP = "cib-bootstrap-options";

/** Sets a cluster option in cib-bootstrap-options, which takes precedence over all other sets. */
function withOption(root: XmlElement, name: string, value: string): XmlElement {
  const configuration = child(root, "configuration") ?? makeElement("configuration");
  const config = child(configuration, "crm_config") ?? makeElement("crm_config");
  const sets = children(config, "cluster_property_set");
  const set =
    sets.find((one) => attribute(one, "id") === BOOTSTRAP) ??
    makeElement("cluster_property_set", { id: BOOTSTRAP });
  const others = set.children.filter((pair) => attribute(pair, "name") !== name);
  const changed = {
    ...set,
    children: [...others, makeElement("nvpair", { id: `${BOOTSTRAP}-${name}`, name, value })],
  };
  return withSection(root, withSection(configuration, withChild(config, changed)));
}
