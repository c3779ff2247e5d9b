/** Checks how and where servers store their data, so that another node can take over. */
import { ownersByPath } from "./storage-paths.ts";
import type { Finding } from "./finding.ts";
import { type Pvfs2Config, lastSetting } from "./pvfs2-config.ts";

const SYNC_OPTIONS = [
  { name: "TroveSyncMeta", what: "changes of names and attributes" },
  { name: "TroveSyncData", what: "writes" },
] as const;

/** Acknowledged writes must be on disk, because the node that takes over sees only the disk. */
export function checkSync({ fileSystems }: Pvfs2Config): readonly Finding[] {
  return fileSystems.flatMap(({ hints }) =>
    SYNC_OPTIONS.flatMap(({ name, what }): readonly Finding[] => {
      const setting = lastSetting(hints, name); // the default is yes
      if (setting === null || /^yes$/i.test(setting.value)) return [];
      const { file, line, value } = setting;
      const message = /^no$/i.test(value)
        ? `${what} are acknowledged before they are on the disk, and are lost if the node fails`
        : `pvfs2-server will not start: ${name} must be yes or no, not "${value}"`;
      return [{ severity: "error", file, line, message, instead: [`${name} yes`] }];
    }),
  );
}

/** Two servers may end up on one node, so they must not share a storage path. */
export function checkSharedPaths({ servers }: Pvfs2Config): readonly Finding[] {
  return [...ownersByPath(servers)].flatMap(([path, { owners, setting }]): readonly Finding[] => {
    if (owners.length === 1) return [];
    const [first, second] = owners;
    const named = owners.length === 2 ? `${first} and ${second}` : `${owners.length} servers`;
    const message =
      `${named} keep their data in ${path}: on the same node they would corrupt each other's data. ` +
      "Give each server its own mount point";
    const { file, line, name } = setting;
    const options = [`  Server ${second}`, `  ${name} /MOUNT-POINT-OF-${second}`];
    const instead = ["<ServerOptions>", ...options, "</ServerOptions>"];
    return [{ severity: "error", file, line, message, instead }];
  });
}
