/**
 * The configuration in the life of a service: chosen at its start, kept when it has started, and
 * read again on request. A restart with a file that cannot be used changes nothing: the service
 * goes on with the last good one, and says so (decision D13).
 */
import { type QuorateError, reasonOf } from "@quorate/core";
import { type Chosen, chooseConfig } from "../config/choose-config.ts";
import { isError, problemText } from "../config/config-problem.ts";
import { type ConfigSourceText, type Environment, readConfig } from "../config/config-reading.ts";
import type { QuorateConfig } from "../config/config-schema.ts";
import { tellConfigTrouble } from "../config/config-trouble.ts";
import { deepFreeze } from "../config/config.ts";
import { type GoodConfig, LastGood, overridesOf } from "../config/last-good.ts";
import { type ServiceName, namedFiles } from "../config/named-files.ts";
import { networkState } from "../config/network-file.ts";
import { type ReloadPlan, planNetwork, planReload } from "../config/plan-reload.ts";
import { verifyConfig } from "../config/verify-config.ts";
import { type ServiceLogger, createLogger } from "../logger.ts";

export interface SettingsOptions {
  readonly service: ServiceName;
  readonly file: string;
  readonly env: Environment;
}

/** Makes a running service use what it can take; rejects when it goes on as before. */
export type TakeSettings = (plan: ReloadPlan) => Promise<void>;

export class ServiceSettings {
  readonly log: ServiceLogger;
  readonly #options: SettingsOptions;
  readonly #lastGood: LastGood;
  readonly #source: GoodConfig | null;
  #config: QuorateConfig;
  /** What it was read from. */
  #used: ConfigSourceText;
  /** Of the network of the cluster, when it was read last. */
  #networkState = "not looked at yet";

  /** @throws QuorateError QUORATE_CONFIG_INVALID when there is nothing to start with. */
  constructor(options: SettingsOptions) {
    this.#options = options;
    this.#lastGood = new LastGood(options);
    const chosen = chooseConfig(options, this.#lastGood);
    this.#config = deepFreeze(chosen.config);
    this.#used = chosen.used;
    this.#source = chosen.source;
    const { node, log } = chosen.config;
    this.log = createLogger({ service: options.service, node, level: log.level });
    this.#tellStart(chosen);
  }

  get config(): QuorateConfig {
    return this.#config;
  }

  /** The service runs: what it has read is good. */
  async started(): Promise<void> {
    if (this.#source !== null) await this.#keep(this.#source);
  }

  /** The next start may do without what this one failed for. */
  startFailed({ message }: QuorateError): void {
    if (this.#source === null) return;
    try {
      this.#lastGood.refuse(this.#source, message);
    } catch (error) {
      this.log.warn({ why: reasonOf(error) }, "the failed start cannot be noted");
    }
  }

  /**
   * Takes new addresses, links and nodes of the cluster. What else the file says now waits for a
   * reload.
   */
  async takeNetwork(take: TakeSettings): Promise<void> {
    const state = await networkState(this.#config.paths);
    if (state === "" || state === this.#networkState) return;
    this.#networkState = state;
    const { config, problems, network } = readConfig(this.#used);
    const errors = problems.filter(isError);
    if (config === null || errors.length > 0) {
      for (const problem of errors) this.log.error({}, problemText(problem));
      return this.log.error({}, `${network.file} was not taken: the service goes on as it was`);
    }
    const { service } = this.#options;
    const plan = planNetwork({ service, running: this.#config, next: config });
    if (plan.taken.length === 0) return;
    try {
      await take(plan);
    } catch (error) {
      return this.log.error(
        { error },
        `${network.file} was not taken: the service goes on as it was`,
      );
    }
    this.#config = deepFreeze(plan.config);
    const known = this.#lastGood.read();
    if (known !== null) await this.#keep({ ...known, network: network.source });
    this.log.info({ taken: plan.taken.join(", ") }, "the network of the cluster has changed");
  }

  /** Reads the file again. With a problem in it nothing changes. */
  async reload(take: TakeSettings): Promise<void> {
    const { file, service } = this.#options;
    const { problems, config, text, reading } = verifyConfig(this.#options);
    if (config === null || text === null) {
      const told = problems.filter(isError).map(problemText);
      for (const problem of told) this.log.error({}, problem);
      this.log.error({}, `${file} was not taken: the service goes on as it was`);
      return this.#tellTrouble(told);
    }
    for (const problem of problems) this.log.warn({}, problemText(problem));
    const plan = planReload({ service, running: this.#config, next: config });
    try {
      if (plan.taken.length > 0) await take(plan);
    } catch (error) {
      this.log.error({ error }, `${file} was not taken: the service goes on as it was`);
      return;
    }
    this.#config = deepFreeze(plan.config);
    this.#tellTrouble([]);
    this.log.setLevel("info"); // whoever asked for less is told that it was taken
    this.#tellPlan(plan);
    this.log.setLevel(plan.config.log.level);
    const network = reading?.network.source ?? null;
    const source = { text, env: overridesOf(this.#options.env), network };
    this.#used = { file, text, env: this.#options.env };
    if (plan.waiting.length === 0) await this.#keep(source);
  }

  #tellPlan({ taken, waiting }: ReloadPlan): void {
    const { file, service } = this.#options;
    const changes = taken.length === 0 ? "nothing to take" : `taken: ${taken.join(", ")}`;
    this.log.info({}, `${file} was read again; ${changes}`);
    if (waiting.length === 0) return;
    const advice = `restart quorate-${service} to take ${waiting.join(", ")}`;
    this.log.warn({}, `some changes need a restart: ${advice}`);
  }

  #tellStart({ problems, place, troubles }: Chosen): void {
    for (const problem of problems) {
      this.log[isError(problem) ? "error" : "warn"]({}, problemText(problem));
    }
    if (troubles.length > 0) {
      const { file } = this.#options;
      const used = place === null ? "copies of files that it names" : `the last good one, ${place}`;
      const advice = "correct it, check it with `quorate config verify`, and restart this service";
      this.log.error({}, `${file} CANNOT BE USED: this service goes on with ${used}; ${advice}`);
    }
    this.#tellTrouble(troubles);
  }

  #tellTrouble(problems: readonly string[]): void {
    try {
      tellConfigTrouble(this.#config.paths, this.#options.service, problems);
    } catch (error) {
      this.log.warn({ why: reasonOf(error) }, "`quorate status` cannot be told");
    }
  }

  async #keep(source: GoodConfig): Promise<void> {
    const named = namedFiles(this.#config, this.#options.service);
    const files = named.filter(({ kind }) => kind !== "text").map(({ file }) => file);
    try {
      await this.#lastGood.keep(source, files);
    } catch (error) {
      const risk = "a restart with a file that cannot be used would fail";
      this.log.warn({ why: reasonOf(error) }, `the configuration cannot be kept: ${risk}`);
    }
  }
}
