// Bundles the executables, their threads and the client library with their dependencies.
import { join } from "node:path";
import { rolldown } from "rolldown";
import { directImports } from "./direct-imports.mjs";
import { leanBuiltins } from "./lean-builtins.mjs";

export const CLIENT = "libs/client/src/index.ts";

/**
 * The services and their threads, by file name. A thread keeps the source of its modules in memory,
 * so each gets a minified bundle of only the code that it uses. Threads are loaded by these names,
 * from the same directory.
 */
export const SERVICE_ENTRIES = {
  "quorate-node": "services/node/src/main.ts",
  membership: "services/membership/src/main.ts",
  "policy-engine": "services/policy-engine/src/main.ts",
  executor: "services/executor/src/main.ts",
  "fencing-gateway": "services/fencing-gateway/src/main.ts",
  notifier: "services/notifier/src/main.ts",
  watchdog: "services/watchdog/src/main.ts",
  "service-worker": "services/node/src/service-worker.ts",
  "worker-thread": "services/membership/src/worker-thread.ts",
  "scheduler-thread": "services/policy-engine/src/scheduler/scheduler-thread.ts",
  "analysis-thread": "services/policy-engine/src/analysis/analysis-thread.ts",
  "ssh-thread": "services/fencing-gateway/src/ssh/ssh-thread.ts",
  "tool-thread": "services/quorate/src/compat/pacemaker/tool-thread.ts",
  console: "services/console/src/main.ts",
};

/** The other entry points, which share their files. */
const SHARING_ENTRIES = {
  client: CLIENT,
  quorate: "services/quorate/src/main.ts",
  "power-command": "services/fencing-gateway/src/power/power-main.ts",
  "database-helper": "services/database/src/main.ts",
  "fence-status": "services/fencing-gateway/src/status-main.ts",
  "module-thread": "services/notifier/src/programs/module-thread.ts",
  "direct-disk-process": "libs/runtime/src/machine/direct-disk-process.ts",
  "file-process": "libs/runtime/src/shared-files/file-process.ts",
  "console-launch": "services/console/src/console-launch.ts",
  demo: "integration-tests/src/demo/start.ts",
  "demo-main": "integration-tests/src/demo/main.ts",
};

/** Function names stay, so that stack traces can be read. No statement is rewritten. */
const MINIFY = {
  compress: false,
  mangle: { keepNames: true },
  codegen: { legalComments: "inline" },
};

/**
 * Turns the bundler's comment before each module into one that the minifier keeps. A module then
 * has its own line below its path, and an uncaught error does not print the whole bundle.
 * @type {import("rolldown").Plugin}
 */
const LINE_PER_MODULE = {
  name: "line-per-module",
  renderChunk: (code) => code.replaceAll(/^\/\/ (?=\S+\.[cm]?[jt]s$)/gm, "//! "),
};

/** @typedef {{ projectDir: string, dist: string }} Directories */

/** Writes all bundles, and returns their files. @param {Directories} directories */
export async function writeBundles(directories) {
  const chunks = await writeBundle(directories, SHARING_ENTRIES, {
    chunkFileNames: (chunk) => `lib-${packageOf(chunk)}.js`,
  });
  for (const [name, entry] of Object.entries(SERVICE_ENTRIES))
    chunks.push(...(await writeServiceBundle(directories, name, entry)));
  return chunks;
}

/**
 * Writes NAME.js, one file with all that it loads at startup, and those that it loads on demand.
 * @param {Directories} directories @param {string} name @param {string} entry
 */
export async function writeServiceBundle(directories, name, entry) {
  const main = join(directories.projectDir, entry);
  const startup = { name: "startup", tags: ["$initial"], test: (id) => id !== main };
  const options = {
    minify: MINIFY,
    comments: { legal: true, annotation: false, jsdoc: false },
    codeSplitting: { groups: [startup] },
    chunkFileNames: (chunk) =>
      `lib-${name}-${chunk.name === startup.name ? startup.name : packageOf(chunk)}.js`,
  };
  const chunks = await writeBundle(directories, { [name]: entry }, options, [
    leanBuiltins(),
    LINE_PER_MODULE,
  ]);
  // A service's entry module never finishes its top-level await, so its importer would never load
  const importer = chunks.find(({ imports }) => imports.includes(`${name}.js`));
  if (importer) throw new Error(`${importer.fileName} must not import the entry module ${entry}`);
  return chunks;
}

/**
 * @param {Directories} directories @param {Record<string, string>} input
 * @param {import("rolldown").OutputOptions} options @param {import("rolldown").Plugin[]} plugins
 */
async function writeBundle({ projectDir, dist }, input, options, plugins = []) {
  const bundle = await rolldown({
    cwd: projectDir,
    input,
    platform: "node",
    resolve: { conditionNames: ["@quorate/source", "node", "import", "default"] },
    // These packages cannot be bundled. lmdb locates its native addon relative to its installation.
    // net-snmp fails in strict mode, which all ES modules use. cpu-features and sshcrypto.node are
    // optional native addons of ssh2. gRPC loads proto-loader only for services that we lack.
    // Reflection and the health check read their own .proto files.
    external: [
      "lmdb",
      "net-snmp",
      "cpu-features",
      /sshcrypto\.node$/,
      "@grpc/proto-loader",
      "@grpc/reflection",
      "grpc-health-check",
    ],
    plugins: [directImports({ projectDir }), ...plugins],
    transform: {
      define: {
        // Disable the standalone mode of the demo's fake servers, which is only used in a checkout
        "import.meta.main": "false",
        // ssh2 reads this variable when it loads, and ES modules lack it
        __dirname: "import.meta.dirname",
      },
    },
  });
  const { output } = await bundle.write({
    dir: dist,
    // A single non-ASCII character would double the memory that a module's source needs
    charset: "ascii",
    comments: false,
    entryFileNames: "[name].js",
    ...options,
  });
  await bundle.close();
  return output.filter((file) => file.type === "chunk");
}

/**
 * Returns the package of a chunk's last module. Chunks are named after it, to make stack traces
 * readable.
 * @param {{ moduleIds: string[] }} chunk
 */
function packageOf({ moduleIds }) {
  return (
    /\/(?:libs|services|node_modules\/@[^/]+|node_modules)\/([^/@]+)\/(?!.*node_modules)/.exec(
      moduleIds.at(-1) ?? "",
    )?.[1] ?? "shared"
  );
}
