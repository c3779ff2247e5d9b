/**
 * The unit tests of all packages, in one run: `npx vitest run [FILTER]`. Workspace imports resolve
 * to sources, so a test never runs a stale build.
 */
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { defineConfig } from "vitest/config";
import { splitBySpeed, unitDurations } from "./scripts/test/durations.mjs";
import FileReporter from "./scripts/test/file-reporter.mjs";
import { SlowFirstSequencer } from "./scripts/test/slow-first-sequencer.mjs";
import StallReporter from "./scripts/test/stall-reporter.mjs";
import { DOCS_TESTS, UNIT_TESTS } from "./scripts/test/test-files.mjs";

const root = import.meta.dirname;
// Test workers and the programs that they start would otherwise compile the sources at every start
process.env["NODE_COMPILE_CACHE"] ??= join(root, ".cache", "compile");

/** How long a test waits for a condition. It is far above the time needed on a busy machine. */
const WAIT_MS = 60_000;

/** These files replace or reload modules, which needs Vite's module runner. */
const MOCKING = [
  "libs/runtime/src/bus/service-bus.test.ts",
  "libs/scheduler/src/determinism.test.ts",
];

/** The suites `unit` and `slow-unit` set this to "quick" and "slow". */
const speed = process.env["QUORATE_TEST_SPEED"];
const files = speed === undefined ? null : splitBySpeed(unitDurations())[speed];
const mocking = MOCKING.filter((file) => files?.includes(file) ?? true);

const common = {
  root,
  testTimeout: 5 * WAIT_MS,
  hookTimeout: 5 * WAIT_MS,
  expect: { poll: { timeout: WAIT_MS } },
};
/** Node loads the sources itself, and the files in one worker share the loaded modules. */
const native = {
  ...common,
  isolate: false,
  execArgv: ["--conditions=@quorate/source", "--disable-warning=ExperimentalWarning"],
  experimental: { viteModuleRunner: false, nodeLoader: false },
};

export default defineConfig({
  test: {
    // Many tests wait for programs that they have started
    maxWorkers: 2 * availableParallelism(),
    ...("QUORATE_TEST_REPORT" in process.env && {
      reporters: ["default", new FileReporter(), new StallReporter()],
    }),
    sequence: { sequencer: SlowFirstSequencer },
    globalSetup: [join(root, "libs", "fixtures", "src", "program-file.ts")],
    projects: [
      { test: { ...native, name: "unit", include: files ?? UNIT_TESTS, exclude: MOCKING } },
      { test: { ...native, name: "docs", include: DOCS_TESTS } },
      {
        resolve: { conditions: ["@quorate/source"] },
        ssr: { resolve: { conditions: ["@quorate/source", "node", "import"] } },
        test: { ...common, name: "unit-mocking", include: mocking },
      },
    ],
  },
});
