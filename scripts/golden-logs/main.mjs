// `node scripts/golden-logs/main.mjs [VERSION...]`: records the golden Raft logs in
// libs/replica/testdata. For each old release, the script runs that release's simulator and applies
// the resulting logs with that release's code. Needs the git history.
import { join } from "node:path";
import { makeOldRelease, selectReleases } from "../old-release.mjs";
import { nodeBinary, projectDir, run } from "../setup.mjs";

for (const { commit, version } of selectReleases(process.argv.slice(2))) {
  const output = join(projectDir, "libs/replica/testdata", `golden-${version}.json.gz`);
  const recorder = join(import.meta.dirname, "record.mjs");
  run(nodeBinary, ["--conditions=@quorate/source", recorder, makeOldRelease(commit), output]);
}
