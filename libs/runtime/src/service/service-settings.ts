/**
 * Manages a service's configuration: chooses it on startup, saves it after a successful start, and
 * reloads it on request. If the file is unusable after a restart, the service continues with the
 * last good configuration and reports that (decision "Bad configuration").
 */
import { type QuorateError, reasonOf } from "@quorate/core";
import { type Chosen, chooseConfig } from "../config/choose-config.ts";
import { isError, problemText } from "../config/config-problem.ts";
import { type ConfigSourceText, type Environment, readConfig } from "../config/config-reading.ts";
import type { QuorateConfig } from "../config/config-schema.ts";
import { recordConfigProblems } from "../config/config-problem-records.ts";
import { deepFreeze } from "../config/config.ts";
import { type GoodConfig, LastGood, overridesOf } from "../config/last-good-config.ts";
import { type ServiceName, namedFiles } from "../config/referenced-files.ts";
import { networkState } from "../config/network-file.ts";
import { type ReloadPlan, planNetwork, planReload } from "../config/plan-reload.ts";
import { verifyConfig } from "../config/verify-config.ts";
import { readKey } from "../keys/packet-hmac.ts";
import { type ServiceLogger, createLogger } from "../logger.ts";

export interface SettingsOptions {
  readonly service: ServiceName;
  readonly file: string;
  readonly env: Environment;
}

/** Applies a reload plan to a running service. Rejects if the service kept its old settings. */
export type TakeSettings = (plan: ReloadPlan) => Promise<void>;

export class ServiceSettings {
  readonly log: ServiceLogger;
  readonly #options: SettingsOptions;
  readonly #lastGood: LastGood;
  readonly #source: GoodConfig | null;
  #config: QuorateConfig;
  /** The source that the configuration was read from. */
  #used: ConfigSourceText;
  /** Fingerprint of network.json when it was last read. */
  #networkState = "not read yet";

