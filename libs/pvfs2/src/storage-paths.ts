/** Finds the paths in which a server stores its data and metadata. */
import { type Pvfs2Server, type Setting, STORAGE_OPTIONS, lastSetting } from "./pvfs2-config.ts";

export interface StoragePath {
  /** The normalized path, without redundant slashes or `.` segments. */
  readonly path: string;
  readonly setting: Setting;
}

/**
 * Returns the server's distinct storage paths. The older option `StorageSpace` sets both the data
 * and the metadata path.
 */
export function pathsOf({ settings }: Pick<Pvfs2Server, "settings">): readonly StoragePath[] {
  const [both, ...single] = STORAGE_OPTIONS;
  const used = single
    .map((name) => lastSetting(settings, both, name))
    .filter((one) => one !== null);
  const paths = used.map((setting) => ({ path: plainPath(setting.value), setting }));
  return paths.filter(({ path }, at) => paths.findIndex((other) => other.path === path) === at);
}

export interface SharedPath {
  readonly owners: readonly string[];
  /** The setting that gives this path for the first server in `owners`. */
  readonly setting: Setting;
}

export function ownersByPath(servers: readonly Pvfs2Server[]): ReadonlyMap<string, SharedPath> {
  const shared = new Map<string, { readonly owners: string[]; readonly setting: Setting }>();
  for (const server of servers) {
    for (const { path, setting } of pathsOf(server)) {
      const known = shared.get(path);
      if (known === undefined) shared.set(path, { owners: [server.alias], setting });
      else known.owners.push(server.alias);
    }
  }
  return shared;
}

export function plainPath(path: string): string {
  return path.replaceAll(/\/(?:\.?\/)*/g, "/").replace(/(?<=.)\/\.?$/, "");
}

/** True if the path is the directory or lies inside it. */
export function isWithin(path: string, directory: string): boolean {
  const outer = plainPath(directory);
  return path === outer || path.startsWith(outer === "/" ? outer : `${outer}/`);
}
