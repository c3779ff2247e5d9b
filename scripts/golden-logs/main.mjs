// `node scripts/golden-logs/main.mjs`: records the golden logs in libs/replica/testdata. Each
// release runs its own simulator and applies the logs with its own code. Needs the git history.
import { join } from "node:path";
import { RELEASES, makeOldRelease } from "../old-release.mjs";
import { nodeBinary, projectDir, run } from "../setup.mjs";

for (const { commit, version } of RELEASES) {
  const output = join(projectDir, "libs/replica/testdata", `golden-${version}.json.gz`);
  const recorder = join(import.meta.dirname, "record.mjs");
  run(nodeBinary, ["--conditions=@quorate/source", recorder, makeOldRelease(commit), output]);
}
