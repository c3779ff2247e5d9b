/**
 * Ensures that agents can announce an IP address that has moved to this node. Agents call the
 * distribution's `$HA_BIN/send_arp` or `send_ua` for this. If that program is missing or broken,
 * the agents ignore the failure, and clients keep sending to the dead node.
 *
 * For agents that call these programs, HA_BIN points to a directory of symlinks to the
 * distribution's programs. In that directory, `send_arp` and `send_ua` link to the `working-helper`
 * script, which runs the distribution's program if it works and Quorate's replacement otherwise.
 * Other agents keep the usual HA_BIN, because some of them identify their daemon by its path.
 */
import { closeSync, existsSync, openSync, readFileSync, readSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { Logger } from "@quorate/runtime";
import { linkAll } from "./symlink-directory.ts";

export interface AgentHelpers {
  /** Returns the extra environment variables for the agent at `file`. */
  environment(file: string): Readonly<Record<string, string>>;
}

export interface AgentHelpersOptions {
  /** The directory for the symlinks. Created if missing. */
  readonly directory: string;
  /** OCF_ROOT. Its `ocf-directories` file gives the location of the distribution's programs. */
  readonly ocfRoot: string;
  /** The directory of Quorate's own agent files (see `findShippedFiles`). */
  readonly shipped: string;
  readonly log: Logger;
}

const ANNOUNCERS = ["send_arp", "send_ua"];
/**
 * Matches the source of an agent that announces addresses, either directly with `send_arp` or
 * `send_ua`, or by calling the IPaddr or IPaddr2 agent.
 */
const CALLS_ANNOUNCER = /\b(send_(arp|ua)|IPaddr2?)\b/;
const STARTER = join("lib", "working-helper");
const DISTRIBUTION_DEFAULT = "/usr/libexec/heartbeat";
/**
 * Maximum number of bytes of an agent file that are searched for `CALLS_ANNOUNCER`. The limit
 * covers any script, and enough of a compiled agent.
 */
const READ_BYTES_MAX = 262_144;

export const NO_HELPERS: AgentHelpers = { environment: () => ({}) };

export function createAgentHelpers(options: AgentHelpersOptions): AgentHelpers {
  const { directory, ocfRoot, shipped, log } = options;
  return {
    environment(file) {
      // Quorate's agents announce addresses themselves
      if (file.startsWith(`${shipped}/`)) return {};
      try {
        if (!CALLS_ANNOUNCER.test(readStart(file))) return {};
        const distribution = distributionDirectory(ocfRoot);
        linkAll(directory, wantedLinks(distribution, join(shipped, STARTER)));
        return { HA_BIN: directory, QUORATE_HA_BIN: distribution };
      } catch (error) {
        log.error(
          { error, agent: file },
          "could not set up send_arp for the agent; a moved address may not be announced",
        );
        return {};
      }
    },
  };
}

function readStart(file: string): string {
  const start = Buffer.alloc(READ_BYTES_MAX);
  const descriptor = openSync(file, "r");
  try {
    return start.toString("latin1", 0, readSync(descriptor, start));
  } finally {
    closeSync(descriptor);
  }
}

/** Returns the agents' default HA_BIN, which differs between distributions. */
function distributionDirectory(ocfRoot: string): string {
  const settings = join(ocfRoot, "lib", "heartbeat", "ocf-directories");
  const text = existsSync(settings) ? readFileSync(settings, "utf8") : "";
  return /\$\{HA_BIN:?=(\/[^}\s]+)\}/.exec(text)?.[1] ?? DISTRIBUTION_DEFAULT;
}

/** Returns the target of each symlink, by name. */
function wantedLinks(distribution: string, starter: string): Map<string, string> {
  const links = new Map<string, string>();
  const names = existsSync(distribution) ? readdirSync(distribution) : [];
  for (const name of names) links.set(name, join(distribution, name));
  for (const name of ANNOUNCERS) links.set(name, starter);
  return links;
}
