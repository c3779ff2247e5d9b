/**
 * Applies configuration changes to a running service, one at a time. SIGHUP rereads the file, and
 * changes to network.json and to the cluster key are picked up automatically.
 */
import { networkFileOf } from "../config/network-file.ts";
import { FileWatch } from "../files/file-watch.ts";
import type { ServiceSettings, TakeSettings } from "./service-settings.ts";

/**
 * The interval for checking network.json. It must be well below the heartbeat timeout
 * (`deadTimeMs`), because nodes may use different links until all nodes have applied a change.
 */
const POLL_MS = 250;

export class Reloads {
  readonly #settings: ServiceSettings;
  readonly #take: TakeSettings;
  readonly #network: FileWatch<void>;
  readonly #key: FileWatch<void>;
  #isRunning = false;
  /** True if a reload was requested since the last one began. */
  #isWanted = false;
  #inProgress: Promise<void> = Promise.resolve();
  #isPolling = false;

  constructor(settings: ServiceSettings, take: TakeSettings) {
    this.#settings = settings;
    this.#take = take;
    const file = networkFileOf(settings.config.paths);
    this.#network = new FileWatch([file], () => settings.takeNetwork(take));
    this.#key = new FileWatch(settings.keyFiles, () => settings.keepKey());
    process.on("SIGHUP", () => this.#requestReload());
  }

  /** Starts handling reloads, including any that was requested during startup. */
  begin(): void {
    const wasWanted = this.#isWanted;
    this.#isRunning = true;
    this.#isWanted = false;
    if (wasWanted) this.#requestReload();
    this.#network.schedule(POLL_MS, () => this.#pollFiles());
  }

  /** Stops handling reloads, and waits for any reload in progress. */
  async end(): Promise<void> {
    this.#isRunning = false;
    this.#network.close();
    this.#key.close();
    await this.#inProgress;
  }

  #pollFiles(): void {
    if (this.#isPolling) return; // the disk may be hung
    this.#isPolling = true;
    this.#inProgress = this.#inProgress
      .then(() => (this.#isRunning ? this.#network.poll() : undefined))
      .then(() => (this.#isRunning ? this.#key.poll() : undefined))
      .finally(() => void (this.#isPolling = false));
  }

  #requestReload(): void {
    const isFirstRequest = this.#isRunning && !this.#isWanted;
    this.#isWanted = true;
    if (isFirstRequest) this.#inProgress = this.#inProgress.then(() => this.#reload());
  }

  async #reload(): Promise<void> {
    this.#isWanted = false;
    if (this.#isRunning) await this.#settings.reload(this.#take);
  }
}
