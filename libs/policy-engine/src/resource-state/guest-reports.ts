/**
 * Judges the reports of a guest's agent (deploy/ocf/lib/guest/cluster-record.pl) against the
 * guest's record. Pure. Source: docs/recipes/virtual-machines.md.
 *
 * Invariant: a start is permitted only if its definition has every recorded disk, and its host has
 * the recorded state of the TPM, or if a person has accepted the difference.
 */
import type { NodeName, ResourceId, WallMs } from "@quorate/core";
import type { GuestRecord } from "./guest-records.ts";

export interface GuestReport {
  readonly resource: ResourceId;
  readonly node: NodeName;
  readonly atMs: WallMs;
  /** The disks of the running guest, or those with which it has ended. */
  readonly disks: readonly string[];
  /** The disks of the definition on this node. */
  readonly defined: readonly string[];
  /** `none`: the guest has no TPM. `unknown`: its state could not be read. */
  readonly tpm: "none" | "missing" | "present" | "unknown";
  readonly path: string;
  /** 0 if the state has none. */
  readonly stamp: number;
  readonly origin: string;
  /** Equal for a state that no guest uses and its exact copies. */
  readonly signature: string;
  /** True if the agent has just tried to renew the stamp. */
  readonly isRenewed: boolean;
  /** True if the cluster has not recorded the run that has ended, as after a start by hand. */
  readonly isUnseen: boolean;
  /** True if a start has failed, and has left the state of the TPM as it was. */
  readonly isUnused: boolean;
}

export type GuestVerdict =
  | { readonly kind: "ok"; readonly record: GuestRecord }
  | { readonly kind: "held"; readonly record: GuestRecord; readonly reason: string }
  /** The agent is to write a stamp above the recorded one, and to report again. */
  | { readonly kind: "renew" };

/** Once a guest has used the state of its TPM, no earlier copy is equal to it. */
const USED = { unusedStamp: 0, found: [] };

export function judgeStart(record: GuestRecord, report: GuestReport): GuestVerdict {
  const { resource } = report;
  const { disks } = withEnd(record, report);
  const unlisted = unlistedOf(disks, report);
  if (unlisted.length > 0) {
    const reason =
      `its definition lacks ${unlisted.join(", ")}, which the guest has last written to. ` +
      `Put that into the XML file and run \`quorate resource cleanup ${resource}\`, ` +
      `or give up those writes with \`quorate resource accept-disk ${resource}\``;
    return { kind: "held", reason, record: { ...record, disks, unlisted } };
  }
  const fault = tpmFault(record, report);
  if (fault === null) return { kind: "ok", record };
  const reason =
    `${fault}. Provide the current state and run \`quorate resource cleanup ${resource}\`, ` +
    `or give it up with \`quorate resource accept-disk ${resource}\``;
  return { kind: "held", reason, record: { ...record, unlisted, tpmDecision: "held" } };
}

/** Returns why the guest must not boot with the TPM that this node has, or null. */
export function tpmFault(record: GuestRecord, report: GuestReport): string | null {
  const { tpmNode, stamp, origin, found } = record;
  const { tpm, path } = report;
  if (tpm === "unknown" || (tpmNode === "" && found.length === 0)) return null;
  const hosts = tpmNode === "" ? found.map(nodeOf).join(", ") : tpmNode;
  if (tpm === "none") return `its definition lacks the TPM that it has on ${hosts}`;
  if (tpm === "missing") return `the state of its TPM (${path}) is missing, and was on ${hosts}`;
  if (tpmNode === "") {
    const others = found.filter((one) => !one.startsWith(`${report.signature}@`)).map(nodeOf);
    return others.length === 0
      ? null
      : `the state of its TPM (${path}) differs from that found on ${others.join(", ")}`;
  }
  if (origin === "" && isUnusedSince(record, report)) return null;
  if (report.stamp < stamp) return `the state of its TPM (${path}) is older than that on ${hosts}`;
  const isCopy = report.stamp === stamp && report.node !== tpmNode && report.origin !== origin;
  return isCopy && origin !== ""
    ? `the state of its TPM (${path}) was copied while the guest ran on ${hosts}`
    : null;
}

/** True if no copy of the state that is elsewhere would be accepted. */
export function hasSoleState({ tpmNode, origin }: GuestRecord, { node }: GuestReport): boolean {
  return tpmNode === node && origin !== "";
}

/** The guest is about to boot on the reporting node. Notes which copies are equal to its state. */
export function judgeBoot(before: GuestRecord, report: GuestReport): GuestVerdict {
  const verdict = judgeRun(before, report);
  if (verdict.kind !== "ok" || before.origin !== "") return verdict;
  const unusedStamp = before.tpmNode === "" ? 0 : before.unusedStamp || before.stamp;
  return { kind: "ok", record: { ...verdict.record, unusedStamp, found: before.found } };
}

