// Builds dist/ of the npm package: all executables, the demo and the client library, bundled with
// their dependencies. `node build.mjs DIR` writes to DIR instead. A checkout's tests and demo use
// that form, because bundled programs start twice as fast.
import { rmSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { build as buildPages } from "vite";
import { CLIENT, writeBundles } from "./bundles.mjs";
import { bundleDeclarations } from "./declarations.mjs";
import { licenceTexts } from "./licences.mjs";
import { writeManPages } from "./man-pages.mjs";

const projectDir = dirname(dirname(dirname(fileURLToPath(import.meta.url))));
const dist = process.argv[2] ?? join(projectDir, "dist");

rmSync(dist, { recursive: true, force: true });
const output = await writeBundles({ projectDir, dist });

const pages = await buildPages({
  configFile: join(projectDir, "services/console/vite.config.js"),
  configLoader: "native",
  logLevel: "warn",
  build: { outDir: resolve(dist, "console-pages") },
});

const modules = [...output, ...pages.output].flatMap((file) =>
  file.type === "chunk" ? file.moduleIds : [],
);
writeFileSync(join(dist, "LICENCES.txt"), licenceTexts(modules));
writeFileSync(
  join(dist, "client.d.ts"),
  bundleDeclarations({ entry: join(projectDir, CLIENT), projectDir }),
);
if (process.argv[2] === undefined) writeManPages({ projectDir, dist });
