// `npm run images`: builds the container images. Arguments after `--` are passed to
// scripts/package/images.ts. Plain JavaScript for any Node >= 18.
import { join } from "node:path";
import { installDependencies, nodeBinary, projectDir, run } from "./setup.mjs";

installDependencies();
const program = join(projectDir, "scripts/package/images.ts");
run(nodeBinary, ["--conditions=@quorate/source", program, ...process.argv.slice(2)]);
