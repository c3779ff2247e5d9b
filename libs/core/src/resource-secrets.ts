/** Decides which parameters of a resource refer to secrets, and which calls have lacked one. */
import { isValidSecretName, secretNameIn } from "./secret-reference.ts";
import { isSecretName } from "./secrets.ts";

export interface SecretUser {
  readonly class: string;
  readonly provider: string | null;
  readonly type: string;
}

export interface SecretReference {
  readonly parameter: string;
  /** The name of the secret. */
  readonly name: string;
}

/** The cluster reads these parameters of any agent. `quorate_watch` copies a meta attribute. */
const INTERPRETED_PARAMETER =
  /^(?:device|directory|mountpoint|ip|ipv6addr|nic|cidr_netmask|network_namespace|(?:\w+_)?pid(?:_?file)?|quorate_.*|crm_.*|OCF_CHECK_LEVEL)$/i;
/** The guards of disks, addresses and guests read many parameters of these agents. */
const INTERPRETED_TYPE =
  /^(?:Filesystem.*|IP(?:v6)?addr2?|VirtualDomain|PVFS2.*|LVM.*|ZFS|Lustre|drbd|nfsserver)$/;

/** Begins the exit reason of a call that lacked a secret. Histories store it: do not reword it. */
export const WITHOUT_SECRET = "called without its ";

/** Returns the first parameter whose secret a failed call has lacked, and why. Otherwise null. */
export function secretLackIn(exitReason: string): string | null {
  if (!exitReason.startsWith(WITHOUT_SECRET)) return null;
  return exitReason.slice(WITHOUT_SECRET.length).split("; ")[0]!;
}

/** False if the cluster itself needs the value, which it can read only from the CIB. */
export function mayHoldSecret({ provider, type }: SecretUser, parameter: string): boolean {
  if (INTERPRETED_PARAMETER.test(parameter)) return false;
  return isSecretName(parameter) || !(provider === "quorate" || INTERPRETED_TYPE.test(type));
}

/** Returns the secret that a resource's value names. A value such as `secret:/export` names none. */
export function referredSecret(value: string): string | null {
  const name = secretNameIn(value);
  return name !== null && isValidSecretName(name) ? name : null;
}

/** Only OCF agents get parameters. The fencing gateway resolves those of devices. */
export function secretReferences(call: {
  readonly agent: SecretUser;
  readonly parameters: Readonly<Record<string, string>>;
}): readonly SecretReference[] {
  if (call.agent.class !== "ocf") return [];
  return Object.entries(call.parameters).flatMap(([parameter, value]) => {
    const name = referredSecret(value);
    return name !== null && mayHoldSecret(call.agent, parameter) ? { parameter, name } : [];
  });
}
