/** The interface between the core and the device adapters: one call to a device, and its result. */
import type { NodeName } from "@quorate/core";
import type { DeclaredActions } from "../agents/agent-readings.ts";
import type { ListedPlug } from "../devices/host-list.ts";
import type { Plug } from "../devices/host-map.ts";
import type { FenceAction, FenceDevice, SbdStatus } from "../types.ts";

export interface DeviceRun {
  readonly device: FenceDevice;
  /** The action to perform, before any renaming by `pcmk_<action>_action`. */
  readonly action: FenceAction;
  /** The action name to pass to the agent: `pcmk_<action>_action` if set, else `action`. */
  readonly actionName: string;
  /** The node to act on. Null for `list` and `monitor`. */
  readonly target: NodeName | null;
  /** The target's plug on the device. Null for `list` and `monitor`. */
  readonly plug: Plug | null;
  /**
   * Set if the purpose of this `status` call is to check whether the device can fence the target.
   * The adapter must then confirm that the device knows the plug, because a device that controls a
   * single machine would report that machine's status for any plug.
   */
  readonly identifies?: true;
  /** Set for a query on which a power command depends. A changed host key does not stop it. */
  readonly servesCommand?: true;
  /** Set if this call only finds the plug for an unfencing. Nothing relies on its "off". */
  readonly precedesOn?: true;
  /** For `status`: also find out, without switching, whether the login may switch the plug. */
  readonly checksPermission?: true;
  /** For `list`: the target's name, which is expected in the device's answer. */
  readonly sought?: string;
  /** The adapter must answer within this time, with `unknown` if the device has not responded. */
  readonly timeoutMs: number;
}

/** The result of a run. `detail` is human-readable and contains no secrets. */
export type DeviceResult =
  /**
   * The device accepted the command or answered the query. `powered` is null if it reported no
   * power state.
   */
  | {
      readonly kind: "done";
      readonly powered: boolean | null;
      readonly targets: readonly string[];
      /** For `list`: `targets` with their aliases. Absent if the device has no aliases. */
      readonly list?: readonly ListedPlug[];
      /** For `metadata`. Absent if the agent printed no usable metadata. */
      readonly declared?: DeclaredActions;
      readonly sbd?: SbdStatus;
      /** The answer to `checksPermission`. Absent if the device cannot show it. */
      readonly maySwitch?: boolean;
      readonly detail: string;
    }
  /** The action definitely did not happen: it was refused, is unsupported, or was never sent. */
  | {
      readonly kind: "failed";
      readonly detail: string;
      /** Set if the device answered with a changed SSH host key, and was sent no credentials. */
      readonly hasChangedHostKey?: true;
    }
  /**
   * The agent exited with a failure. The action may have happened without the agent being able to
   * verify it.
   */
  | { readonly kind: "unverified"; readonly detail: string }
  /** The answer timed out or was unreadable. The action may still take effect. */
  | {
      readonly kind: "unknown";
      readonly detail: string;
      /** Set if the device is busy, and asks for this pause before the next request. */
      readonly retryAfterMs?: number;
    };
