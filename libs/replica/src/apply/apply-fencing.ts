/**
 * Applies the entries of the fencing ledger (the replicated record of fencings). A fence intent is
 * committed before any device is touched, and the outcome is committed before any action relies on
 * that outcome.
 */
import {
  type BootId,
  DEVICE_DESCRIPTION_LEVEL,
  ENDED_BOOT_LEVEL,
  FAILURE_COUNTING_LEVEL,
  type LogIndex,
  type NodeName,
  type WallMs,
} from "@quorate/core";
import { reasonFields } from "../state/node-reason.ts";
import type { Command } from "../state/command.ts";
import { draft } from "../state/event-draft.ts";
import {
  type Applied,
  FENCED_BOOT_IDS_MAX,
  type FenceRecord,
  type Replica,
} from "../state/replica.ts";
import { fenceIntentKey } from "../state/fence-intents.ts";
import { trimLedger } from "../state/ledger-trim.ts";
import { releaseNode } from "../state/ledger-updates.ts";
import { changeNodeState, clearHistory, setNodeStatus } from "../state/status-section.ts";
import { noteLostCopies } from "../state/lost-copies.ts";

export function applyFenceStarted(
  replica: Replica,
  command: Extract<Command, { kind: "fenceStarted" }>,
): Applied {
  const { target, bootId, fenceId, action, gateway, devices, reason, atMs } = command;
  replica.fences.push({
    fenceId,
    target,
    bootId,
    action,
    gateway,
    devices,
    reason,
    startedAtMs: atMs,
    outcome: "pending",
    device: null,
    detail: "",
    endedAtMs: null,
  });
  trimLedger(replica);
  if (action !== "on") recordFenceIntent(replica, target, bootId);
  const record = replica.nodes.get(target);
  // A confirmation by hand may have been committed just before this entry
  const isSettled =
    replica.featureLevel >= DEVICE_DESCRIPTION_LEVEL && isAlreadyFenced(replica, command);
  if (record !== undefined && action !== "on" && !isSettled)
    replica.nodes.set(target, {
      ...record,
      condition: "fencing",
      ...(record.otherMachine !== undefined && { otherMachine: "at-risk" }),
      ...(record.reason === "" && reasonFields(replica, reason, "fencing")),
      sinceMs: atMs,
    });
  // No `node.lost` is raised for a member that is fenced
  const isMember = action !== "on" && record?.condition === "member" && !isSettled;
  const lost = replica.featureLevel >= FAILURE_COUNTING_LEVEL ? { member: String(isMember) } : {};
  const message = `Fencing of ${target} (${action}) through ${gateway}: ${reason}`;
  return {
    events: [
      draft("fencing.started", "warning", atMs, message, {
        node: target,
        data: { fenceId, action, gateway, reason, devices: devices.join(" "), ...lost },
      }),
    ],
    error: null,
  };
}

export function applyFenceEnded(
  replica: Replica,
  index: LogIndex,
  command: Extract<Command, { kind: "fenceEnded" }>,
): Applied {
  const at = replica.fences.findIndex(({ fenceId }) => fenceId === command.fenceId);
  const record = replica.fences[at];
  if (record === undefined || record.outcome !== "pending") {
    return {
      events: [],
      error: { code: "QUORATE_NOT_FOUND", message: `no fencing ${command.fenceId} is in progress` },
    };
  }
  const { outcome, device, detail, atMs, isIsolated, offTime } = command;
  const ended: FenceRecord = {
    ...record,
    outcome,
    device,
    detail,
    endedAtMs: atMs,
    endedIndex: index,
    ...(isIsolated === true ? { isIsolated } : {}),
    ...(offTime === undefined ? {} : { offTime }),
  };
  replica.fences[at] = ended;
  const { fenceId, action, gateway, reason } = record;
  const elapsedMs = String(atMs - record.startedAtMs);
  const data = { fenceId, action, gateway, reason, device: device ?? "", detail, elapsedMs };
  if (outcome !== "succeeded") {
    // The attempt was cancelled, or has become needless, so nobody has to act
    const isNeedless = isAlreadyFenced(replica, record);
    if (isNeedless && replica.featureLevel >= DEVICE_DESCRIPTION_LEVEL)
      return { events: [], error: null };
    if (hasRebooted(replica, record) && replica.featureLevel >= ENDED_BOOT_LEVEL)
      return { events: [], error: null };
    const isReplaced = replica.nodes.get(record.target)?.otherMachine !== undefined;
    const machine = isReplaced ? `the PREVIOUS machine named ${record.target}` : "it";
    const advice = isNeedless
      ? "It already counts as fenced."
      : "Its resources stay DOWN until it is known to be off. " +
        `Power ${machine} off, then run \`quorate fence confirm ${record.target}\`.`;
    const message =
      `Fencing of ${record.target} ${outcome === "failed" ? "failed" : "has an unknown result"}: ${detail}. ` +
      advice;
    return {
      events: [
        draft("fencing.failed", "critical", atMs, message, {
          node: record.target,
          data: { ...data, outcome },
        }),
      ],
      error: null,
    };
  }
  if (record.action !== "on") settleFenced(replica, ended, atMs);
  const how = isIsolated === true ? "isolated, and may still be running" : record.action;
  const message = `${record.target} is fenced (${how}), confirmed by ${device ?? "its device"}`;
  const isKnown = replica.featureLevel >= DEVICE_DESCRIPTION_LEVEL;
  const effect = isKnown ? { isolated: String(isIsolated === true) } : {};
  const about = { node: record.target, data: { ...data, ...effect } };
  return { events: [draft("fencing.succeeded", "warning", atMs, message, about)], error: null };
}

