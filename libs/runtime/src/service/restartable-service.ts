/** Applies a new configuration to a service by restarting it within the same process. */
import type { QuorateConfig } from "../config/config-schema.ts";
import { type ReloadPlan, changesNetwork, isNetworkKey } from "../config/plan-reload.ts";

export interface RestartableServiceOptions<Service> {
  readonly config: QuorateConfig;
  readonly make: (config: QuorateConfig) => Service;
  readonly start: (service: Service) => Promise<void>;
  /** Stops the service gracefully. */
  readonly end: (service: Service) => Promise<void>;
  /** Applies new addresses, links and servers without a restart. */
  readonly useNetwork: (service: Service, config: QuorateConfig) => Promise<void>;
}

export class RestartableService<Service> {
  readonly #options: RestartableServiceOptions<Service>;
  #config: QuorateConfig;
  #current: Service;

  constructor(options: RestartableServiceOptions<Service>) {
    this.#options = options;
    this.#config = options.config;
    this.#current = options.make(options.config);
  }

  get current(): Service {
    return this.#current;
  }

  /**
   * Applies a reload plan. Restarts the service if any key in `section` changed, other than
   * addresses, links and servers.
   */
  async take(plan: ReloadPlan, section: string): Promise<void> {
    const { config, taken } = plan;
    if (taken.some((key) => key.startsWith(`${section}.`) && !isNetworkKey(key))) {
      await this.renew(config);
    } else if (changesNetwork(plan)) {
      await this.#options.useNetwork(this.#current, config);
      this.#config = config;
    }
  }

  /**
   * Restarts the service with `config`. If that start fails, restarts the service with the previous
   * configuration and rejects.
   */
  async renew(config: QuorateConfig): Promise<void> {
    const { make, start, end } = this.#options;
    await end(this.#current);
    this.#current = make(config);
    try {
      await start(this.#current);
      this.#config = config;
    } catch (error) {
      await end(this.#current);
      this.#current = make(this.#config);
      await start(this.#current);
      throw error;
    }
  }
}
