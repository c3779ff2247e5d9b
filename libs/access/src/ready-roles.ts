/**
 * Roles that every cluster has. An `acl_role` of the same id in the CIB takes the place of one.
 * Pure.
 */
import { READY_ROLES, type XmlElement, makeElement } from "@quorate/cib";

export type ReadyRole = (typeof READY_ROLES)[number];

const PLACES: Readonly<Record<ReadyRole, Readonly<Record<string, readonly string[]>>>> = {
  observer: { read: ["/cib"] },
  operator: {
    read: ["/cib"],
    write: [
      "/cib/configuration/crm_config//nvpair[@name='maintenance-mode']",
      "/cib/configuration/nodes/node/instance_attributes/nvpair[@name='standby' or @name='maintenance']",
      "/cib/configuration/resources//meta_attributes/nvpair[@name='target-role' or @name='is-managed' or @name='maintenance']",
      "/cib/configuration/constraints/rsc_location[starts-with(@id,'cli-ban-') or starts-with(@id,'cli-prefer-')]",
      "/cib/status/node_state/lrm",
      "/cib/status/node_state/transient_attributes//nvpair[@name='standby' or @name='maintenance']",
      // `quorate node expect-pause`
      "/cib/status/node_state/transient_attributes//nvpair[@name='#private:quorate-expected-pause']",
    ],
  },
  administrator: { write: ["/cib"] },
};

/** The role as the CIB would define it; null: it is none of ours. */
export function readyRole(id: string): XmlElement | null {
  const name = READY_ROLES.find((role) => role === id);
  if (name === undefined) return null;
  const permissions = Object.entries(PLACES[name]).flatMap(([kind, paths]) =>
    paths.map((xpath, at) =>
      makeElement("acl_permission", { id: `${id}-${kind}-${at + 1}`, kind, xpath }),
    ),
  );
  return makeElement("acl_role", { id }, permissions);
}
