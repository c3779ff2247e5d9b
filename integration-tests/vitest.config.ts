import { defineConfig } from "vitest/config";

/**
 * The vitest configuration for the tests on real clusters, which run sequentially. Start these
 * tests through src/run-tests.ts, which cleans up afterwards. Workspace imports resolve to source
 * files, as in the root configuration, but the services under test run from their built files.
 */
export default defineConfig({
  root: import.meta.dirname,
  resolve: { conditions: ["@quorate/source"] },
  ssr: { resolve: { conditions: ["@quorate/source", "node", "import"] } },
  test: {
    include: ["src/**/*.test.ts"],
    setupFiles: ["src/systemd/machines/failure-logs-setup.ts"],
    fileParallelism: false,
    pool: "forks",
    testTimeout: 240_000,
    hookTimeout: 180_000,
    teardownTimeout: 30_000,
    disableConsoleIntercept: true,
    reporters: ["verbose", "../scripts/test/file-reporter.mjs"],
  },
});
