/**
 * Bundles the CLI into one file, because loading its 200 modules separately takes longer than
 * running most commands. The packages that connect to the cluster are not bundled and are loaded on
 * demand.
 */
import { defineConfig } from "rolldown";

export default defineConfig({
  input: "dist/main.js",
  platform: "node",
  external: [/^@quorate\/(client|runtime|wire)$/],
  output: { dir: "dist", entryFileNames: "quorate.js" },
});
