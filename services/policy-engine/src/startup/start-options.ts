/** What one start of the policy engine is given. */
import type { InstanceHooks } from "@quorate/policy-engine";
import type { Notify, ServiceOptions } from "@quorate/runtime";
import { LiveConfig } from "../node/live-config.ts";
import type { Shutdown } from "./shutdown.ts";

export interface PolicyEngineOptions extends ServiceOptions {
  /** Ends this node when it cannot stop what it runs without quorum. If absent, only logged. */
  readonly reboot?: () => Promise<void>;
  /** Tells the service manager; see `createReadiness`. */
  readonly notify?: Notify;
}

export interface StartOptions extends PolicyEngineOptions, InstanceHooks {
  readonly live: LiveConfig;
  readonly shutdown: Shutdown;
}
