/**
 * Changes of the configuration while the service runs, one at a time: SIGHUP reads the file again,
 * and a new network of the cluster is taken by itself.
 */
import { networkFileOf } from "../config/network-file.ts";
import { FileWatch } from "../file-watch.ts";
import type { ServiceSettings, TakeSettings } from "./service-settings.ts";
import { every } from "../timers.ts";

/**
 * Well within the dead time: meanwhile some nodes beat on the new links only, and others on the
 * former ones.
 */
const LOOK_MS = 250;

export class Reloads {
  readonly #settings: ServiceSettings;
  readonly #take: TakeSettings;
  readonly #network: FileWatch<void>;
  #isRunning = false;
  /** Asked for since the last one began: the file may have changed. */
  #isWanted = false;
  #underWay: Promise<void> = Promise.resolve();
  #stopLooking = (): void => {};
  #isLooking = false;

  constructor(settings: ServiceSettings, take: TakeSettings) {
    this.#settings = settings;
    this.#take = take;
    const file = networkFileOf(settings.config.paths);
    this.#network = new FileWatch([file], () => settings.takeNetwork(take));
    process.on("SIGHUP", () => this.#ask());
  }

  /** What was asked for during the start is done now. */
  begin(): void {
    const wasWanted = this.#isWanted;
    this.#isRunning = true;
    this.#isWanted = false;
    if (wasWanted) this.#ask();
    this.#stopLooking = every(LOOK_MS, () => this.#lookAtNetwork());
  }

  /** Resolves when none is under way, and none will be. */
  async end(): Promise<void> {
    this.#isRunning = false;
    this.#stopLooking();
    this.#network.close();
    await this.#underWay;
  }

  #lookAtNetwork(): void {
    if (this.#isLooking) return; // a disk that hangs
    this.#isLooking = true;
    this.#underWay = this.#underWay
      .then(() => (this.#isRunning ? this.#network.look() : undefined))
      .finally(() => void (this.#isLooking = false));
  }

  #ask(): void {
    const isAlone = this.#isRunning && !this.#isWanted;
    this.#isWanted = true;
    if (isAlone) this.#underWay = this.#underWay.then(() => this.#reload());
  }

  async #reload(): Promise<void> {
    this.#isWanted = false;
    if (this.#isRunning) await this.#settings.reload(this.#take);
  }
}
