/**
 * Agents call Pacemaker's tools: `crm_attribute` and `crm_master` to say who is to be promoted,
 * `attrd_updater` for what they measure, `crm_mon` to ask. They find ours, also where a Pacemaker
 * is installed: its own tools would talk to a cluster that is not there.
 */
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { AGENT_PATH } from "@quorate/ocf";
import { type Logger, toolEnvironment } from "@quorate/runtime";
import { linkAll } from "./link-folder.ts";

const SYSTEM_PROGRAMS = "/usr/sbin";

export interface AgentToolsOptions {
  /** See `findShippedFiles`. */
  readonly shipped: string;
  /** `paths.run` */
  readonly run: string;
  readonly log: Logger;
  /** Where programs of this service are. */
  readonly programs?: string;
  /** Where the system has its programs. */
  readonly system?: string;
}

/** Gives the environment for an agent; to be asked for each run. */
export function createAgentTools({
  shipped,
  run,
  log,
  programs = import.meta.dirname,
  system = SYSTEM_PROGRAMS,
}: AgentToolsOptions): () => Readonly<Record<string, string>> {
  const tools = join(shipped, "tools");
  const folder = createProgramFolder({ folder: join(run, "sbin"), tools, system, log });
  return () => ({
    ...toolEnvironment({ shipped, run, programs, path: AGENT_PATH }),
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
 * Agents take HA_SBIN_DIR for `/usr/sbin`, and start other programs from there too, such as
 * `sm-notify`. So it has links to all of the system's, and to ours in place of Pacemaker's.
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
        "agents find the tools of the cluster alone where they look for programs",
      );
      return tools;
    }
  };
}