/** True if the target of an `off` or a reboot has since been admitted with a new boot id. */
function hasRebooted({ nodes }: Replica, { target, bootId, action }: FenceRecord): boolean {
  const record = nodes.get(target);
  return action !== "on" && record !== undefined && record.bootId !== bootId;
}

function isAlreadyFenced(
  { nodes }: Replica,
  { target, bootId }: Pick<FenceRecord, "target" | "bootId">,
): boolean {
  const record = nodes.get(target);
  return record?.condition === "fenced" && record.bootId === bootId;
}

/**
 * Applies an administrator's confirmation that a node is off. The confirmation is rejected if the
 * node is a member, because a member is evidently running, unless it names the member's boot.
 */
export function applyFenceConfirmed(
  replica: Replica,
  command: Extract<Command, { kind: "fenceConfirmed" }>,
): Applied {
  const { target, by, atMs, refused } = command;
  if (refused !== undefined) {
    return { events: [], error: { code: "QUORATE_UNSAFE", message: refused } };
  }
  const record = replica.nodes.get(target);
  if (record === undefined)
    return { events: [], error: { code: "QUORATE_NOT_FOUND", message: `no node ${target}` } };
  if (record.condition === "member" && command.bootId !== record.bootId) {
    return {
      events: [],
      error: {
        code: "QUORATE_UNSAFE",
        message: `${target} is an active member of the cluster, so it is not off`,
      },
    };
  }
  recordFenceIntent(replica, target, record.bootId);
  settleFenced(replica, { target, bootId: record.bootId }, atMs);
  return {
    events: [
      draft(
        "fencing.confirmed",
        "critical",
        atMs,
        `${by} confirmed by hand that ${target} is off`,
        { node: target, data: { by } },
      ),
    ],
    error: null,
  };
}

/** Records the fence intent, after which this boot is never admitted again. */
function recordFenceIntent(replica: Replica, node: NodeName, bootId: BootId | null): void {
  if (bootId === null) return;
  replica.fencedBootIds.add(fenceIntentKey({ node, bootId }));
  if (replica.fencedBootIds.size > FENCED_BOOT_IDS_MAX)
    replica.fencedBootIds.delete(replica.fencedBootIds.values().next().value!);
}

/** Marks the node as fenced and clears its operation history. */
function settleFenced(
  replica: Replica,
  { target, bootId, isIsolated }: Pick<FenceRecord, "target" | "bootId" | "isIsolated">,
  atMs: WallMs,
): void {
  const record = replica.nodes.get(target);
  // The node may have rebooted and rejoined. This fencing does not prove that the new boot is off.
  if (record === undefined || record.bootId !== bootId) return;
  const { order: _done, absent: _known, isCutOff: _settled, isIsolated: _was, ...rest } = record;
  const ended = { condition: "fenced", session: null, reportSequence: 0, sinceMs: atMs } as const;
  replica.nodes.set(target, { ...rest, ...ended, ...(isIsolated === true ? { isIsolated } : {}) });
  if (record.condition !== "left") noteLostCopies(replica, target);
  releaseNode(replica, target);
  replica.cib = changeNodeState(replica.cib, target, (state) =>
    setNodeStatus(clearHistory(state), "down"),
  );
}
