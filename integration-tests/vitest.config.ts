import { defineConfig } from "vitest/config";

/**
 * Runs the tests on real clusters sequentially. Start it through src/run-tests.ts, which cleans up
 * afterwards. Workspace imports resolve to sources, as in the root configuration; the services
 * themselves run as built.
 */
export default defineConfig({
  root: import.meta.dirname,
  resolve: { conditions: ["@quorate/source"] },
  ssr: { resolve: { conditions: ["@quorate/source", "node", "import"] } },
  test: {
    include: ["src/**/*.test.ts"],
    fileParallelism: false,
    pool: "forks",
    testTimeout: 240_000,
    hookTimeout: 180_000,
    teardownTimeout: 30_000,
    disableConsoleIntercept: true,
    reporters: ["verbose"],
  },
});
