/** The options for starting a policy engine. */
import type { InstanceHooks } from "@quorate/policy-engine";
import type { Notify, ServiceOptions } from "@quorate/runtime";
import { LiveConfig } from "../node/live-config.ts";
import type { Shutdown } from "./shutdown.ts";

export interface PolicyEngineOptions extends ServiceOptions {
  /**
   * Reboots this node if it has no quorum and cannot stop its resources. If absent, the request is
   * only logged.
   */
  readonly reboot?: () => Promise<void>;
  /** Notifies the service manager; see `createReadiness`. */
  readonly notify?: Notify;
}

export interface StartOptions extends PolicyEngineOptions, InstanceHooks {
  readonly live: LiveConfig;
  readonly shutdown: Shutdown;
}
