/** Converts the CIB and its transient attributes between Pacemaker and Quorate. Pure. */
import {
  type Cib,
  type XmlElement,
  WATCHDOG_ATTRIBUTE,
  attribute,
  child,
  children,
  descendants,
  equalElements,
  isTrue,
  loadCib,
  makeCib,
  makeElement,
  parseXml,
  readNvpairs,
  serializeXml,
  upgradeCib,
  withAttributes,
  withChildren,
  withPacemaker3Defaults,
  withSection,
} from "@quorate/cib";
import { type Issue, type Result, err, ok } from "@quorate/core";
import { DEVICE_CHECK_ATTRIBUTE } from "@quorate/fencing-gateway";

export interface NodeAttribute {
  readonly node: string;
  readonly name: string;
  readonly value: string;
}

export const MAINTENANCE = "maintenance-mode";
/** Requests to a cluster manager, and its own bookkeeping. Of `#...`, only node health travels. */
const OWN_ATTRIBUTES: ReadonlySet<string> = new Set([
  "shutdown",
  "terminate",
  "probe_complete",
  WATCHDOG_ATTRIBUTE,
  DEVICE_CHECK_ATTRIBUTE,
]);
/** Properties that Pacemaker rewrites by itself. */
const VOLATILE = ["dc-version", "last-lrm-refresh"];

/** Loads a CIB with the meaning that it has for a Pacemaker of this major version. */
export function readPacemakerCib(text: string, major: number): Result<Cib, readonly Issue[]> {
  const parsed = parseXml(text);
  if (!parsed.ok) return parsed;
  const upgraded = upgradeCib(parsed.value);
  // Pacemaker 3 applies its defaults to a CIB of any schema
  const explicit = major >= 3 ? withPacemaker3Defaults(upgraded.root) : { ...upgraded, issues: [] };
  const errors = [...upgraded.issues, ...explicit.issues].filter(
    ({ severity }) => severity === "error",
  );
  if (errors.length > 0) return err(errors);
  const loaded = loadCib(explicit.root);
  return loaded.ok ? ok(loaded.value.cib) : err(loaded.error.issues);
}

/**
 * Returns the documents that Pacemaker may get instead of `original`, its last CIB: first in the
 * schema of that CIB, then in Quorate's. They have no status section, and are newer than both CIBs.
 */
export function handBackDocuments(cib: Cib, original: XmlElement): readonly string[] {
  const isAdded = (pair: XmlElement): boolean => {
    const name = attribute(pair, "name") ?? "";
    const isDefault =
      name === "concurrent-fencing" &&
      isTrue(attribute(pair, "value")) &&
      attribute(original, "validate-with")?.startsWith("pacemaker-4.") === true;
    const isOurs =
      ["crash-reports", "crash-reports-on-bridge", "pause-tolerance", "two-node"].includes(name) ||
      isDefault;
    return isOurs && propertyPairs(original, name).length === 0;
  };
  const root = withSection(withoutProperties(cib.root, isAdded), makeElement("status"));
  const before = makeCib(original).version;
  const header = {
    crm_feature_set: attribute(original, "crm_feature_set"),
    admin_epoch: String(Math.max(cib.version.adminEpoch, before.adminEpoch)),
    epoch: String(Math.max(cib.version.epoch, before.epoch) + 1),
    num_updates: "0",
    "have-quorum": null,
    "dc-uuid": null,
  };
  const schemas = new Set([original, root].flatMap((one) => attribute(one, "validate-with") ?? []));
  return [...schemas].map((schema) =>
    serializeXml(withAttributes(root, { ...header, "validate-with": schema }), { indent: true }),
  );
}

/** Returns the transient attributes that the other cluster manager needs, in CIB order. */
export function travellingAttributes({ root }: Cib): readonly NodeAttribute[] {
  return children(child(root, "status") ?? root, "node_state").flatMap((state) => {
    const node = attribute(state, "uname") ?? "";
    return children(state, "transient_attributes")
      .flatMap((holder) => children(holder, "instance_attributes"))
      .flatMap((set) => [...readNvpairs(set)])
      .filter(([name]) => !OWN_ATTRIBUTES.has(name) && !/^#(?!health)/.test(name))
      .map(([name, value]) => ({ node, name, value }));
  });
}

/** Returns every `nvpair` that sets the cluster property. */
export function propertyPairs(root: XmlElement, name: string): readonly XmlElement[] {
  const options = child(child(root, "configuration") ?? root, "crm_config");
  return [...descendants(options ?? makeElement("crm_config"))].filter(
    (element) => element.name === "nvpair" && attribute(element, "name") === name,
  );
}

export function withoutMaintenance({ root }: Cib): Cib {
  return makeCib(withoutProperties(root, (pair) => attribute(pair, "name") === MAINTENANCE));
}

export function hasSameConfiguration(a: Cib, b: Cib): boolean {
  const stable = ({ root }: Cib): XmlElement => {
    const rest = withoutProperties(root, (pair) =>
      VOLATILE.includes(attribute(pair, "name") ?? ""),
    );
    return child(rest, "configuration") ?? rest;
  };
  return equalElements(stable(a), stable(b));
}

function withoutProperties(root: XmlElement, isDropped: (pair: XmlElement) => boolean): XmlElement {
  const configuration = child(root, "configuration");
  const options = configuration === null ? null : child(configuration, "crm_config");
  if (configuration === null || options === null) return root;
  const sets = options.children.map((set) =>
    withChildren(
      set,
      set.children.filter((pair) => !isDropped(pair)),
    ),
  );
  return withSection(root, withSection(configuration, withChildren(options, sets)));
}
