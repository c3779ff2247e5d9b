/**
 * Bundles the CLI into one file, because loading its 200 modules takes longer than most commands
 * run. The packages that connect to the cluster stay external and are loaded on demand.
 */
import { defineConfig } from "rolldown";

export default defineConfig({
  input: "dist/main.js",
  platform: "node",
  external: [/^@quorate\/(client|runtime|wire)$/],
  output: { dir: "dist", entryFileNames: "quorate.js" },
});
