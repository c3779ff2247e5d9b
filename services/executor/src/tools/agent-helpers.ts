/**
 * Agents announce an address that has moved with a program of the distribution, `$HA_BIN/send_arp`
 * or `send_ua`. When it is missing or cannot run they go on without it: the address moves, and
 * clients go on talking to the dead node. For agents that call one of the two, HA_BIN is therefore
 * a directory of ours. It has links to all programs of the distribution, but these two names lead
 * to `working-helper`: it takes the distribution's program where that runs, else the one that comes
 * with Quorate. Other agents keep the HA_BIN they had: some look for their daemon by that path.
 */
import { closeSync, existsSync, openSync, readFileSync, readSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { Logger } from "@quorate/runtime";
import { linkAll } from "./link-folder.ts";

export interface AgentHelpers {
  /** What the program `file` needs in its environment beside what the standard says. */
  environment(file: string): Readonly<Record<string, string>>;
}

export interface AgentHelpersOptions {
  /** The directory to keep the links in; it is made when it is missing. */
  readonly directory: string;
  /** OCF_ROOT: its `ocf-directories` say where the distribution has the programs. */
  readonly ocfRoot: string;
  /** What Quorate ships for agents, see `findShippedFiles`. */
  readonly shipped: string;
  readonly log: Logger;
}

const ANNOUNCERS = ["send_arp", "send_ua"];
/** The programs themselves, or the agents that call them: some agents are wrappers of these. */
const CALLS_ANNOUNCER = /\b(send_(arp|ua)|IPaddr2?)\b/;
const STARTER = join("lib", "working-helper");
const DISTRIBUTION_DEFAULT = "/usr/libexec/heartbeat";
/** Scripts are shorter; of a compiled agent the start will do. */
const READ_BYTES_MAX = 262_144;

export const NO_HELPERS: AgentHelpers = { environment: () => ({}) };

export function createAgentHelpers(options: AgentHelpersOptions): AgentHelpers {
  const { directory, ocfRoot, shipped, log } = options;
  return {
    environment(file) {
      if (file.startsWith(`${shipped}/`)) return {}; // ours announce addresses themselves
      try {
        if (!CALLS_ANNOUNCER.test(readStart(file))) return {};
        const distribution = distributionDirectory(ocfRoot);
        linkAll(directory, wantedLinks(distribution, join(shipped, STARTER)));
        return { HA_BIN: directory, QUORATE_HA_BIN: distribution };
      } catch (error) {
        log.error({ error, agent: file }, "the agent gets no program to announce addresses with");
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

/** The agents' own default, which differs between distributions. */
function distributionDirectory(ocfRoot: string): string {
  const settings = join(ocfRoot, "lib", "heartbeat", "ocf-directories");
  const text = existsSync(settings) ? readFileSync(settings, "utf8") : "";
  return /\$\{HA_BIN:?=(\/[^}\s]+)\}/.exec(text)?.[1] ?? DISTRIBUTION_DEFAULT;
}

/** Targets by name. */
function wantedLinks(distribution: string, starter: string): Map<string, string> {
  const links = new Map<string, string>();
  const names = existsSync(distribution) ? readdirSync(distribution) : [];
  for (const name of names) links.set(name, join(distribution, name));
  for (const name of ANNOUNCERS) links.set(name, starter);
  return links;
}