/** The guest runs on the reporting node. */
export function judgeRun(before: GuestRecord, report: GuestReport): GuestVerdict {
  const { node, disks, tpm, stamp, origin } = report;
  const sinceMs = node === before.node ? before.sinceMs : report.atMs;
  const unlisted = unlistedOf(disks, report);
  const record = { ...before, ...USED, node, sinceMs, disks, unlisted, tpmDecision: "" };
  if (tpm === "none") return { kind: "ok", record: withoutTpm(record) };
  const isSole = hasSoleState(before, report);
  const isRecorded = isSole && stamp === before.stamp && origin === before.origin;
  if (tpm === "present" && !isRecorded && !report.isRenewed) return { kind: "renew" };
  const used = { ...record, tpmNode: node };
  if (tpm === "present" && stamp > before.stamp)
    return { kind: "ok", record: { ...used, stamp, origin } };
  if (isSole) return { kind: "ok", record };
  // The state here has no valid stamp yet, but all other states are outdated
  return { kind: "ok", record: { ...used, stamp: before.stamp + 1, origin: "unstamped" } };
}

/** Every copy of the TPM's state that is made after this report will do. */
export function judgeEnd(before: GuestRecord, report: GuestReport): GuestVerdict {
  const { node, stamp } = report;
  const record = withEnd(before, report);
  if (!endsUseOfTpm(before, report)) return { kind: "ok", record };
  if (!report.isRenewed) return { kind: "renew" };
  if (stamp <= before.stamp) return { kind: "ok", record };
  const ended = { ...record, tpmNode: node, stamp, origin: "" };
  return { kind: "ok", record: report.isUnused ? ended : { ...ended, ...USED } };
}

/**
 * A probe has looked for the state of a stopped guest, which may have run outside the cluster.
 * `renew` asks for the report of an end that the record lacks.
 */
export function judgeFind(record: GuestRecord, report: GuestReport): GuestVerdict {
  const { node, tpm, signature } = report;
  if (endsUseOfTpm(record, report)) return { kind: "renew" };
  if (record.tpmNode !== "" || record.tpmDecision === "accepted" || tpm === "unknown")
    return { kind: "ok", record };
  const others = record.found.filter((one) => nodeOf(one) !== node);
  const found = tpm === "present" ? [...others, `${signature}@${node}`].toSorted() : others;
  // The only state may be on a disk that is no longer mounted
  return { kind: "ok", record: found.length === 0 ? record : { ...record, found } };
}

/**
 * Returns the record after `quorate resource accept-disk`, and what that gives up, or null if no
 * start is held. One call never gives up both the disks and the TPM.
 */
export function acceptGuest(
  resource: ResourceId,
  record: GuestRecord,
): { readonly record: GuestRecord; readonly lines: readonly string[] } | null {
  if (record.unlisted.length > 0) {
    const lines = [
      `${resource} is to start on the disks of its XML file.`,
      `  Everything that only ${record.unlisted.join(", ")} has is LOST.`,
      "  After that start, an overlay can no longer be merged.",
    ];
    return { record: { ...record, disks: [], unlisted: [] }, lines };
  }
  if (record.tpmDecision !== "held") return null;
  const lines = [
    `${resource} is to use the state of its TPM on the host of its next start, or a new one.`,
    "  Every key that this state lacks, such as BitLocker's, is LOST.",
    `  To choose the host, first run: quorate resource move ${resource} NODE --no-wait --force`,
  ];
  return { record: { ...withoutTpm(record), tpmDecision: "accepted" }, lines };
}

function withoutTpm(record: GuestRecord): GuestRecord {
  return { ...record, tpmNode: "", origin: "", ...USED };
}

function isUnusedSince({ unusedStamp, found }: GuestRecord, report: GuestReport): boolean {
  if (unusedStamp > 0 && report.stamp >= unusedStamp) return true;
  return found.some((one) => one.startsWith(`${report.signature}@`));
}

function endsUseOfTpm(record: GuestRecord, report: GuestReport): boolean {
  if (report.tpm !== "present" || record.tpmNode === "" || tpmFault(record, report) !== null)
    return false;
  return hasSoleState(record, report) || (report.isUnseen && record.origin === "");
}

/**
 * A late report of a run that another node has followed changes nothing. A run that the cluster has
 * not seen may have come before or after the recorded one, so the disks of both count.
 */
function withEnd(record: GuestRecord, report: GuestReport): GuestRecord {
  const isOwn = record.node === report.node;
  if (report.disks.length === 0 || !(isOwn || record.node === "" || report.isUnseen)) return record;
  const disks = isOwn ? report.disks : [...new Set([...record.disks, ...report.disks])];
  return { ...record, node: isOwn ? record.node : "", disks, unlisted: unlistedOf(disks, report) };
}

/** A disk that only the definition has loses no write. */
function unlistedOf(disks: readonly string[], { defined }: GuestReport): readonly string[] {
  return disks.filter((disk) => !defined.includes(disk));
}

function nodeOf(found: string): NodeName {
  return found.slice(found.indexOf("@") + 1);
}
