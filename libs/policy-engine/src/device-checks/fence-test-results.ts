/** Records the results of `quorate fence rehearse`, so that the status agrees with them. */
import type { NodeName } from "@quorate/core";
import {
  DEVICE_CHECK_ATTRIBUTE,
  canConfirm,
  fenceDevices,
  fencePlan,
  isFencingEnabled,
} from "@quorate/fencing-gateway";
import type { Replica } from "@quorate/replica";
import { type ProofChange, failedChanges, isPlanProven, provenChanges } from "./check-results.ts";
import { proofOf } from "./check-schedule.ts";
import type { FencingProof } from "./fence-test.ts";

/** `proofs` may cover only some devices: a node has failed only if the others could not fence it. */
export function rehearsalChanges(
  replica: Replica,
  proofs: readonly FencingProof[],
  atMs: number,
): readonly ProofChange[] {
  if (!isFencingEnabled(replica.cib.root)) return [];
  return replica.view.members.flatMap(({ node }) => {
    const own = proofs.filter((proof) => proof.node === node);
    return own.length === 0 ? [] : nodeChanges(replica, { node, proofs: own }, atMs);
  });
}

function nodeChanges(
  replica: Replica,
  { node, proofs }: { readonly node: NodeName; readonly proofs: readonly FencingProof[] },
  atMs: number,
): readonly ProofChange[] {
  const before = proofOf(replica, node);
  if (proofs.every(({ gateway }) => gateway === null)) {
    // There is no device, or no node to ask it: the old result describes another cluster
    if (before === null) return [];
    return [{ kind: "attribute", atMs, node, name: DEVICE_CHECK_ATTRIBUTE, value: null }];
  }
  const { cib } = replica;
  const plan = fencePlan({ cib, target: node, devices: fenceDevices(cib.root) });
  const checked = { node, before, proofs };
  if (isPlanProven(plan, proofs)) {
    return proofs.some(({ isProven }) => isProven) ? provenChanges(checked, atMs) : [];
  }
  const unasked = plan
    .flat(2)
    .filter((device) => canConfirm(device) && !proofs.some((one) => one.device === device.id))
    .map(({ id }) => ({ node, device: id, gateway: null, isProven: true, detail: "" }));
  const isRecorded = (before?.failedSinceMs ?? null) !== null;
  if (isRecorded || isPlanProven(plan, [...proofs, ...unasked])) return [];
  return failedChanges(checked, atMs);
}
