/**
 * The built-in access roles, as listed in docs/security.md. If the CIB defines an `acl_role` with
 * the same id, that definition replaces the built-in role. Pure.
 */
import {
  BAN_PREFIX,
  PREFER_PREFIX,
  BUILT_IN_ROLES,
  type XmlElement,
  attribute,
  parseBoolean,
} from "@quorate/cib";
import type { Permission } from "./cib-element-access-levels.ts";
import { isMoveConstraint } from "./move-constraint.ts";

export type BuiltInRole = (typeof BUILT_IN_ROLES)[number];

const READ_ALL: Permission = { kind: "read", xpath: "/cib" };
const RESOURCE_TYPES = ["primitive", "group", "clone", "master", "bundle"] as const;
const NODE_MODE = "nvpair[@name='standby' or @name='maintenance']";
const TRANSIENT = "/cib/status/node_state/transient_attributes";

const TARGET_ROLE = /^(?:Started|Stopped|Promoted|Unpromoted|Master|Slave)$/i;
/** Matches the node attribute value that `quorate node expect-pause` writes. */
const EXPECTED_PAUSE = /^\d{1,10}ms\/[\w.-]{1,64}$/;

const isBoolean = pairWith((value) => parseBoolean(value) !== null);

const ROLES: Readonly<Record<BuiltInRole, readonly Permission[]>> = {
  observer: [READ_ALL],
  operator: [
    READ_ALL,
    write("/cib/configuration/crm_config//nvpair[@name='maintenance-mode']", isBoolean),
    write(`/cib/configuration/nodes/node/instance_attributes/${NODE_MODE}`, isBoolean),
    ...RESOURCE_TYPES.map((type) =>
      write(
        `/cib/configuration/resources//${type}/meta_attributes/nvpair[@name='target-role']`,
        pairWith((value) => TARGET_ROLE.test(value)),
      ),
    ),
    write(
      "/cib/configuration/constraints/rsc_location" +
        `[starts-with(@id,'${BAN_PREFIX}') or starts-with(@id,'${PREFER_PREFIX}')]`,
      isMoveConstraint,
    ),
    { kind: "write", xpath: "/cib/status/node_state/lrm" },
    write(`${TRANSIENT}//${NODE_MODE}`, isBoolean),
    write(
      `${TRANSIENT}//nvpair[@name='#private:quorate-expected-pause']`,
      pairWith((value) => EXPECTED_PAUSE.test(value)),
    ),
  ],
  administrator: [{ kind: "write", xpath: "/cib" }],
};

/** Returns the permissions of a built-in role, or none if `id` names no such role. */
export function builtInPermissions(id: string): readonly Permission[] {
  const name = BUILT_IN_ROLES.find((role) => role === id);
  return name === undefined ? [] : ROLES[name];
}

function write(xpath: string, accepts: (element: XmlElement) => boolean): Permission {
  return { kind: "write", xpath, accepts };
}

/** Accepts an `nvpair` that has a valid value and no `id-ref`. */
function pairWith(isValid: (value: string) => boolean): (pair: XmlElement) => boolean {
  return (pair) => attribute(pair, "id-ref") === null && isValid(attribute(pair, "value") ?? "");
}
