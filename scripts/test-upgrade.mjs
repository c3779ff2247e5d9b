// `npm run test:upgrade`: upgrades a running cluster of each earlier release, node by node
// (integration-tests/src/upgrade.test.ts and upgrade-events.test.ts).
import { hasCommit, makeOldRelease } from "./old-release.mjs";
import { build, environment, installDependencies, run } from "./setup.mjs";

const EVENTS = "src/upgrade-events.test.ts";
const RELEASES = [
  { commit: "e6c18d8", version: "0.1.0", tests: ["src/upgrade.test.ts", EVENTS] },
  { commit: "b94f72d", version: "0.2.0", tests: [EVENTS] },
  { commit: "134c066b", version: "0.3.0", tests: [EVENTS] },
];

const found = RELEASES.filter(({ commit }) => hasCommit(commit));
for (const { commit, version } of RELEASES.filter((release) => !found.includes(release))) {
  process.stdout.write(
    `Skipped ${version}: this clone lacks commit ${commit}. To get it: git fetch --unshallow\n`,
  );
}
if (found.length > 0) {
  installDependencies();
  build();
}
for (const { commit, version, tests } of found) {
  process.stdout.write(`== from ${version} (commit ${commit})\n`);
  const env = {
    ...environment(),
    QUORATE_OLD_RELEASE: makeOldRelease(commit),
    QUORATE_OLD_VERSION: version,
  };
  const words = ["run", "--silent", "test:integration", "--workspace", "integration-tests"];
  run("npm", [...words, "--", ...tests], { env });
}
