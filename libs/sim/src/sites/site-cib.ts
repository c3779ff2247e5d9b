/** Adds the configuration of a site to the CIB of a simulated cluster. */
import { type Pairs, type Site, type SitePrimitive, type SiteResource, slowestMs } from "./site.ts";

/** The provider of the site's agents. It tells them from the cluster's other resources. */
export const PROVIDER = "site";
const DEFAULT_TIMEOUT_MS = 20_000;

export function withSite(cib: string, { resources, constraints, properties = {} }: Site): string {
  const timeout = `${operationTimeoutMs(resources)}ms`;
  const defaults = `<op_defaults>${metaXml("operations", { timeout })}</op_defaults>`;
  return cib
    .replace("</cluster_property_set>", `${pairsXml("site", properties)}$&`)
    .replace("</resources>", `${resources.map(resourceXml).join("")}$&`)
    .replace("</constraints>", `${constraints.join("")}$&`)
    .replace("</configuration>", `${defaults}$&`);
}

export function operationTimeoutMs(resources: readonly SiteResource[]): number {
  return Math.max(DEFAULT_TIMEOUT_MS, 2 * slowestMs(resources));
}

function resourceXml(resource: SiteResource): string {
  const { id, meta = {} } = resource;
  if ("agent" in resource) {
    const agent = `class="ocf" provider="${PROVIDER}" type="${resource.agent}"`;
    const operations = `<operations>${operationsXml(resource)}</operations>`;
    const parameters = setXml("instance_attributes", `${id}-parameters`, resource.parameters);
    return `<primitive id="${id}" ${agent}>${parameters}${metaXml(id, meta)}${operations}</primitive>`;
  }
  const { kind, members } = resource;
  return `<${kind} id="${id}">${metaXml(id, meta)}${members.map(resourceXml).join("")}</${kind}>`;
}

function operationsXml({ id, agent, onFail = {} }: SitePrimitive): string {
  const op = (suffix: string, attributes: string, policy: string | undefined): string =>
    `<op id="${id}-${suffix}" ${attributes}${policy === undefined ? "" : ` on-fail="${policy}"`}/>`;
  const { monitor, ...others } = onFail;
  const promoted = `name="monitor" interval="3s" role="Promoted"`;
  return [
    op("monitor", `name="monitor" interval="4s"`, monitor === "demote" ? undefined : monitor),
    agent === "Database" ? op("monitor-promoted", promoted, monitor) : "",
    ...Object.entries(others).map(([name, policy]) =>
      op(name, `name="${name}" interval="0"`, policy),
    ),
  ].join("");
}

export function metaXml(owner: string, pairs: Pairs): string {
  return setXml("meta_attributes", `${owner}-meta`, pairs);
}

export function setXml(name: string, id: string, pairs: Pairs = {}): string {
  const inner = pairsXml(id, pairs);
  return inner === "" ? "" : `<${name} id="${id}">${inner}</${name}>`;
}

function pairsXml(set: string, pairs: Pairs): string {
  return Object.entries(pairs)
    .map(([name, value]) => `<nvpair id="${set}-${name}" name="${name}" value="${value}"/>`)
    .join("");
}