  /** @throws QuorateError QUORATE_CONFIG_INVALID if there is no usable configuration. */
  constructor(options: SettingsOptions) {
    this.#options = options;
    this.#lastGood = new LastGood(options);
    const chosen = chooseConfig(options, this.#lastGood);
    this.#config = deepFreeze(chosen.config);
    this.#used = chosen.used;
    this.#source = chosen.source;
    const { node, log } = chosen.config;
    this.log = createLogger({ service: options.service, node, level: log.level });
    this.#logStart(chosen);
  }

  get config(): QuorateConfig {
    return this.#config;
  }

  /** The file of the cluster key, if this service reads it. */
  get keyFiles(): readonly string[] {
    const named = namedFiles(this.#config, this.#options.service);
    return named.filter(({ kind }) => kind === "cluster key").map(({ file }) => file);
  }

  /**
   * Call once the service is running. Saves the configuration, so that later starts can fall back
   * to it.
   */
  async started(): Promise<void> {
    if (this.#source !== null) await this.#keep(this.#source);
  }

  /** Records the failure, so that the next start can fall back to the last good configuration. */
  startFailed({ message }: QuorateError): void {
    if (this.#source === null) return;
    try {
      this.#lastGood.refuse(this.#source, message);
    } catch (error) {
      this.log.warn({ why: reasonOf(error) }, "cannot record the failed start");
    }
  }

  /** Saves a new cluster key, so that no later start falls back to one that may have leaked. */
  async keepKey(): Promise<void> {
    for (const file of this.keyFiles) {
      // The key ring reports an unusable file
      const key = await readKey(file).catch(() => null);
      if (key === null) continue;
      await this.#lastGood.update(file, `${key}\n`).catch((error: unknown) => {
        this.log.warn({ why: reasonOf(error) }, "cannot save a copy of the new cluster key");
      });
    }
  }

  /** Applies changes to network.json. Other edits to quorate.yaml wait for a reload. */
  async takeNetwork(take: TakeSettings): Promise<void> {
    const state = await networkState(this.#config.paths);
    if (state === "" || state === this.#networkState) return;
    this.#networkState = state;
    const { config, problems, network } = readConfig(this.#used);
    const errors = problems.filter(isError);
    if (config === null || errors.length > 0) {
      for (const problem of errors) this.log.error({}, problemText(problem));
      return this.log.error({}, `${network.file} was not applied; keeping the current settings`);
    }
    const { service } = this.#options;
    const plan = planNetwork({ service, running: this.#config, next: config });
    if (plan.taken.length === 0) return;
    try {
      await take(plan);
    } catch (error) {
      return this.log.error(
        { error },
        `${network.file} was not applied; keeping the current settings`,
      );
    }
    this.#config = deepFreeze(plan.config);
    const known = this.#lastGood.read();
    if (known !== null) await this.#keep({ ...known, network: network.source });
    this.log.info({ taken: plan.taken.join(", ") }, "applied a change to the cluster's network");
  }

  /**
   * Rereads the configuration file and applies the changes. If the file has errors, the running
   * configuration is kept.
   */
  async reload(take: TakeSettings): Promise<void> {
    const { file, service } = this.#options;
    const { problems, config, text, reading } = verifyConfig(this.#options);
    if (config === null || text === null) {
      const errors = problems.filter(isError).map(problemText);
      for (const problem of errors) this.log.error({}, problem);
      this.log.error({}, `${file} was not applied; keeping the current settings`);
      return this.#recordProblems(errors);
    }
    for (const problem of problems) this.log.warn({}, problemText(problem));
    const plan = planReload({ service, running: this.#config, next: config });
    try {
      if (plan.taken.length > 0) await take(plan);
    } catch (error) {
      this.log.error({ error }, `${file} was not applied; keeping the current settings`);
      return;
    }
    this.#config = deepFreeze(plan.config);
    this.#recordProblems([]);
    this.log.setLevel("info"); // log the reload even at a quieter log level
    this.#logPlan(plan);
    this.log.setLevel(plan.config.log.level);
    const network = reading?.network.source ?? null;
    const source = { text, env: overridesOf(this.#options.env), network };
    this.#used = { file, text, env: this.#options.env };
    if (plan.waiting.length === 0) await this.#keep(source);
  }

  #logPlan({ taken, waiting }: ReloadPlan): void {
    const { file, service } = this.#options;
    const changes = taken.length === 0 ? "nothing to apply" : `applied: ${taken.join(", ")}`;
    this.log.info({}, `${file} was reloaded; ${changes}`);
    if (waiting.length === 0) return;
    const advice = `restart quorate-${service} to apply ${waiting.join(", ")}`;
    this.log.warn({}, `some changes need a restart: ${advice}`);
  }

  #logStart({ problems, savedPath, fallbackReasons }: Chosen): void {
    // First, so that the status already has the problems when the log reports them
    this.#recordProblems(fallbackReasons);
    for (const problem of problems) {
      this.log[isError(problem) ? "error" : "warn"]({}, problemText(problem));
    }
    if (fallbackReasons.length > 0) {
      const { file } = this.#options;
      const used =
        savedPath === null
          ? "saved copies of the files that it names"
          : `the last good configuration, ${savedPath}`;
      const advice = "correct it, check it with `quorate config verify`, and restart this service";
      this.log.error({}, `${file} CANNOT BE USED: this service continues with ${used}; ${advice}`);
    }
  }

  #recordProblems(problems: readonly string[]): void {
    try {
      recordConfigProblems(this.#config.paths, this.#options.service, problems);
    } catch (error) {
      this.log.warn(
        { why: reasonOf(error) },
        "cannot record the configuration problems for `quorate status`",
      );
    }
  }

  async #keep(source: GoodConfig): Promise<void> {
    const named = namedFiles(this.#config, this.#options.service);
    const files = named.filter(({ kind }) => kind !== "text").map(({ file }) => file);
    try {
      await this.#lastGood.keep(source, files);
    } catch (error) {
      const risk = "a restart with an invalid file would fail";
      this.log.warn({ why: reasonOf(error) }, `cannot save a copy of the configuration: ${risk}`);
    }
  }
}
