/** The file system paths of an installation. */
import { join } from "node:path";
import type { Shell } from "../completion/scripts.ts";

export interface InstallPaths {
  /**
   * The symlink to the current version's directory. The systemd units and quorate.yaml use this
   * path.
   */
  readonly current: string;
  /**
   * The directory that holds one subdirectory per installed version, and the `previous` symlink.
   */
  readonly versions: string;
  readonly previous: string;
  /** The directory where the configuration expects Quorate's resource agents. */
  readonly agents: string;
  readonly units: string;
  /** The symlink to the systemd generator. */
  readonly generator: string;
  readonly commands: string;
  /** Directories that may contain the optional symlinks for Pacemaker's tools. */
  readonly tools: readonly string[];
  readonly manuals: string;
  /** The completion script's path for each shell on Debian. */
  readonly completions: Readonly<Record<Shell, string>>;
  /** Keeps needrestart from restarting the services. The packages use another file name. */
  readonly needrestart: string;
  /** The services' compile cache directory. */
  readonly cache: string;
}

/**
 * Returns the installation paths below `root`. `root` is "/", except when installing into an image
 * of another system.
 */
export function installPaths(root: string): InstallPaths {
  const versions = join(root, "usr/lib/quorate-versions");
  return {
    current: join(root, "usr/lib/quorate"),
    versions,
    previous: join(versions, "previous"),
    agents: join(root, "usr/share/quorate/ocf"),
    units: join(root, "etc/systemd/system"),
    generator: join(root, "etc/systemd/system-generators/quorate-orderings"),
    commands: join(root, "usr/local/bin"),
    tools: [join(root, "usr/sbin"), join(root, "usr/local/sbin")],
    manuals: join(root, "usr/local/share/man"),
    completions: {
      bash: join(root, "usr/local/share/bash-completion/completions/quorate"),
      zsh: join(root, "usr/local/share/zsh/site-functions/_quorate"),
    },
    needrestart: join(root, "etc/needrestart/conf.d/quorate-npm.conf"),
    cache: join(root, "var/cache/quorate"),
  };
}
