/**
 * Gives agents Quorate's versions of Pacemaker's tools, such as `crm_attribute`, `crm_master`,
 * `attrd_updater` and `crm_mon`. Quorate's versions take precedence over an installed Pacemaker,
 * whose tools would try to reach a Pacemaker cluster that is not running.
 */
import { existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { AGENT_PATH } from "@quorate/ocf";
import { type Logger, toolEnvironment } from "@quorate/runtime";
import { BOOTED_MARK } from "../agents/init-agent.ts";
import { linkAll } from "./symlink-directory.ts";

const SYSTEM_PROGRAMS = "/usr/sbin";

export interface AgentToolsOptions {
  /** The directory of Quorate's own agent files (see `findShippedFiles`). */
  readonly shipped: string;
  /** The run directory (`paths.run` in the configuration). */
  readonly run: string;
  readonly log: Logger;
  /** The directory that contains this service's code. */
  readonly programs?: string;
  /** The directory of system programs. Default: /usr/sbin. */
  readonly system?: string;
}

/** Returns a function that builds an agent's environment. Call it for every run. */
export function createAgentTools({
  shipped,
  run,
  log,
  programs = import.meta.dirname,
  system = SYSTEM_PROGRAMS,
}: AgentToolsOptions): () => Readonly<Record<string, string>> {
  const tools = join(shipped, "tools");
  const folder = createProgramFolder({ folder: join(run, "sbin"), tools, system, log });
  // Agents take any `systemctl` as a sign of systemd, so ours must not be found without it
  const systemd = existsSync(BOOTED_MARK) ? [join(shipped, "helpers/systemd")] : [];
  const path = [...systemd, AGENT_PATH].join(":");
  return () => ({
    ...toolEnvironment({ shipped, run, programs, path }),
    HA_SBIN_DIR: folder(),
  });
}

interface ProgramFolder {
  readonly folder: string;
  readonly tools: string;
  readonly system: string;
  readonly log: Logger;
}

/**
 * Maintains the directory that agents get as HA_SBIN_DIR. Agents treat that directory as
 * `/usr/sbin` and also run programs such as `sm-notify` from it. The directory therefore holds
 * symlinks to all system programs, with Quorate's tools replacing Pacemaker's.
 */
function createProgramFolder({ folder, tools, system, log }: ProgramFolder): () => string {
  let seen: number | null = null;
  return () => {
    try {
      const { mtimeMs } = statSync(system);
      if (mtimeMs === seen) return folder;
      const wanted = new Map(readdirSync(system).map((name) => [name, join(system, name)]));
      for (const name of readdirSync(tools)) wanted.set(name, join(tools, name));
      linkAll(folder, wanted);
      seen = mtimeMs;
      return folder;
    } catch (error) {
      log.error(
        { error },
        "could not link the system's programs; HA_SBIN_DIR contains only the cluster's tools",
      );
      return tools;
    }
  };
}
