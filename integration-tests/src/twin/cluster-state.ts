/** Describes a cluster in lines of text that both cluster managers should agree on. */
import { type XmlElement, attribute, child, children, descendants } from "@quorate/cib";

const NODE_FLAGS = ["standby", "standby_onfail", "maintenance", "unclean", "pending"];
const RESOURCE_FLAGS = ["orphaned", "blocked", "maintenance", "failed", "failure_ignored"];
/** The attributes in which each manager keeps its own notes. */
const INTERNAL_ATTRIBUTE = /^#(?!health)|^(shutdown|fencing-proof)$/;

/** Reads the output of `crm_mon --output-as=xml --inactive`. */
export function statusLines(status: XmlElement): readonly string[] {
  return [
    ...within(status, "nodes", "node").map(nodeLine),
    ...within(status, "resources", "resource")
      // Pacemaker lists some instances that no longer exist
      .filter((resource) => isSet(resource, "active") || !isSet(resource, "orphaned"))
      .map(resourceLine),
    ...within(status, "failures", "failure").map(failureLine),
  ];
}

/** Lists the attributes of the nodes, and the recurring operations that the CIB knows of. */
export function cibLines(cib: XmlElement): readonly string[] {
  return within(cib, "status", "node_state").flatMap((state) => {
    const node = attribute(state, "uname");
    const attributes = transientAttributes(state).map(
      ([name, value]) => `attribute ${name} on ${node}: ${timelessValue(name, value)}`,
    );
    const recurring = within(state, "lrm", "lrm_resource").flatMap(recurringOperations);
    return [...attributes, ...recurring.map((id) => `recurring ${id} on ${node}`)];
  });
}

/** The history keeps the entries of operations that a later action has ended. */
function recurringOperations(resource: XmlElement): readonly string[] {
  const history = children(resource, "lrm_rsc_op")
    .filter((entry) => attribute(entry, "id")?.endsWith("_last_failure_0") === false)
    .toSorted((a, b) => Number(attribute(a, "call-id")) - Number(attribute(b, "call-id")));
  const lastChange = history.findLastIndex(
    (entry) => attribute(entry, "interval") === "0" && attribute(entry, "operation") !== "monitor",
  );
  return history
    .slice(lastChange + 1)
    .filter((entry) => attribute(entry, "interval") !== "0")
    .map((entry) => attribute(entry, "id") ?? "");
}

export function transientAttributes(state: XmlElement): readonly (readonly [string, string])[] {
  return within(state, "transient_attributes", "nvpair")
    .map((pair) => [attribute(pair, "name") ?? "", attribute(pair, "value") ?? ""] as const)
    .filter(([name]) => !isInternalAttribute(name));
}

export function isInternalAttribute(name: string): boolean {
  return INTERNAL_ATTRIBUTE.test(name);
}

export function timelessValue(name: string, value: string): string {
  return name.startsWith("last-failure-") ? value.replace(/^\d+$/, "(time)") : value;
}

export function within(root: XmlElement, section: string, name: string): readonly XmlElement[] {
  const inner = child(root, section);
  return inner === null ? [] : [...descendants(inner)].filter((one) => one.name === name);
}

function nodeLine(node: XmlElement): string {
  const words = [isSet(node, "online") ? "online" : "offline", ...flagsOf(node, NODE_FLAGS)];
  return `node ${attribute(node, "name")}: ${words.join(" ")}`;
}

function resourceLine(resource: XmlElement): string {
  const lock = attribute(resource, "locked_to");
  const pending = attribute(resource, "pending");
  const nodes = children(resource, "node").map((node) => attribute(node, "name") ?? "");
  const words = [
    attribute(resource, "role"),
    ...nodes.toSorted(),
    ...flagsOf(resource, RESOURCE_FLAGS),
    ...(isSet(resource, "managed") ? [] : ["unmanaged"]),
    ...(lock === null ? [] : [`locked to ${lock}`]),
    ...(pending === null ? [] : [`pending ${pending}`]),
  ];
  return `resource ${attribute(resource, "id")}: ${words.join(" ")}`;
}

function failureLine(failure: XmlElement): string {
  const [key, node, code] = ["op_key", "node", "exitcode"].map((name) => attribute(failure, name));
  // Each manager has its own words for a failure that the agent has not explained
  const reason = attribute(failure, "exitreason")?.match(/\w+ was told to fail/)?.[0] ?? "";
  return `failure ${key} on ${node}: exit code ${code} ${reason}`.trimEnd();
}

function flagsOf(element: XmlElement, names: readonly string[]): readonly string[] {
  return names.filter((name) => isSet(element, name));
}

function isSet(element: XmlElement, name: string): boolean {
  return attribute(element, name) === "true";
}
