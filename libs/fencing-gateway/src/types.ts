/** The protocol between the DC and a fencing-gateway (NATS request/reply on `fencing.<node>`). */
import type { Authority, BootId, NodeName } from "@quorate/core";
import type { AgentReading, DeclaredActions } from "./agents/agent-readings.ts";

/** A fence device as the CIB configures it: a `class="stonith"` primitive. */
export interface FenceDevice {
  readonly id: string;
  /** `apc-pdu-snmp` (built in) or the name of a fence agent, `fence_*`. */
  readonly agent: string;
  /** Parameters of the device, `pcmk_*` ones included; values of secrets are never logged. */
  readonly parameters: Readonly<Record<string, string>>;
  /** Used for planning, and not sent to gateways. Absent if the CIB adds nothing. */
  readonly context?: DeviceContext;
}

/** The facts about a device that follow from the rest of the CIB: see configured-devices.ts. */
export interface DeviceContext {
  /** The reading of the agent's metadata. */
  readonly reading?: AgentReading;
  readonly providesUnfencing?: true;
  /** Absent unless every request reaches the same machine. */
  readonly soleTarget?: SoleTarget;
  /** For `pcmk_host_check=status`: the only node whose fencing topology has the device. */
  readonly inTopologyOf?: NodeName;
  /** The nodes that a location constraint with the score -INFINITY bans from the device. */
  readonly bannedFrom?: readonly NodeName[];
}

/** The one node that a device may fence: see sole-target.ts. */
export type SoleTarget =
  /** The request selects the machine, or the device's own list decides which node it is. */
  | { readonly kind: "any" }
  | { readonly kind: "node"; readonly node: NodeName }
  /** The configuration does not say which node the machine is, or contradicts itself. */
  | { readonly kind: "unclear"; readonly why: string };

export type FenceAction = "off" | "on" | "reboot" | "status" | "list" | "monitor" | "metadata";

export interface FenceRequest {
  readonly authority: Authority;
  /** Unique per attempt. A request with a known id gets the result of the existing attempt. */
  readonly fenceId: string;
  readonly action: FenceAction;
  /** The node to act on. Null for `list`, `monitor` and `metadata`. */
  readonly target: NodeName | null;
  /** The boot id of the target that is to be fenced; null if it was never known. */
  readonly targetBootId: BootId | null;
  /** The devices to try, in order. */
  readonly devices: readonly FenceDevice[];
  /** Total time budget, counted from when the gateway receives the request. */
  readonly timeoutMs: number;
  /**
   * `stonith-timeout`: the default timeout for one action on one device. If it is absent, all
   * devices share `timeoutMs`.
   */
  readonly deviceTimeoutMs?: number;
  /**
   * Marks an optional power status check, which the DC uses only to shorten a wait. The gateway
   * aborts the check with the outcome `refused` if a power command needs the same device or target.
   * An advisory request with an empty device list aborts all such checks. The retry of a reboot's
   * `on` is advisory too, and gives way likewise.
   */
  readonly isAdvisory?: true;
  /**
   * Marks a power command that must reach a device itself: it neither takes the result of a request
   * with another id, nor lends its own. One of two nodes fences without a fence intent, so the
   * target's boot may be a member again after an earlier, false result.
   */
  readonly isUnshared?: true;
  /**
   * Marks a request whose success the sender takes only as a precondition for other devices. A
   * device that tests a condition serves no other power command, so it never counts as a fencing.
   */
  readonly isCondition?: true;
  /** Marks a request without devices that ends all attempts to fence `targetBootId`. */
  readonly isCancellation?: true;
  /**
   * Marks a request without devices which reports that `targetBootId` has ended. The attempts to
   * fence that boot send no further command, but still await the effect of those already sent.
   */
  readonly isWithdrawal?: true;
  /**
   * For `status`: also find out whether the login may switch the target. That takes time, so a
   * request that a failover waits for must not ask for it.
   */
  readonly checksPermission?: true;
  /**
   * By device id: for how much longer an "off" may date from before the target's boot. See
   * stale-off.ts.
   */
  readonly staleOffMs?: Readonly<Record<string, number>>;
}

/**
 * Outcomes:
 * - `succeeded`: the device confirmed the action (for off, its status said off afterwards).
 * - `failed`: the action definitely did not happen.
 * - `refused`: the gateway rejected the request.
 * - `unknown`: anything else, including timeouts. Never treated as success.
 */
export interface FenceReply {
  readonly fenceId: string;
  readonly outcome: "succeeded" | "failed" | "unknown" | "refused";
  /** Device that gave the outcome; null when none was tried. */
  readonly device: string | null;
  /** Human-readable account of the devices tried and their answers. */
  readonly detail: string;
  /** For a `status` action, true if the target has power. Else null, as for a stale "off". */
  readonly powered: boolean | null;
  /** For `list`: the targets that the device controls. */
  readonly targets: readonly string[];
  /** For `metadata`: the agent's actions. Absent if the agent printed no usable metadata. */
  readonly declared?: DeclaredActions;
  /** Set if every device answered that it does not control the target. */
  readonly isNotCovered?: true;
  /** Set if a query failed because a device answered with a changed SSH host key. */
  readonly hasChangedHostKey?: true;
  /** For a successful `status` of an SBD device. */
  readonly sbd?: SbdStatus;
  /** The answer to `checksPermission`. Absent if the device cannot show it. */
  readonly maySwitch?: boolean;
  readonly elapsedMs: number;
}

export interface SbdStatus {
  /** The target's slots, the duration of a fencing, and the errors. */
  readonly detail: string;
  /** The errors of the disks that are unusable, or "". */
  readonly diskErrors: string;
}
