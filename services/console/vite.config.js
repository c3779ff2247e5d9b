/** Builds the pages into static files. Their URLs are relative, so any path prefix works. */
import { join } from "node:path";
import { defineConfig } from "vite";

export default defineConfig({
  root: join(import.meta.dirname, "web"),
  base: "./",
  resolve: { conditions: ["@quorate/source", "browser", "import"] },
  oxc: { jsx: { runtime: "automatic", importSource: "preact", development: false } },
  build: {
    outDir: join(import.meta.dirname, "dist", "console-pages"),
    emptyOutDir: true,
    // The content security policy forbids data: URLs
    assetsInlineLimit: 0,
    modulePreload: false,
  },
});
