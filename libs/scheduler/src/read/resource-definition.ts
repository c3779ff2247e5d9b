/**
 * Parses resource definitions, which are independent of cluster state. The definitions are cached
 * for each configuration, so they are not parsed again when only the status section changes.
 */
import {
  type MetaName,
  type MetaValue,
  type XmlElement,
  child,
  descendants,
  readMeta,
} from "@quorate/cib";
import type { Cluster } from "../model/cluster.ts";
import { noteRecheck, plainContext } from "../model/cluster.ts";
import type {
  Agent,
  Definition,
  Definitions,
  Settings,
} from "../model/resource-definition-types.ts";
import type { Resource } from "../model/working-types.ts";
import { isConnectionAgent } from "../model/resource.ts";
import { readSets } from "./attribute-sets.ts";
import { readOperations } from "./operations.ts";
import { wholeSeconds } from "./options.ts";
import { expandTemplate } from "./templates.ts";
import { readUtilization } from "./utilization.ts";

/**
 * Cache keyed by the `configuration` element. Null marks a configuration that cannot be cached
 * because it uses date expressions or id-refs.
 */
const DEFINITION_CACHE = new WeakMap<XmlElement, Definitions | null>();

/** Returns the cached definitions for this configuration, or a new empty cache. */
export function definitionsOf(configuration: XmlElement): Definitions {
  let known = DEFINITION_CACHE.get(configuration);
  if (known === undefined)
    DEFINITION_CACHE.set(
      configuration,
      (known = isCacheable(configuration) ? noDefinitions() : null),
    );
  return known ?? noDefinitions();
}

function noDefinitions(): Definitions {
  return { ofElement: new WeakMap(), resourceList: null, outline: null };
}

function isCacheable(configuration: XmlElement): boolean {
  for (const { name, attributes } of descendants(configuration))
    if (name === "date_expression" || attributes["id-ref"] !== undefined) return false;
  return true;
}

/** Returns the definition of a resource element, or null if its template does not exist. */
export function define(
  cluster: Cluster,
  given: XmlElement,
  parent: Resource | null,
): Definition | null {
  let definition = cluster.definitions.ofElement.get(given);
  if (definition !== undefined) return definition;
  const element = given.name === "primitive" ? expandTemplate(cluster.root, given) : given;
  definition = element === null ? null : readDefinition(cluster, element, parent);
  cluster.definitions.ofElement.set(given, definition);
  return definition;
}

/**
 * Parses a definition without caching or template expansion. The element need not be in the CIB.
 */
export function readDefinition(
  cluster: Cluster,
  element: XmlElement,
  parent: Resource | null,
): Definition {
  const context = plainContext(cluster, (atMs) => noteRecheck(cluster, atMs));
  const agent = agentOf(element),
    meta = readMetaSets(cluster, element, parent);
  return {
    element,
    agent,
    meta,
    settings: readSettings(agent, meta),
    operations: element.name === "primitive" ? readOperations(cluster, element) : [],
    utilization: readUtilization(element, { ids: cluster.ids, context }),
    options: new Map(),
    parameters: null,
    digests: new Map(),
  };
}

/**
 * Reads meta attributes. In order of precedence: the element's XML attributes, its own sets, its
 * ancestors' sets, `rsc_defaults`, and the parent's effective values (see
 * libs/scheduler/rules/1-state.md B5).
 */
function readMetaSets(
  cluster: Cluster,
  element: XmlElement,
  parent: Resource | null,
): Map<string, string> {
  const meta = new Map(Object.entries(element.attributes));
  const context = {
    ...plainContext(cluster, (atMs) => noteRecheck(cluster, atMs)),
    resource: agentOf(element),
  };
  const source = { ids: cluster.ids, context };
  readSets(element, "meta_attributes", meta, source);
  for (let at = parent; at !== null; at = at.parent)
    readSets(at.element, "meta_attributes", meta, source);
  const defaults = child(child(cluster.root, "configuration") ?? cluster.root, "rsc_defaults");
  if (defaults !== null) readSets(defaults, "meta_attributes", meta, source);
  for (const [name, value] of parent?.meta ?? []) if (!meta.has(name)) meta.set(name, value);
  if ((element.name === "clone" || element.name === "master") && !meta.has("resource-stickiness"))
    meta.set("resource-stickiness", "1");
  return meta;
}

function readSettings(agent: Agent, meta: ReadonlyMap<string, string>): Settings {
  const read = <N extends MetaName>(name: N): MetaValue<N> => readMeta(name, meta.get(name));
  return {
    priority: read("priority"),
    critical: read("critical"),
    stickiness: read("resource-stickiness"),
    migrationThreshold: read("migration-threshold"),
    failureTimeoutMs: wholeSeconds(read("failure-timeout")),
    multipleActive: read("multiple-active"),
    allowMigrate: meta.has("allow-migrate")
      ? read("allow-migrate")
      : isConnectionAgent(agent) && !meta.has("container"),
    container: read("container"),
  };
}

function agentOf(element: XmlElement): Agent {
  const { class: agentClass = "", provider, type = "" } = element.attributes;
  return { class: agentClass, provider: provider ?? null, type };
}

/** True if the history was recorded for a different agent than the configured one. */
export function agentChanged({ attributes }: XmlElement, agent: Agent): boolean {
  return (
    (attributes["class"] ?? "") !== agent.class ||
    (attributes["type"] ?? "") !== agent.type ||
    (attributes["provider"] ?? null) !== agent.provider
  );
}
