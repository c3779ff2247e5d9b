/**
 * After each configuration change, probes the local nats-server until the server uses the new
 * files, and reloads or restarts the server if necessary. After a successful probe, no more probes
 * are made until the next change.
 */
import type { BusChange, BusProbe, Clock, DerivedLogin, Logger } from "@quorate/runtime";
import { isNatsDown, reloadRemedy } from "@quorate/setup";
import type { BusServer } from "./reload-nats-server.ts";

export interface ReloadCheckOptions {
  readonly server: BusServer;
  /**
   * Checks which configuration nats-server has loaded. `revoked` lists the logins that the server
   * must refuse. Never rejects.
   */
  readonly probe: (revoked: readonly DerivedLogin[]) => Promise<BusProbe>;
  readonly clock: Pick<Clock, "nowMs">;
  readonly log: Logger;
}

const PROBE_MS = 1_000;
/**
 * The longer probe interval that applies once an outdated configuration has been reported as a
 * problem.
 */
const SLOW_PROBE_MS = 10_000;
/**
 * Delay between requesting a restart and the next probe. An earlier probe might still reach the old
 * process.
 */
const RESTART_MS = 5_000;
const REVOKED_MAX = 4;

export class ReloadCheck {
  readonly #options: ReloadCheckOptions;
  /** When to probe next, or null if the last probe passed and nothing has changed since. */
  #probeAtMs: number | null = null;
  #revoked: readonly DerivedLogin[] = [];
  #staleProbes = 0;
  #unansweredProbes = 0;
  #reason = "";

  constructor(options: ReloadCheckOptions) {
    this.#options = options;
  }

  get isVerified(): boolean {
    return this.#probeAtMs === null;
  }

  /** True if a login was removed, and no probe has confirmed yet that the server refuses it. */
  get isRevoking(): boolean {
    return this.#revoked.length > 0;
  }

  get isDown(): boolean {
    return isNatsDown(this.#unansweredProbes);
  }

  /** The problem text if the server is stuck with a stale configuration, otherwise null. */
  get staleText(): string | null {
    if (reloadRemedy(this.#staleProbes) !== "report") return null;
    return (
      `its nats-server has not loaded its configuration: ${this.#reason}. ` +
      "Its log has the cause. Run: systemctl restart quorate-nats-server"
    );
  }

  /** Schedules a probe after the files were written, and records which logins were removed. */
  onWritten(
    change: BusChange,
    { before, after }: Record<"before" | "after", readonly DerivedLogin[]>,
  ): void {
    const known = new Map([...this.#revoked, ...before].map((login) => [login.user, login]));
    for (const { user } of after) known.delete(user);
    this.#revoked = [...known.values()].slice(-REVOKED_MAX);
    this.#probeAtMs = this.#options.clock.nowMs() + (change === "restart" ? RESTART_MS : PROBE_MS);
  }

  /**
   * Probes nats-server if a probe is due.
   * @throws QuorateError if the server cannot be signalled.
   */
  async poll(): Promise<void> {
    const { server, probe, clock, log } = this.#options;
    if (this.#probeAtMs === null || clock.nowMs() < this.#probeAtMs) return;
    const result = await probe(this.#revoked);
    if (result.kind === "current") {
      if (this.staleText !== null) log.info({}, "nats-server has loaded its configuration");
      this.#probeAtMs = null;
      this.#revoked = [];
      this.#staleProbes = 0;
      this.#unansweredProbes = 0;
      return;
    }
    this.#unansweredProbes = result.kind === "unanswered" ? this.#unansweredProbes + 1 : 0;
    const isReported = this.isDown || this.staleText !== null;
    this.#probeAtMs = clock.nowMs() + (isReported ? SLOW_PROBE_MS : PROBE_MS);
    if (result.kind === "unanswered") return;
    this.#staleProbes += 1;
    this.#reason = result.reason;
    const remedy = reloadRemedy(this.#staleProbes);
    if (remedy === "wait" || isReported) return;
    const fields = { why: result.reason };
    if (remedy === "report")
      return log.error(fields, "nats-server still runs with a stale configuration");
    log.warn(fields, `nats-server has not loaded its configuration; requesting a ${remedy}`);
    await server.take(remedy);
  }
}
