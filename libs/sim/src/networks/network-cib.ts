/** Adds the services of a network site to the CIB of a simulated cluster. */
import { PROVIDER, metaXml, setXml } from "../sites/site-cib.ts";
import {
  type FloatingAddress,
  MONITOR_MS,
  type NetworkSite,
  type Service,
  addressesOf,
  partsOf,
  serverId,
  topId,
} from "./network-site.ts";

const MONITOR = `name="monitor" interval="${MONITOR_MS}ms" timeout="20s"`;
const PROMOTED_MONITOR = `name="monitor" interval="9s" timeout="20s" role="Promoted"`;

export function withNetworkSite(cib: string, site: NetworkSite): string {
  const addresses = addressesOf(site);
  const resources = site.services.map((service) =>
    serviceXml(
      service,
      addresses.filter((one) => one.service === service),
    ),
  );
  const constraints = site.services.flatMap((one) => [...tiesXml(one), ...locationsXml(one)]);
  return cib
    .replace("</resources>", `${resources.join("")}$&`)
    .replace("</constraints>", `${constraints.join("")}$&`);
}

function serviceXml(service: Service, addresses: readonly FloatingAddress[]): string {
  const { name, kind } = service;
  const floating = addresses.map(addressXml).join("");
  const server = serverXml(service);
  if (kind === "group") return `<group id="${name}">${floating}${server}</group>`;
  if (kind === "colocated") return floating + server;
  return `<clone id="${name}">${metaXml(name, { promotable: "true" })}${server}</clone>${floating}`;
}

function serverXml(service: Service): string {
  const { kind, agent = "pgsqlms" } = service;
  const id = serverId(service);
  if (kind !== "database") return primitiveXml(id, `provider="${PROVIDER}" type="Service"`, {});
  const operations = `<op id="${id}-promoted" ${PROMOTED_MONITOR}/>`;
  return primitiveXml(id, `provider="${PROVIDER}" type="${agent}"`, { operations });
}

function addressXml({ id, ip, service }: FloatingAddress): string {
  const check = service.checksLink === true ? { check_link_status: "true" } : {};
  const pairs = { ip, cidr_netmask: "24", ...check };
  const parameters = setXml("instance_attributes", `${id}-parameters`, pairs);
  return primitiveXml(id, `provider="quorate" type="IPaddr2"`, { parameters });
}

function primitiveXml(id: string, agent: string, { parameters = "", operations = "" }): string {
  const all = `<operations><op id="${id}-monitor" ${MONITOR}/>${operations}</operations>`;
  return `<primitive id="${id}" class="ocf" ${agent}>${parameters}${all}</primitive>`;
}

function tiesXml(service: Service): readonly string[] {
  const parts = partsOf(service);
  const tie = (id: string, primary: string, role = "", action = ""): string =>
    `<rsc_colocation id="with-${id}" rsc="${id}" with-rsc="${primary}"${role} score="INFINITY"/>` +
    `<rsc_order id="order-${id}" first="${primary}" then="${id}"${action}/>`;
  switch (service.kind) {
    case "group":
      return [];
    case "colocated":
      return parts.slice(1).map((id, at) => tie(id, parts[at]!));
    case "database": {
      const actions = ` first-action="promote" then-action="start"`;
      return parts
        .slice(0, -1)
        .map((id) => tie(id, service.name, ` with-rsc-role="Promoted"`, actions));
    }
  }
}

function locationsXml(service: Service): readonly string[] {
  const { name, home, bannedFrom } = service;
  const location = (id: string, node: string, score: string | number): string =>
    `<rsc_location id="${id}-${name}" rsc="${topId(service)}" node="${node}" score="${score}"/>`;
  return [
    ...(home === undefined ? [] : [location("home", home.node, home.score)]),
    ...(bannedFrom === undefined ? [] : [location("never", bannedFrom, "-INFINITY")]),
  ];
}
