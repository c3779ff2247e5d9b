/** The SBD fence device in the CIB, and what a request tells its driver about the target. */
import {
  SBD_DEVICES_MAX,
  type SbdWatch,
  type WatchdogNotice,
  type XmlElement,
  noticeOf,
  noticeText,
  parseNotice,
  sbdWritesNeeded,
} from "@quorate/cib";
import { type BootId, type NodeName, type Result, err, ok } from "@quorate/core";
import type { FenceDevice } from "../types.ts";

/** The agents that the built-in SBD driver replaces. */
export const SBD_AGENTS: readonly string[] = ["fence_sbd", "external/sbd"];

/** Request parameters. They override any parameter of the same name in the CIB. */
const NOTICE_PARAMETER = "quorate_sbd_notice";
const TIMEOUT_PARAMETER = "quorate_sbd_timeout_ms";

export type SbdNotice = WatchdogNotice & { readonly sbd: SbdWatch };

export function isSbd({ agent }: Pick<FenceDevice, "agent">): boolean {
  return SBD_AGENTS.includes(agent);
}

/** Returns the paths in `devices` (fence_sbd) or `sbd_device` (external/sbd). May be empty. */
export function sbdPaths({ parameters }: FenceDevice): readonly string[] {
  const text = parameters["devices"] || parameters["sbd_device"] || "";
  return [...new Set(text.split(/[\s,;]+/).filter((path) => path !== ""))];
}

/** Returns the warnings about an SBD device's parameters. Each completes "fence device ID ...". */
export function sbdProblems(device: FenceDevice): readonly string[] {
  const paths = sbdPaths(device);
  if (paths.length > SBD_DEVICES_MAX) {
    return [`can never fence a node: it names ${paths.length} disks, and SBD allows 1 to 3`];
  }
  return paths
    .filter((path) => !path.startsWith("/"))
    .map((path) => `cannot use the disk "${path}": expected a path such as /dev/disk/by-id/NAME`);
}

/** Returns the notice of a boot that SBD can fence, or the reason why SBD cannot. */
export function sbdNoticeOf(
  root: XmlElement,
  { node, bootId }: { readonly node: NodeName; readonly bootId: BootId | null },
): Result<SbdNotice, string> {
  const notice = noticeOf(root, node);
  if (notice?.sbd === undefined || notice.bootId !== bootId) {
    return err(
      `${node} is not known to watch SBD devices in its current boot. It needs watchdog.device ` +
        "and watchdog.sbdDevices in quorate.yaml, and a running quorate-watchdog",
    );
  }
  const { deviceCount, mailboxes } = notice.sbd;
  const needed = sbdWritesNeeded(deviceCount);
  if (mailboxes.length >= needed) return ok({ ...notice, sbd: notice.sbd });
  return err(
    `${node} has a slot on ${mailboxes.length} of its ${deviceCount} SBD devices, and needs ` +
      `${needed}. Run \`quorate sbd list\` there`,
  );
}

export interface SbdTarget {
  /** The target's notice, or the reason why it has none that counts. */
  readonly notice: Result<SbdNotice, string>;
  /** For a `status` request: the time that a fencing would get. */
  readonly fenceTimeoutMs?: number;
}

/** Adds the target's notice to an SBD device of a request. Other devices are unchanged. */
export function withSbdTarget(device: FenceDevice, target: SbdTarget): FenceDevice {
  if (!isSbd(device)) return device;
  const { notice, fenceTimeoutMs } = target;
  const parameters = {
    ...device.parameters,
    [NOTICE_PARAMETER]: notice.ok ? noticeText(notice.value) : notice.error,
    [TIMEOUT_PARAMETER]: String(fenceTimeoutMs ?? ""),
  };
  return { ...device, parameters };
}

/** Reads what `withSbdTarget` has added. */
export function readSbdTarget({ parameters }: FenceDevice): SbdTarget {
  const text = parameters[NOTICE_PARAMETER] ?? "only a running cluster can fence through SBD";
  const notice = parseNotice(text);
  const fenceTimeoutMs = Number(parameters[TIMEOUT_PARAMETER]);
  return {
    notice: notice?.sbd === undefined ? err(text) : ok({ ...notice, sbd: notice.sbd }),
    ...(fenceTimeoutMs > 0 ? { fenceTimeoutMs } : {}),
  };
}
