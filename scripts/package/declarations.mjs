// Bundles the client library's types into one file without imports, so that users need no other
// package to compile against the library. Relies on two conventions of this project: isolated
// declarations, and index files that list their exports.
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { isolatedDeclarationSync } from "rolldown/experimental";
import { parseSync } from "rolldown/utils";

/**
 * @typedef {{ text: string, names: Set<string> }} Declaration text with its comment, and every name
 *  in it
 * @typedef {{ file: string, name: string, typeOnly?: boolean }} Origin
 * @typedef {{ declarations: Map<string, Declaration>, imports: Map<string, Origin>, exports:
 *  Map<string, Origin> }} Module
 */

/**
 * Returns the declarations that `entry` exports, plus every declaration that those exports
 * reference.
 * @param {{ entry: string, projectDir: string }} options
 */
export function bundleDeclarations({ entry, projectDir }) {
  /** @type {Map<string, Module>} */
  const modules = new Map();
  const read = (/** @type {string} */ file) => {
    const known = modules.get(file);
    if (known !== undefined) return known;
    const module = readModule(file, projectDir);
    modules.set(file, module);
    return module;
  };
  /** @type {Map<string, Origin & { text: string }>} */
  const written = new Map();

  /** Follows imports and exports to where a name is declared. @param {string} file @param {string} name @returns {Origin | null} */
  function findDeclaration(file, name) {
    const { declarations, imports, exports } = read(file);
    if (declarations.has(name)) return { file, name };
    const next = exports.get(name) ?? imports.get(name);
    if (next === undefined) return null; // a built-in type, a parameter or a property
    const found = findDeclaration(next.file, next.name);
    if (found === null) throw new Error(`${file}: ${next.name} is not declared in ${next.file}`);
    return found;
  }

  /** @param {Origin} origin */
  function write({ file, name }) {
    const known = written.get(name);
    if (known !== undefined && known.file !== file)
      throw new Error(`two types are called ${name}: in ${known.file} and ${file}`);
    if (known !== undefined) return;
    const { text, names } = /** @type {Declaration} */ (read(file).declarations.get(name));
    written.set(name, { file, name, text });
    for (const used of names) {
      const origin = findDeclaration(file, used);
      if (origin === null) continue;
      if (origin.name !== used)
        throw new Error(
          `${file}: ${origin.name} is renamed to ${used}; declarations must keep their names`,
        );
      write(origin);
    }
  }

  const { exports } = read(entry);
  for (const name of exports.keys()) write(/** @type {Origin} */ (findDeclaration(entry, name)));
  const texts = [...written.values()].map(({ text }) => text);
  const list = [...exports].map(([name, { typeOnly }]) => (typeOnly ? `type ${name}` : name));
  return `${texts.join("\n")}\nexport { ${list.join(", ")} };\n`;
}

/** @param {string} file @param {string} projectDir @returns {Module} */
function readModule(file, projectDir) {
  const { code, errors } = isolatedDeclarationSync(file, readFileSync(file, "utf8"));
  if (errors.length > 0) throw new Error(`${file}: ${errors[0]?.message}`);
  const { program, comments } = parseSync("module.d.ts", code);
  /** @type {Module} */
  const module = { declarations: new Map(), imports: new Map(), exports: new Map() };
  for (const node of program.body) {
    if (node.type === "ImportDeclaration") {
      const source = resolve(file, node.source.value, projectDir);
      if (source === null) continue;
      for (const { local, imported } of node.specifiers)
        module.imports.set(local.name, { file: source, name: imported?.name ?? "default" });
    } else if (node.type === "ExportNamedDeclaration" && node.source) {
      const source = resolve(file, node.source.value, projectDir);
      if (source === null) throw new Error(`${file} exports names of ${node.source.value}`);
      for (const { local, exported } of node.specifiers)
        module.exports.set(exported.name, {
          file: source,
          name: local.name,
          typeOnly: node.exportKind === "type",
        });
    } else if (node.type === "ExportNamedDeclaration" && node.declaration === null) {
      // The compiler emits `export {}` for modules with private declarations; it exports nothing
    } else if ("declaration" in node || "id" in node || node.type === "VariableDeclaration") {
      const declaration = node.declaration ?? node;
      const name = declaration.id?.name ?? declaration.declarations[0].id.name;
      const bare = code
        .slice(declaration.start, node.end)
        .replace(
          /^(declare )?/,
          declaration.type.startsWith("TSI") || declaration.type.startsWith("TSTypeA")
            ? ""
            : "declare ",
        );
      module.declarations.set(name, {
        text: `${commentBefore(node.start, comments, code)}${bare}`,
        names: namesIn(declaration),
      });
    }
  }
  return module;
}

/**
 * Resolves an import to a file, or to null if it is outside this project.
 * @param {string} from @param {string} source @param {string} projectDir
 */
function resolve(from, source, projectDir) {
  if (source.startsWith(".")) return join(dirname(from), source);
  const name = /^@quorate\/([a-z-]+)$/.exec(source)?.[1];
  return name === undefined ? null : join(projectDir, "libs", name, "src", "index.ts");
}

/** @param {number} start @param {{ end: number, start: number }[]} comments @param {string} code */
function commentBefore(start, comments, code) {
  const comment = comments.findLast(
    ({ end }) => end <= start && code.slice(end, start).trim() === "",
  );
  return comment === undefined ? "" : `${code.slice(comment.start, comment.end)}\n`;
}

/**
 * Collects every identifier below a syntax node. The result includes identifiers that are not
 * types, which is harmless because they match no declaration.
 * @param {unknown} node @returns {Set<string>}
 */
function namesIn(node) {
  /** @type {Set<string>} */
  const names = new Set();
  const visit = (/** @type {unknown} */ value) => {
    if (typeof value !== "object" || value === null) return;
    if ("type" in value && value.type === "Identifier" && "name" in value)
      names.add(String(value.name));
    for (const part of Object.values(value)) visit(part);
  };
  visit(node);
  return names;
}
