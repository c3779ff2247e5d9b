// `npm run test:upgrade`: upgrades a running cluster of the last release, node by node
// (integration-tests/src/upgrade-*.test.ts). `--short` tests only events and the stores.
import { hasCommit, makeOldRelease, selectReleases } from "./old-release.mjs";
import { build, environment, fail, installDependencies, run } from "./setup.mjs";

const SHORT_TESTS = ["src/upgrade-events.test.ts", "src/upgrade-store.test.ts"];
const ALL_TESTS = [
  ...SHORT_TESTS,
  "src/upgrade-starts.test.ts",
  "src/upgrade-liveness.test.ts",
  "src/upgrade-weak-key.test.ts",
  "src/outside-clients.test.ts",
];

const words = process.argv.slice(2);
if (words.some((word) => word !== "--short")) fail("usage: npm run test:upgrade [-- --short]");
const { commit, version } = selectReleases([]).at(-1);
if (hasCommit(commit)) {
  installDependencies();
  build();
  process.stdout.write(`== from ${version} (commit ${commit})\n`);
  const env = {
    ...environment(),
    QUORATE_OLD_RELEASE: makeOldRelease(commit),
    QUORATE_OLD_VERSION: version,
  };
  const command = ["run", "--silent", "test:integration", "--workspace", "integration-tests"];
  run("npm", [...command, "--", ...(words.includes("--short") ? SHORT_TESTS : ALL_TESTS)], { env });
} else {
  process.stdout.write(
    `Skipped ${version}: this clone lacks commit ${commit}. To get it: git fetch --unshallow\n`,
  );
}
