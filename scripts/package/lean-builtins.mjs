// A rolldown plug-in that takes only the imported names from Node.js's built-in modules.
// `import` evaluates every export, and thereby loads parts that are meant to load on demand, such
// as Web Crypto and the WebSocket client. The output does not run on Node.js 18.
const PREFIX = "\0builtin:";

/** @returns {import("rolldown").Plugin} */
export function leanBuiltins() {
  return {
    name: "lean-builtins",
    resolveId: {
      filter: { id: /^node:/ },
      // The bundler's own helpers import node:module, and run before any other module
      handler: (id, _, { kind }) =>
        kind === "import-statement" && id !== "node:module" ? PREFIX + id : null,
    },
    load: {
      filter: { id: new RegExp(`^${PREFIX}`) },
      handler: (id) => facadeOf(id.slice(PREFIX.length)),
    },
  };
}

/** Returns a module whose unused exports the bundler removes. @param {string} builtin */
function facadeOf(builtin) {
  const names = Object.keys(process.getBuiltinModule(builtin));
  return [
    `const $module = /* @__PURE__ */ process.getBuiltinModule("${builtin}");`,
    "const $read = (name) => $module[name];",
    "export default $module;",
    ...names.map((name) => `export const ${name} = /* @__PURE__ */ $read("${name}");`),
  ].join("\n");
}
