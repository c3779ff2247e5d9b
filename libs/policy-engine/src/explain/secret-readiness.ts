/** Turns the outdated copies of shared secrets into faults of their nodes. Pure. */
import type { NodeName, ResourceId } from "@quorate/core";
import { allFenceDevices } from "@quorate/fencing-gateway";
import type { ReadinessInput } from "./readiness-input.ts";

export interface SecretLack {
  readonly node: NodeName;
  readonly name: string;
  readonly why: string;
  /** The fence devices and resources that use the secret. */
  readonly users: readonly ResourceId[];
}

/** A fault decides the verdict only if no other node can fence or start. Otherwise it warns. */
export function withSecretLacks(input: ReadinessInput, all: readonly SecretLack[]): ReadinessInput {
  if (all.length === 0) return input;
  const devices = new Set(allFenceDevices(input.cib.root).map(({ id }) => id));
  const fenceFaults = [...(input.fenceFaults ?? [])];
  const lacks = [...(input.lacks ?? [])];
  for (const { node, name, why, users } of all) {
    const cause = `the current version of the secret ${name} is missing: ${why}`;
    const fault = { node, cause, remedy: "see quorate health", isFatal: false, atMs: input.nowMs };
    const resources = users.filter((id) => !devices.has(id));
    fenceFaults.push({ ...fault, resources: users.filter((id) => devices.has(id)) });
    if (resources.length > 0) lacks.push({ ...fault, resources });
  }
  return { ...input, fenceFaults, lacks };
}
