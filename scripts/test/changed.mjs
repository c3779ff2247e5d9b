// Decides which tests a set of changed files can affect. In case of doubt, a test is selected.

/**
 * @typedef {object} Project
 * @property {Map<string, string[]>} uses for each package folder, the package folders that it uses
 * @property {(file: string) => boolean} isUnitTest
 * @property {(name: string) => string[]} unitTestsNaming the unit tests that contain this text
 */
/**
 * @typedef {object} Selection
 * @property {string[]} suites names, other than `unit`
 * @property {string[]} unit package folders and test files
 */

const CLUSTER_TESTS = "integration-tests/src/";
const SIMULATOR = "libs/sim";

/**
 * @param {string[]} files relative to the project's root @param {Project} project
 * @returns {Selection | "all"}
 */
export function affectedBy(files, project) {
  // The docs name source files, so any change can break a link
  const suites = new Set(files.length === 0 ? [] : ["docs"]);
  /** @type {Set<string>} */
  const unit = new Set();
  for (const file of files) {
    const folder = [...project.uses.keys()].find((one) => file.startsWith(`${one}/`));
    if (/\.(ts|mjs)$/.test(file)) suites.add("types").add("lint").add("format");
    if (project.isUnitTest(file)) {
      unit.add(file);
    } else if (folder !== undefined && !file.endsWith("/package.json")) {
      const folders = withDependents(folder, project.uses);
      for (const one of folders) unit.add(`${one}/`);
      if (folders.has(SIMULATOR)) suites.add("simulation");
      if (folder === SIMULATOR) continue;
      suites.add("clusters");
      unit.add(CLUSTER_TESTS);
    } else if (file.startsWith(CLUSTER_TESTS)) {
      suites.add("clusters");
      unit.add(CLUSTER_TESTS);
    } else if (file.endsWith(".md")) {
      for (const test of project.unitTestsNaming(file.split("/").at(-1))) unit.add(test);
    } else {
      return "all";
    }
  }
  return { suites: [...suites].sort(), unit: [...unit].sort() };
}

/** @param {string} folder @param {Project["uses"]} uses @returns {Set<string>} */
function withDependents(folder, uses) {
  const found = new Set([folder]);
  // Iteration over a set visits the elements that are added meanwhile
  for (const one of found) for (const [user, used] of uses) if (used.includes(one)) found.add(user);
  return found;
}
