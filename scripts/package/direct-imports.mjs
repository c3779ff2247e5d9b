// A rolldown plug-in that rewrites imports of our own packages into imports of the files that
// define each name. The bundler groups modules by their importers, and a package's index.ts imports
// all of the package's modules. Without this plug-in, an executable that imports one name from a
// package would also load the modules that only other executables use.
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";

/** The fixtures have no index, and are imported file by file. */
const IMPORT = /^import \{([^}]*)\} from "(@quorate\/(?!fixtures\/)[^"]+)";/gm;
const EXPORT = /^export \{([^}]*)\} from "(\.[^"]+)";/gm;

/** @typedef {{ from: string, file: string }} Definition a name and the file that defines it */

/** @param {{ projectDir: string }} options @returns {import("rolldown").Plugin} */
export function directImports({ projectDir }) {
  /** @type {Map<string, Map<string, Definition>>} */
  const known = new Map();

  /**
   * Maps each export of a package to its definition.
   * @param {string} name @returns {Map<string, Definition>}
   */
  function definitionsOf(name) {
    const definitions = known.get(name) ?? readDefinitions(name);
    known.set(name, definitions);
    return definitions;
  }

  /** @param {string} name @returns {Map<string, Definition>} */
  function readDefinitions(name) {
    const [scope, folder, ...rest] = name.split("/");
    const home = join(projectDir, "node_modules", scope, folder);
    const { exports: entries } = JSON.parse(readFileSync(join(home, "package.json"), "utf8"));
    const index = join(home, entries[[".", ...rest].join("/")]["@quorate/source"]);
    const lists = [...readFileSync(index, "utf8").matchAll(EXPORT)];
    return new Map(
      lists.flatMap(([, names, file]) =>
        wordsOf(names).map(({ from, to }) => [to, { from, file: join(dirname(index), file) }]),
      ),
    );
  }

  return {
    name: "direct-imports",
    transform: {
      filter: { id: /\.ts$/, code: /from "@quorate\// },
      handler: (code) =>
        code.replaceAll(IMPORT, (whole, names, name) => {
          const definitions = definitionsOf(name);
          return wordsOf(names)
            .map(({ from, to }) => {
              const found = definitions.get(from) ?? { from, file: name };
              return `import { ${found.from} as ${to} } from ${JSON.stringify(found.file)};`;
            })
            .join(" ");
        }),
    },
  };
}

/** Parses a list such as `a, type B, c as d`, and omits the types. @param {string} names */
function wordsOf(names) {
  return names
    .split(",")
    .map((word) => word.trim())
    .filter((word) => word !== "" && !word.startsWith("type "))
    .map((word) => {
      const [from, to = from] = word.split(" as ");
      return { from, to };
    });
}
