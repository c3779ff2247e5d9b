import { join } from "node:path";
import { defineConfig } from "vitest/config";

// The programs that tests start are the sources: each would be compiled again at every start
process.env["NODE_COMPILE_CACHE"] ??= join(import.meta.dirname, ".cache", "compile");

/**
 * How long a test waits for what must come, on however busy a machine. A test that passes takes no
 * longer for it.
 */
const PATIENCE_MS = 30_000;

/**
 * One configuration for every package: workspace imports resolve to sources, so a test never runs
 * stale builds.
 */
export default defineConfig({
  resolve: { conditions: ["@quorate/source"] },
  ssr: { resolve: { conditions: ["@quorate/source", "node", "import"] } },
  test: {
    include: ["src/**/*.test.ts", "*.test.ts"],
    testTimeout: 4 * PATIENCE_MS,
    hookTimeout: 8 * PATIENCE_MS,
    expect: { poll: { timeout: PATIENCE_MS } },
  },
});
