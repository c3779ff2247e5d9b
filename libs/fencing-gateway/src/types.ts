/** The protocol between the DC and a fencing-gateway (NATS request/reply on `fencing.<node>`). */
import type { Authority, BootId, NodeName } from "@quorate/core";

/** A fence device as the CIB configures it: a `class="stonith"` primitive. */
export interface FenceDevice {
  readonly id: string;
  /** `apc-pdu-snmp` (built in) or the name of a fence agent, `fence_*`. */
  readonly agent: string;
  /** Parameters of the device, `pcmk_*` ones included; values of secrets are never logged. */
  readonly parameters: Readonly<Record<string, string>>;
}

export type FenceAction = "off" | "on" | "reboot" | "status" | "list" | "monitor";

export interface FenceRequest {
  readonly authority: Authority;
  /** Unique per attempt. A request with a known id gets the result of the existing attempt. */
  readonly fenceId: string;
  readonly action: FenceAction;
  /** The node to act on. Null for `list` and `monitor`. */
  readonly target: NodeName | null;
  /** The boot id of the target that is to be fenced; null if it was never known. */
  readonly targetBootId: BootId | null;
  /** The devices to try, in order. */
  readonly devices: readonly FenceDevice[];
  /** Total time budget, counted from when the gateway receives the request. */
  readonly timeoutMs: number;
  /**
   * `stonith-timeout`: the default timeout for one action on one device. Older DCs omit it; all
   * devices then share `timeoutMs`.
   */
  readonly deviceTimeoutMs?: number;
  /**
   * Marks an optional power status check, which the DC uses only to shorten a wait. The gateway
   * aborts the check with the outcome `refused` if a power command needs the same device or target.
   * An advisory request with an empty device list aborts all such checks.
   */
  readonly isAdvisory?: true;
  /**
   * Marks a power command that must reach a device itself: it neither takes the result of a request
   * with another id, nor lends its own. One of two nodes fences without a fence intent, so the
   * target's boot may be a member again after an earlier, false result.
   */
  readonly isUnshared?: true;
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
  /** For a `status` action, true if the target has power. Null for other actions. */
  readonly powered: boolean | null;
  /** For `list`: the targets that the device controls. */
  readonly targets: readonly string[];
  readonly elapsedMs: number;
}
