// `npm run test:upgrade`: running clusters of older versions are upgraded node by node
// (integration-tests/src/upgrade.test.ts and upgrade-events.test.ts).
import { hasCommit, makeOldRelease } from "./old-release.mjs";
import { build, environment, installDependencies, run } from "./setup.mjs";

const EVENTS = "src/upgrade-events.test.ts";
const RELEASES = [
  { commit: "e6c18d8", name: "version 0.1.0", tests: ["src/upgrade.test.ts", EVENTS] },
  { commit: "b94f72d", name: "feature level 2", tests: [EVENTS] },
  { commit: "134c066b", name: "feature level 4", tests: [EVENTS] },
];

const found = RELEASES.filter(({ commit }) => hasCommit(commit));
for (const { commit, name } of RELEASES.filter((release) => !found.includes(release))) {
  process.stdout.write(
    `Skipped: this clone lacks commit ${commit}, which is ${name}. To get it: git fetch --unshallow\n`,
  );
}
if (found.length > 0) {
  installDependencies();
  build();
}
for (const { commit, name, tests } of found) {
  process.stdout.write(`== from ${name}\n`);
  const env = { ...environment(), QUORATE_OLD_RELEASE: makeOldRelease(commit) };
  const words = ["run", "--silent", "test:integration", "--workspace", "integration-tests"];
  run("npm", [...words, "--", ...tests], { env });
}
