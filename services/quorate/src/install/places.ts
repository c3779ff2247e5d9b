/** Where an installation is on a machine. */
import { join } from "node:path";
import type { Shell } from "../completion/scripts.ts";

export interface Places {
  /** What the units and the configuration name: a link to the version that is used. */
  readonly current: string;
  /** A folder for each version, and the link `previous`. */
  readonly versions: string;
  readonly previous: string;
  /** Where the configuration looks for Quorate's resource agents. */
  readonly agents: string;
  readonly units: string;
  readonly commands: string;
  /** Folders where Pacemaker's tools may be, if somebody wanted them. */
  readonly tools: readonly string[];
  readonly manuals: string;
  /** Where the shells of Debian look for completions: each a file. */
  readonly completions: Readonly<Record<Shell, string>>;
  /** Services keep compiled code there. */
  readonly cache: string;
}

/** Below `root`, which is "/" but for the image of another machine. */
export function placesBelow(root: string): Places {
  const versions = join(root, "usr/lib/quorate-versions");
  return {
    current: join(root, "usr/lib/quorate"),
    versions,
    previous: join(versions, "previous"),
    agents: join(root, "usr/share/quorate/ocf"),
    units: join(root, "etc/systemd/system"),
    commands: join(root, "usr/local/bin"),
    tools: [join(root, "usr/sbin"), join(root, "usr/local/sbin")],
    manuals: join(root, "usr/local/share/man"),
    completions: {
      bash: join(root, "usr/local/share/bash-completion/completions/quorate"),
      zsh: join(root, "usr/local/share/zsh/site-functions/_quorate"),
    },
    cache: join(root, "var/cache/quorate"),
  };
}
