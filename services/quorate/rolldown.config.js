/** The command as one file: its two hundred modules take longer to load than most of what it does. What talks to the cluster is loaded when it is needed. */
import { defineConfig } from "rolldown";

export default defineConfig({
  input: "dist/main.js",
  platform: "node",
  external: [/^@quorate\/(client|runtime|wire)$/],
  output: { dir: "dist", entryFileNames: "quorate.js" },
});
