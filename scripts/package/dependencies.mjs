// Finds the runtime dependencies of a package in node_modules.
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { dirname, join, relative } from "node:path";

/**
 * Returns the directories of all runtime dependencies. Skips optional dependencies that are not
 * installed, such as those for other platforms.
 * @param {string} projectDir
 */
export function dependencyFolders(projectDir) {
  /** @type {Set<string>} */
  const found = new Set();
  const visit = (/** @type {string} */ folder) => {
    const { dependencies, optionalDependencies } = readPackage(folder);
    const optional = Object.keys(optionalDependencies ?? {});
    for (const name of Object.keys({ ...dependencies, ...optionalDependencies })) {
      const place = resolvePackage(name, folder, projectDir);
      if (place === null && optional.includes(name)) continue;
      if (place === null) throw new Error(`${name} is not installed: run npm ci`);
      if (found.has(place)) continue;
      found.add(place);
      visit(place);
    }
  };
  visit(projectDir);
  return [...found].map((folder) => relative(projectDir, folder)).toSorted();
}

/** @param {string} folder */
export function readPackage(folder) {
  return JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
}

/**
 * Resolves a package as Node.js does.
 * @param {string} name @param {string} from @param {string} top
 */
function resolvePackage(name, from, top) {
  for (let at = from; at.startsWith(top); at = dirname(at)) {
    const place = join(at, "node_modules", name);
    if (existsSync(join(place, "package.json"))) return place;
  }
  return null;
}

/** Paths of all files below a folder, relative to it. @param {string} folder @returns {string[]} */
export function filesBelow(folder) {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => !entry.isDirectory())
    .map((entry) => relative(folder, join(entry.parentPath, entry.name)))
    .toSorted();
}
