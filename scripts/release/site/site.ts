/** Builds the manual as a site with mdBook. All links are relative, so any address can serve it. */
import { cpSync } from "node:fs";
import { join } from "node:path";
import { output } from "../../package/build-tools.ts";
import { condaEnvironment } from "../../package/conda-environment.ts";
import { PROJECT_DIR, read, write } from "../../package/package-tree.ts";
import { MANUAL_DIR } from "../layout.ts";
import type { Release } from "../packages.ts";
import { downloadsPage } from "./downloads-page.ts";
import { DOWNLOADS_PAGE, navigation } from "./navigation.ts";
import { collectFiles } from "./pages.ts";

const MDBOOK = "mdbook=0.5.2";
const COMMANDS_PAGE = "docs/reference/commands.md";
const COMMAND_HELP = ["--conditions=@quorate/source", "scripts/docs/command-help.ts"];
const REDIRECT = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="refresh" content="0; url=${MANUAL_DIR}/index.html">
<title>Quorate</title>
<a href="${MANUAL_DIR}/index.html">Quorate's manual and downloads</a>
</html>
`;

/** The packages must already be in the folder. */
export function writeSite(release: Release): void {
  const { stage, work, url, version } = release;
  const mdbook = join(condaEnvironment("release/mdbook", [MDBOOK]), "bin/mdbook");
  const book = join(work, "book");
  cpSync(join(import.meta.dirname, "book"), book, { recursive: true });
  write(join(book, "theme/favicon.svg"), read("services/console/web/icon.svg"));
  const files = collectFiles(url);
  files.set(COMMANDS_PAGE, output(process.execPath, COMMAND_HELP, { cwd: PROJECT_DIR }));
  files.set(DOWNLOADS_PAGE, downloadsPage(release));
  files.set("SUMMARY.md", navigation(files));
  for (const [path, content] of files) write(join(book, "src", path), content);
  const env = { MDBOOK_BOOK__TITLE: `Quorate ${version}` };
  output(mdbook, ["build", "--dest-dir", join(stage, MANUAL_DIR), book], { env });
  write(join(stage, "index.html"), REDIRECT);
}
