/**
 * Small CIB edits for what-if trials. The results are never stored, so they only need to be
 * correct, not tidy. Pure.
 */
import {
  type Cib,
  type XmlElement,
  attribute,
  child,
  children,
  makeCib,
  makeElement,
  withAttribute,
  withAttributes,
  withChild,
  withChildren,
  withSection,
} from "@quorate/cib";

export type Edit = (cib: Cib) => Cib;

/**
 * The id prefix for the elements that an edit creates, chosen so that it is unlikely to clash with
 * an administrator's ids.
 */
const ID_PREFIX = "what-if";

/**
 * Applies `change` to every element, bottom-up. If `change` returns null, the element is removed.
 * Unchanged subtrees are shared with the original tree.
 */
function mapTree(
  element: XmlElement,
  change: (element: XmlElement) => XmlElement | null,
): XmlElement | null {
  const mapped = element.children.map((one) => mapTree(one, change));
  const same = mapped.every((one, at) => one === element.children[at]);
  return change(
    same
      ? element
      : withChildren(
          element,
          mapped.filter((one) => one !== null),
        ),
  );
}

function editSection(
  cib: Cib,
  path: readonly string[],
  change: (section: XmlElement) => XmlElement,
): Cib {
  const descend = (element: XmlElement, [name, ...rest]: readonly string[]): XmlElement =>
    name === undefined
      ? change(element)
      : withSection(element, descend(child(element, name) ?? makeElement(name), rest));
  return makeCib(descend(cib.root, path));
}

export function withQuorum(cib: Cib): Cib {
  return makeCib(withAttribute(cib.root, "have-quorum", "1"));
}

export function withOption(name: string, value: string): Edit {
  return (cib) =>
    editSection(cib, ["configuration", "crm_config"], (config) => {
      const without =
        mapTree(config, (element) =>
          element.name === "nvpair" && attribute(element, "name") === name ? null : element,
        ) ?? config;
      const set =
        children(without, "cluster_property_set").find(
          (one) => attribute(one, "id") === "cib-bootstrap-options",
        ) ?? makeElement("cluster_property_set", { id: "cib-bootstrap-options" });
      return withChild(
        without,
        withChildren(set, [
          ...set.children,
          makeElement("nvpair", { id: `${ID_PREFIX}-${name}`, name, value }),
        ]),
      );
    });
}

/**
 * Sets a meta attribute on a resource so that the value overrides all other values. Removes the
 * attribute if `value` is null.
 */
export function withMeta(resource: string, name: string, value: string | null): Edit {
  const change = (element: XmlElement): XmlElement => {
    if (attribute(element, "id") !== resource || !RESOURCES.has(element.name)) return element;
    const others = element.children.map((set) =>
      set.name === "meta_attributes"
        ? withChildren(
            set,
            set.children.filter((pair) => attribute(pair, "name") !== name),
          )
        : set,
    );
    if (value === null) return withChildren(element, others);
    const set = makeElement(
      "meta_attributes",
      { id: `${ID_PREFIX}-${resource}`, score: "INFINITY" },
      [makeElement("nvpair", { id: `${ID_PREFIX}-${resource}-${name}`, name, value })],
    );
    return withChildren(element, [set, ...others]);
  };
  return (cib) =>
    editSection(
      cib,
      ["configuration", "resources"],
      (resources) => mapTree(resources, change) ?? resources,
    );
}

export const RESOURCES: ReadonlySet<string> = new Set([
  "primitive",
  "group",
  "clone",
  "master",
  "bundle",
]);

export function withoutConstraint(id: string): Edit {
  return (cib) =>
    editSection(cib, ["configuration", "constraints"], (all) =>
      withChildren(
        all,
        all.children.filter((one) => attribute(one, "id") !== id),
      ),
    );
}

