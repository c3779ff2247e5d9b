/** The log entries that record the result of checking the fence devices of one node. */
import type { NodeName } from "@quorate/core";
import {
  type FenceDevice,
  type FenceLevel,
  type DeviceCheckRecord,
  DEVICE_CHECK_ATTRIBUTE,
  canConfirm,
  formatDeviceCheck,
} from "@quorate/fencing-gateway";
import { type Command, ownAlarm } from "@quorate/replica";
import type { FencingProof } from "./fence-test.ts";

type CommandOf<K extends Command["kind"]> = Extract<Command, { readonly kind: K }>;
type WithoutId<C> = Omit<C, "requestId">;
/** To be put into the log in this order, each with an id of its own. */
export type ProofChange = WithoutId<CommandOf<"alarm">> | WithoutId<CommandOf<"attribute">>;

export interface CheckedNode {
  readonly node: NodeName;
  readonly before: DeviceCheckRecord | null;
  readonly proofs: readonly FencingProof[];
}

/** A device that cannot report the power status counts as working, as it does when it fences. */
export function isPlanProven(
  plan: readonly FenceLevel[],
  proofs: readonly FencingProof[],
): boolean {
  const isProven = (device: FenceDevice): boolean =>
    !canConfirm(device) || proofs.some((one) => one.device === device.id && one.isProven);
  return plan.some((level) => level.every((part) => part.some(isProven)));
}

export function provenChanges(
  { node, before, proofs }: CheckedNode,
  atMs: number,
): readonly ProofChange[] {
  const attribute = attributeOf(node, { provenAtMs: atMs, failedSinceMs: null, detail: "" }, atMs);
  if ((before?.failedSinceMs ?? null) === null) return [attribute];
  const message = `${node} can be fenced again: ${wordsOf(proofs, true)}`;
  const head = {
    kind: "alarm",
    atMs,
    severity: "info",
    ...ownAlarm("fencing.proven", {}),
  } as const;
  return [{ ...head, node, resource: null, message }, attribute];
}

export function failedChanges(
  { node, before, proofs }: CheckedNode,
  atMs: number,
): readonly ProofChange[] {
  const detail = wordsOf(proofs, false);
  const message =
    `${node} cannot be fenced at present: ${detail}. ` +
    "If it is lost, nothing of it is started elsewhere until a device confirms that it is off";
  const event = ownAlarm("fencing.unproven", {});
  const head = { kind: "alarm", atMs, severity: "error", ...event } as const;
  const proof = { provenAtMs: before?.provenAtMs ?? null, failedSinceMs: atMs, detail };
  return [{ ...head, node, resource: null, message }, attributeOf(node, proof, atMs)];
}

function attributeOf(node: NodeName, proof: DeviceCheckRecord, atMs: number): ProofChange {
  return {
    kind: "attribute",
    atMs,
    node,
    name: DEVICE_CHECK_ATTRIBUTE,
    value: formatDeviceCheck(proof),
  };
}

function wordsOf(proofs: readonly FencingProof[], isProven: boolean): string {
  return proofs
    .filter((proof) => proof.isProven === isProven)
    .map(({ device, gateway, detail }) => `${device} by ${gateway}: ${detail}`)
    .join("; ");
}
