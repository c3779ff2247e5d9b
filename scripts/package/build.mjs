// Makes dist/ of the npm package: all programs, the demo and the client library, compiled from the
// sources, with the packages they use. `node build.mjs DIR` puts them there instead, for tests and
// the demo of a checkout: they start in half the time. One build for all of them, so that there is
// one copy of each module, QuorateError among them.
import { rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { rolldown } from "rolldown";
import { bundleDeclarations } from "./declarations.mjs";
import { directImports } from "./direct-imports.mjs";
import { licenceTexts } from "./licences.mjs";
import { writeManPages } from "./man-pages.mjs";

const projectDir = dirname(dirname(dirname(fileURLToPath(import.meta.url))));
const dist = process.argv[2] ?? join(projectDir, "dist");
const CLIENT = "libs/client/src/index.ts";
/**
 * Names of files in dist/. Threads are loaded by the names of their modules, from beside the
 * program.
 */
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
  "module-thread": "services/notifier/src/programs/module-thread.ts",
  watchdog: "services/watchdog/src/main.ts",
  "service-worker": "services/node/src/service-worker.ts",
  "worker-thread": "services/membership/src/worker-thread.ts",
  "scheduler-thread": "services/policy-engine/src/scheduler/scheduler-thread.ts",
  "tool-thread": "services/pacemaker-tools/src/tool-thread.ts",
  demo: "integration-tests/src/demo/start.ts",
  "demo-main": "integration-tests/src/demo/main.ts",
};

const bundle = await rolldown({
  cwd: projectDir,
  input: ENTRIES,
  platform: "node",
  resolve: { conditionNames: ["@quorate/source", "node", "import", "default"] },
  // lmdb finds its native part from where it is installed; net-snmp does not work in strict mode,
  // which every ES module is in. The last two are native parts of ssh2, which goes on without them
  external: ["lmdb", "net-snmp", "cpu-features", /sshcrypto\.node$/],
  plugins: [directImports({ projectDir })],
  transform: { define: { "import.meta.main": "false" } }, // the demo's peers are programs only in a checkout
});
rmSync(dist, { recursive: true, force: true });
const { output } = await bundle.write({
  dir: dist,
  // Each thread keeps the text of its modules, with two bytes for each character if one needs them
  charset: "ascii",
  comments: false,
  entryFileNames: "[name].js",
  chunkFileNames: ({ moduleIds }) => `lib-${packageOf(moduleIds.at(-1) ?? "")}.js`,
});
await bundle.close();

const modules = output.flatMap((file) => (file.type === "chunk" ? file.moduleIds : []));
writeFileSync(join(dist, "LICENCES.txt"), licenceTexts(modules));
writeFileSync(
  join(dist, "client.d.ts"),
  bundleDeclarations({ entry: join(projectDir, CLIENT), projectDir }),
);
if (process.argv[2] === undefined) writeManPages({ projectDir, dist });

/** The folder of a module's package: its shared file is found again by that name in a stack trace. @param {string} module */
function packageOf(module) {
  return (
    /\/(?:libs|services|node_modules\/@[^/]+|node_modules)\/([^/@]+)\/(?!.*node_modules)/.exec(
      module,
    )?.[1] ?? "shared"
  );
}
