// Glob patterns, relative to the project's root, of the tests that need no cluster.

/** Tests of the tools in `integration-tests` that start no machine. */
const TOOL_TESTS = [
  "bench/**/*",
  "chaos/*",
  "chaos-notify/*",
  "proofs/*",
  "testbed/*",
  "twin/*",
  "workloads/*",
  "systemd/**/*plan",
].map((pattern) => `integration-tests/src/${pattern}.test.ts`);

export const UNIT_TESTS = [
  "libs/*/src/**/*.test.ts",
  "services/*/src/**/*.test.ts",
  "scripts/test/*.test.ts",
  ...TOOL_TESTS,
];

export const DOCS_TESTS = ["scripts/docs/*.test.ts"];