/** Adds a constraint, replacing any constraint with the same id. */
export function withConstraint(constraint: XmlElement): Edit {
  const isOther = (one: XmlElement): boolean =>
    attribute(one, "id") !== attribute(constraint, "id");
  return (cib) =>
    editSection(cib, ["configuration", "constraints"], (all) =>
      withChildren(all, [...all.children.filter(isOther), constraint]),
    );
}

/** Adds constraints whose ids are known to be new. */
export function withConstraints(added: readonly XmlElement[]): Edit {
  return (cib) =>
    editSection(cib, ["configuration", "constraints"], (all) =>
      withChildren(all, [...all.children, ...added]),
    );
}

/**
 * Sets the score of a constraint. If the constraint has no `score` attribute, sets the score of its
 * rule instead.
 */
export function withScore(id: string, score: number): Edit {
  return (cib) =>
    editSection(cib, ["configuration", "constraints"], (all) =>
      withChildren(
        all,
        all.children.map((one) => {
          if (attribute(one, "id") !== id) return one;
          if (attribute(one, "score") !== null) return withAttribute(one, "score", String(score));
          return withChildren(
            one,
            one.children.map((rule) =>
              rule.name === "rule" ? withAttribute(rule, "score", String(score)) : rule,
            ),
          );
        }),
      ),
    );
}

export function withFenceDevice(cib: Cib): Cib {
  const device = makeElement("primitive", {
    id: `${ID_PREFIX}-device`,
    class: "stonith",
    type: "fence_any",
  });
  return editSection(cib, ["configuration", "resources"], (all) =>
    withChildren(all, [...all.children, device]),
  );
}

/** Returns the node's id, or its name if it is not configured. */
function nodeIdOf(cib: Cib, name: string): string {
  return attribute(findNode(cib, name) ?? makeElement("node"), "id") ?? name;
}

function findNode(cib: Cib, name: string): XmlElement | null {
  const nodes = child(child(cib.root, "configuration") ?? cib.root, "nodes");
  return (
    nodes?.children.find((one) => (attribute(one, "uname") ?? attribute(one, "id")) === name) ??
    null
  );
}

/**
 * Marks the node as an online member, as the DC would. If `fresh` is true, also clears the node's
 * operation history and transient attributes.
 */
export function withNodeUp(node: string, fresh: boolean): Edit {
  return withNodeState(
    node,
    { in_ccm: "true", crmd: "online", join: "member", expected: "member" },
    fresh,
  );
}

/** Marks the node as confirmed down, with no resources running on it. */
export function withNodeDown(node: string): Edit {
  return withNodeState(
    node,
    { in_ccm: "false", crmd: "offline", join: "down", expected: "down" },
    true,
  );
}

function withNodeState(
  node: string,
  values: Readonly<Record<string, string>>,
  fresh: boolean,
): Edit {
  return (cib) =>
    editSection(cib, ["status"], (status) => {
      const id = nodeIdOf(cib, node);
      const known =
        status.children.find(
          (one) =>
            one.name === "node_state" &&
            (attribute(one, "id") === id || attribute(one, "uname") === node),
        ) ?? makeElement("node_state", { id, uname: node });
      const kept = fresh
        ? withChildren(
            known,
            known.children.filter(
              (part) => part.name !== "lrm" && part.name !== "transient_attributes",
            ),
          )
        : known;
      return withChild(status, withAttributes(kept, values));
    });
}

/** Removes both the permanent and the transient value of a node attribute. */
export function withoutNodeAttribute(node: string, name: string): Edit {
  const remove = (element: XmlElement): XmlElement =>
    mapTree(element, (one) =>
      one.name === "nvpair" && attribute(one, "name") === name ? null : one,
    ) ?? element;
  return (cib) => {
    const id = nodeIdOf(cib, node);
    const own = (one: XmlElement): XmlElement =>
      attribute(one, "id") === id || attribute(one, "uname") === node ? remove(one) : one;
    return editSection(
      editSection(cib, ["configuration", "nodes"], (nodes) =>
        withChildren(nodes, nodes.children.map(own)),
      ),
      ["status"],
      (status) => withChildren(status, status.children.map(own)),
    );
  };
}

