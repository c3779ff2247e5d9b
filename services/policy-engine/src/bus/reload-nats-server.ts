/** Reloads or restarts the local nats-server. */
import { existsSync, readFileSync, readdirSync, readlinkSync, realpathSync } from "node:fs";
import { QuorateError } from "@quorate/core";
import { type BusChange, type Logger, type QuorateConfig, runProcess } from "@quorate/runtime";

export interface BusServer {
  /** @throws QuorateError QUORATE_SPAWN_FAILED if systemctl fails. */
  take(change: Exclude<BusChange, "none">): Promise<void>;
}

const UNIT = "quorate-nats-server.service";
/** This directory exists only if systemd is running; see sd_booted(3). */
const BOOTED_MARK = "/run/systemd/system";
const TIMEOUT_MS = 10_000;

export function createBusServer(options: {
  readonly paths: Pick<QuorateConfig["paths"], "data">;
  readonly log: Logger;
}): BusServer {
  const { paths, log } = options;
  return {
    async take(change) {
      const pid = ownServer(paths.data);
      if (pid === null) return askSystemd(change);
      log.info({ pid }, "reloading nats-server");
      process.kill(pid, "SIGHUP");
      if (change === "restart") {
        log.warn({ pid }, "restart nats-server: some changed settings cannot be reloaded");
      }
    },
  };
}

/**
 * Returns the pid of a nats-server that runs in the data directory and was not started by the
 * systemd unit, or null.
 */
function ownServer(data: string): number | null {
  const pids = readdirSync("/proc").filter((name) => /^\d+$/.test(name));
  const found = pids.find((pid) => {
    try {
      const isServer = readFileSync(`/proc/${pid}/comm`, "utf8").startsWith("nats-server");
      return isServer && readlinkSync(`/proc/${pid}/cwd`) === realpathSync(data);
    } catch {
      return false; // the process has exited, or belongs to another user
    }
  });
  return found === undefined ? null : Number(found);
}

/**
 * Asks systemd to reload or restart nats-server. Does nothing if the unit is not running, because
 * nats-server reads its files when it starts. In a container without systemd, the script that runs
 * nats-server watches the files itself.
 */
export async function askSystemd(change: Exclude<BusChange, "none">): Promise<void> {
  if (!existsSync(BOOTED_MARK)) return;
  const job = change === "restart" ? "try-restart" : "try-reload-or-restart";
  const env = { PATH: "/usr/sbin:/usr/bin:/sbin:/bin", LC_ALL: "C" };
  const args = ["--no-block", "--no-ask-password", job, UNIT];
  const run = runProcess({ command: "systemctl", args, env, timeoutMs: TIMEOUT_MS });
  const { code, stderr, spawnError } = await run.result;
  if (code === 0) return;
  const why = spawnError ?? stderr.trim();
  throw new QuorateError("QUORATE_SPAWN_FAILED", `systemctl ${job} ${UNIT}: ${why}`);
}
