// `npm run test:upgrade [-- VERSION...]`: upgrades a running cluster of each earlier release, node
// by node (integration-tests/src/upgrade.test.ts and upgrade-events.test.ts).
import { hasCommit, makeOldRelease, selectReleases } from "./old-release.mjs";
import { build, environment, installDependencies, run } from "./setup.mjs";

const EVENTS = "src/upgrade-events.test.ts";

const releases = selectReleases(process.argv.slice(2));
const found = releases.filter(({ commit }) => hasCommit(commit));
for (const { commit, version } of releases.filter((release) => !found.includes(release))) {
  process.stdout.write(
    `Skipped ${version}: this clone lacks commit ${commit}. To get it: git fetch --unshallow\n`,
  );
}
if (found.length > 0) {
  installDependencies();
  build();
}
for (const { commit, version } of found) {
  const tests = version === "0.1.0" ? ["src/upgrade.test.ts", EVENTS] : [EVENTS];
  process.stdout.write(`== from ${version} (commit ${commit})\n`);
  const env = {
    ...environment(),
    QUORATE_OLD_RELEASE: makeOldRelease(commit),
    QUORATE_OLD_VERSION: version,
  };
  const words = ["run", "--silent", "test:integration", "--workspace", "integration-tests"];
  run("npm", [...words, "--", ...tests], { env });
}
