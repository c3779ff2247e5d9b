// `npm test [-- SUITE ...]` and `npm run test:system [-- SUITE ...]`. Installs the dependencies,
// then hands over to scripts/test/main.mjs on the project's own Node. Runs on any Node >= 18.
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { environment, installDependencies, nodeBinary, projectDir } from "./setup.mjs";

installDependencies();
const args = [join(projectDir, "scripts", "test", "main.mjs"), ...process.argv.slice(2)];
const options = { cwd: projectDir, env: environment(), stdio: "inherit" };
process.exit(spawnSync(nodeBinary, args, options).status ?? 1);
