// Builds dist/ of the npm package: all executables, the demo and the client library, bundled with
// their dependencies. `node build.mjs DIR` writes to DIR instead. A checkout's tests and demo use
// that form, because bundled programs start twice as fast. All entry points are bundled in a single
// build, so that there is only one copy of each module, including QuorateError.
import { rmSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { rolldown } from "rolldown";
import { build as buildPages } from "vite";
import { bundleDeclarations } from "./declarations.mjs";
import { directImports } from "./direct-imports.mjs";
import { licenceTexts } from "./licences.mjs";
import { writeManPages } from "./man-pages.mjs";

const projectDir = dirname(dirname(dirname(fileURLToPath(import.meta.url))));
const dist = process.argv[2] ?? join(projectDir, "dist");
const CLIENT = "libs/client/src/index.ts";
/** The file names in dist/. Worker threads are loaded by these names, from the same directory. */
const ENTRIES = {
  client: CLIENT,
  quorate: "services/quorate/src/main.ts",
  "quorate-node": "services/node/src/main.ts",
  membership: "services/membership/src/main.ts",
  "policy-engine": "services/policy-engine/src/main.ts",
  executor: "services/executor/src/main.ts",
  "fencing-gateway": "services/fencing-gateway/src/main.ts",
  notifier: "services/notifier/src/main.ts",
  "power-command": "services/fencing-gateway/src/power/power-main.ts",
  "fence-status": "services/fencing-gateway/src/status-main.ts",
  "module-thread": "services/notifier/src/programs/module-thread.ts",
  "direct-disk-process": "libs/runtime/src/machine/direct-disk-process.ts",
  watchdog: "services/watchdog/src/main.ts",
  console: "services/console/src/main.ts",
  "console-launch": "services/console/src/console-launch.ts",
  "service-worker": "services/node/src/service-worker.ts",
  "worker-thread": "services/membership/src/worker-thread.ts",
  "scheduler-thread": "services/policy-engine/src/scheduler/scheduler-thread.ts",
  "analysis-thread": "services/policy-engine/src/analysis/analysis-thread.ts",
  "tool-thread": "services/quorate/src/compat/pacemaker/tool-thread.ts",
  demo: "integration-tests/src/demo/start.ts",
  "demo-main": "integration-tests/src/demo/main.ts",
};

const bundle = await rolldown({
  cwd: projectDir,
  input: ENTRIES,
  platform: "node",
  resolve: { conditionNames: ["@quorate/source", "node", "import", "default"] },
  // These packages cannot be bundled. lmdb locates its native addon relative to its installation.
  // net-snmp fails in strict mode, which all ES modules use. cpu-features and sshcrypto.node are
  // optional native addons of ssh2. gRPC loads proto-loader only for services that we do not offer.
  external: ["lmdb", "net-snmp", "cpu-features", /sshcrypto\.node$/, "@grpc/proto-loader"],
  plugins: [directImports({ projectDir })],
  // Disable the standalone mode of the demo's fake servers, which is only used in a checkout
  transform: { define: { "import.meta.main": "false" } },
});
rmSync(dist, { recursive: true, force: true });
const { output } = await bundle.write({
  dir: dist,
  // Escape non-ASCII characters. Each thread keeps its modules' source in memory, and a single
  // non-ASCII character would double the memory that a module's source needs.
  charset: "ascii",
  comments: false,
  entryFileNames: "[name].js",
  chunkFileNames: ({ moduleIds }) => `lib-${packageOf(moduleIds.at(-1) ?? "")}.js`,
});
await bundle.close();
// A thread's entry module would answer the messages of any other thread that imports it
for (const file of output) {
  const thread = file.type === "chunk" && file.imports.find((name) => name.endsWith("-thread.js"));
  if (thread)
    throw new Error(`${file.fileName} imports ${thread}: is a whole package loaded with import()?`);
}

const pages = await buildPages({
  configFile: join(projectDir, "services/console/vite.config.js"),
  configLoader: "native",
  logLevel: "warn",
  build: { outDir: resolve(dist, "console-pages") },
});

const modules = [...output, ...pages.output].flatMap((file) =>
  file.type === "chunk" ? file.moduleIds : [],
);
writeFileSync(join(dist, "LICENCES.txt"), licenceTexts(modules));
writeFileSync(
  join(dist, "client.d.ts"),
  bundleDeclarations({ entry: join(projectDir, CLIENT), projectDir }),
);
if (process.argv[2] === undefined) writeManPages({ projectDir, dist });

/**
 * Returns the name of a module's package. Shared chunks are named after the package, to make stack
 * traces readable.
 * @param {string} module
 */
function packageOf(module) {
  return (
    /\/(?:libs|services|node_modules\/@[^/]+|node_modules)\/([^/@]+)\/(?!.*node_modules)/.exec(
      module,
    )?.[1] ?? "shared"
  );
}
