// Collects the licence texts of the packages that are bundled into the npm package, as almost every
// licence requires.
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";

const PACKAGE_FOLDER = /^.*\/node_modules\/(?:@[^/]+\/)?[^/]+(?=\/)/;
const LICENCE_FILE = /^(licen[cs]e|copying|notice)([.-].*)?$/i;
/** Packages whose published files already contain a dependency, which the bundler cannot see. */
const EMBEDDED = { "@dagrejs/dagre": "@dagrejs/graphlib" };
const RULE = "=".repeat(80);

/** @param {readonly string[]} modules paths of all files of the bundle @returns {string} */
export function licenceTexts(modules) {
  const packages = Map.groupBy(modules, (module) => PACKAGE_FOLDER.exec(module)?.[0] ?? "");
  packages.delete(""); // our own modules
  for (const [outer, inner] of Object.entries(EMBEDDED)) {
    const folder = [...packages.keys()].find((one) => one.endsWith(`/${outer}`));
    if (folder !== undefined) packages.set(folder.replace(outer, inner), []);
  }
  const sections = [...packages]
    .map(([folder, files]) => licenceOf(folder, files))
    .toSorted((a, b) => (a.title < b.title ? -1 : 1));
  const list = sections.map(({ title }) => `  ${title}\n`).join("");
  const texts = sections.map(({ title, text }) => `${RULE}\n${title}\n\n${text}\n`).join("\n");
  return `The files in this folder contain code of these packages, each under its own licence. The text of Apache-2.0 is also in ../LICENSE.\n\n${list}\n${texts}`;
}

/** @param {string} folder @param {readonly string[]} modules */
function licenceOf(folder, modules) {
  const manifest = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  const { name, version, license = manifest.licenses[0].type } = manifest;
  const files = readdirSync(folder).filter((file) => LICENCE_FILE.test(file));
  const texts = files.map((file) => readFileSync(join(folder, file), "utf8").trim());
  if (texts.length === 0) texts.push(...copyrightComments(modules));
  if (texts.length === 0)
    throw new Error(
      `${name} ${version} contains no licence text; it cannot be part of the npm package`,
    );
  return { title: `${name} ${version}, ${license}`, text: texts.join("\n\n") };
}

/**
 * Returns the distinct copyright headers of source files.
 * @param {readonly string[]} modules
 */
function copyrightComments(modules) {
  const heads = modules.map(
    (module) => /^(\/\/.*\n)+/.exec(readFileSync(module, "utf8"))?.[0] ?? "",
  );
  return [...new Set(heads)]
    .filter((head) => head.includes("Copyright"))
    .map((head) => head.replaceAll(/^\/\/ ?/gm, "").trim());
}
