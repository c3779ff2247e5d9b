// `npm run package`: builds the Debian package or the RPM. Arguments after `--` are passed to
// scripts/package/main.ts. Plain JavaScript for any Node >= 18.
import { join } from "node:path";
import { installDependencies, nodeBinary, projectDir, run } from "./setup.mjs";

installDependencies();
run("buf", ["generate"], { quiet: true });
run(nodeBinary, [join(projectDir, "scripts/package/build.mjs")], { quiet: true });
run(nodeBinary, [join(projectDir, "scripts/package/main.ts"), ...process.argv.slice(2)]);
