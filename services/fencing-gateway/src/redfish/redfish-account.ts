/**
 * Finds out from its role whether the account may reset a system, which needs the privilege
 * `ConfigureComponents`. Source: DMTF DSP0266, "Privilege model", and the registry DSP8011.
 */
import type { DeviceResult } from "@quorate/fencing-gateway";
import { RedfishError, UNAUTHORIZED, listAt, textAt, valueAt } from "./redfish-answer.ts";
import type { RedfishTarget } from "./redfish-parameters.ts";
import type { RedfishSession } from "./redfish-session.ts";

/** Resolves with undefined if there is no link, or the account may not read it. */
type Read = (link: string | null) => Promise<unknown>;

const ACCOUNTS_MAX = 32;
const STANDARD_ROLES: ReadonlyMap<string, boolean> = new Map([
  ["Administrator", true],
  ["Operator", true],
  ["ReadOnly", false],
  ["NoAccess", false],
]);

/** The result has no `maySwitch` if the service does not show it, as for a directory's account. */
export async function readPermission(
  session: RedfishSession,
  { rootPath, username }: RedfishTarget,
  signal: AbortSignal,
): Promise<DeviceResult> {
  const read: Read = async (link) => {
    if (link === null) return undefined;
    const { status, json } = await session.readOptional(link, signal);
    // More refused requests could lock the account
    if (status === UNAUTHORIZED) throw new RedfishError("refused", `cannot read ${link}`);
    return status === 200 ? json : undefined;
  };
  const service = await read(textAt(await read(rootPath), "AccountService", "@odata.id"));
  const accounts = listAt(await read(textAt(service, "Accounts", "@odata.id")), "Members") ?? [];
  for (const member of accounts.slice(0, ACCOUNTS_MAX)) {
    const account = await read(textAt(member, "@odata.id"));
    if (textAt(account, "UserName") !== username) continue;
    const maySwitch = await mayReset(account, read);
    if (maySwitch === null) break;
    const role = textAt(account, "RoleId") ?? "unknown";
    const denial = `the account (role ${role}) lacks the privilege to reset. Make it an Operator`;
    const detail = maySwitch ? "may reset" : denial;
    return { kind: "done", powered: null, targets: [], maySwitch, detail };
  }
  return { kind: "unknown", detail: "the service does not show the account's privileges" };
}

async function mayReset(account: unknown, read: Read): Promise<boolean | null> {
  // An iLO grants this privilege by itself, whichever role it shows
  for (const vendor of ["Hpe", "Hp"]) {
    const own = valueAt(account, "Oem", vendor, "Privileges", "VirtualPowerAndResetPriv");
    if (typeof own === "boolean") return own;
  }
  const role = await read(textAt(account, "Links", "Role", "@odata.id"));
  const privileges = listAt(role, "AssignedPrivileges");
  if (privileges === null) return STANDARD_ROLES.get(textAt(account, "RoleId") ?? "") ?? null;
  if (privileges.includes("ConfigureComponents")) return true;
  // A vendor's own privilege may allow a reset
  return (listAt(role, "OemPrivileges") ?? []).length > 0 ? null : false;
}
