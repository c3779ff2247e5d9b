/** One direct connection to another node's nats-server. fallback-routes.ts decides on its use. */
import { type Bus, type BusConnector, type Logger, settle } from "@quorate/runtime";
import type { RouteTarget } from "./route-targets.ts";

export interface FallbackRouteOptions {
  readonly log: Logger;
  readonly connector: Pick<BusConnector, "connect">;
  /** Subscribes to this node's subjects on the connection. Returns a function that unsubscribes. */
  readonly listen: (bus: Bus) => () => void;
}

/** A connection on standby is attempted every three seconds. */
const CONNECT_MS = 3_500;

export class FallbackRoute {
  readonly target: RouteTarget;
  readonly #listen: FallbackRouteOptions["listen"];
  readonly #opened: Promise<void>;
  #bus: Bus | null = null;
  #isActive: boolean;
  #stopListening: (() => void) | null = null;
  /** True if the server has answered since the route became active. */
  #hasAnswered = false;
  /** The number of requests that await their answer. */
  #pending = 0;

  constructor(target: RouteTarget, isActive: boolean, options: FallbackRouteOptions) {
    this.target = target;
    this.#isActive = isActive;
    this.#listen = options.listen;
    this.#opened = this.#open(options);
  }

  get isConnected(): boolean {
    return this.#bus?.connected() === true;
  }

  get isActive(): boolean {
    return this.#isActive;
  }

  /** The fault that has made the route active may have broken it too, so it must answer first. */
  get isUsable(): boolean {
    return this.#isActive && this.#hasAnswered && this.isConnected;
  }

  get hasPendingRequests(): boolean {
    return this.#pending > 0;
  }

  /** A route on standby has no subscriptions, so it carries nothing but pings. */
  setActive(isActive: boolean): void {
    if (isActive !== this.#isActive) this.#hasAnswered = false;
    this.#isActive = isActive;
    if (isActive && this.#bus !== null) this.#stopListening ??= this.#listen(this.#bus);
    if (isActive) return;
    this.#stopListening?.();
    this.#stopListening = null;
  }

  async ping(): Promise<boolean> {
    const isAnswered = (await this.#bus?.ping()) === true;
    this.#hasAnswered ||= isAnswered;
    return isAnswered;
  }

  /** Makes `isConnected` current: pings the server, or waits for the next attempt to connect. */
  async test(): Promise<void> {
    if (!(await this.ping())) await settle(() => !this.isConnected, CONNECT_MS);
  }

  publish(subject: string, payload: Uint8Array): void {
    this.#bus?.publish(subject, payload);
  }

  /** Call only if the route is usable. */
  request(subject: string, payload: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    this.#pending += 1;
    return this.#bus!.request(subject, payload, timeoutMs).finally(() => (this.#pending -= 1));
  }

  async close(): Promise<void> {
    await this.#opened;
    await this.#bus?.close();
  }

  async #open({ connector, log }: FallbackRouteOptions): Promise<void> {
    const server = this.target.url;
    try {
      this.#bus = await connector.connect({ servers: [server], isStandby: () => !this.#isActive });
    } catch (error) {
      // For example, the password file is missing
      return log.warn({ server, error }, "cannot open a fallback route");
    }
    this.#bus.onStatus(({ connected }) => void (this.#hasAnswered = connected));
    this.setActive(this.#isActive);
  }
}