/** Sets a transient promotion score, as an agent would. */
export function withPromotionScore(resource: string, node: string): Edit {
  const name = `master-${resource}`;
  const id = `${ID_PREFIX}-${node}-${name}`;
  const set = makeElement("instance_attributes", { id }, [
    makeElement("nvpair", { id: `${id}-score`, name, value: "1" }),
  ]);
  return (cib) =>
    editSection(cib, ["status"], (status) =>
      withChildren(
        status,
        status.children.map((state) => {
          if (state.name !== "node_state" || attribute(state, "uname") !== node) return state;
          const known =
            child(state, "transient_attributes") ??
            makeElement("transient_attributes", { id: attribute(state, "id") ?? node });
          return withSection(state, withChildren(known, [...known.children, set]));
        }),
      ),
    );
}

export function withCapacity(node: string, name: string, amount: number): Edit {
  return (cib) =>
    editSection(cib, ["configuration", "nodes"], (nodes) =>
      withChildren(
        nodes,
        nodes.children.map((one) => {
          if ((attribute(one, "uname") ?? attribute(one, "id")) !== node) return one;
          const others = one.children.map((set) =>
            set.name === "utilization"
              ? withChildren(
                  set,
                  set.children.filter((pair) => attribute(pair, "name") !== name),
                )
              : set,
          );
          return withChildren(one, [
            ...others,
            makeElement("utilization", { id: `${ID_PREFIX}-capacity-of-${name}` }, [
              makeElement("nvpair", {
                id: `${ID_PREFIX}-capacity-${name}`,
                name,
                value: String(amount),
              }),
            ]),
          ]);
        }),
      ),
    );
}

export function withTicket(ticket: string): Edit {
  return (cib) =>
    editSection(cib, ["status", "tickets"], (tickets) =>
      withChild(
        tickets,
        makeElement("ticket_state", { id: ticket, granted: "true", standby: "false" }),
      ),
    );
}

/**
 * Removes a resource's fail counts and failed operations, and keeps the rest of its history. A null
 * `node` means all nodes.
 */
export function withoutFailures(resource: string, node: string | null): Edit {
  return (cib) => {
    const id = node === null ? null : nodeIdOf(cib, node);
    return editSection(cib, ["status"], (status) =>
      withChildren(
        status,
        status.children.map((state) => {
          const concerned =
            state.name === "node_state" &&
            (id === null || attribute(state, "id") === id || attribute(state, "uname") === node);
          return concerned ? forgetFailures(state, resource) : state;
        }),
      ),
    );
  };
}

function forgetFailures(state: XmlElement, resource: string): XmlElement {
  const counts = (name: string): boolean =>
    /^(?:fail-count|last-failure)-/.test(name) &&
    name.replace(/^(?:fail-count|last-failure)-/, "").replace(/(?::\d+)?(?:#.*)?$/, "") ===
      resource;
  return (
    mapTree(state, (element) => {
      if (element.name === "nvpair")
        return counts(attribute(element, "name") ?? "") ? null : element;
      if (
        element.name !== "lrm_resource" ||
        (attribute(element, "id") ?? "").replace(/:\d+$/, "") !== resource
      )
        return element;
      const left = element.children.filter((entry) => !isFailed(entry));
      if (left.length === element.children.length) return element;
      return left.length === 0 ? null : withChildren(element, left);
    }) ?? state
  );
}

/** True if the history entry's result differs from the expected result. */
function isFailed(entry: XmlElement): boolean {
  const { "rc-code": rc, "op-status": status = "0", "transition-key": key = "" } = entry.attributes;
  const expected = /^\d+:-?\d+:(\d+):/.exec(key)?.[1];
  return status !== "0"
    ? status !== "-1" && status !== "193"
    : expected !== undefined && rc !== undefined && rc !== expected;
}
