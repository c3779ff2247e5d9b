/** Derives the site's sidebar, mdBook's SUMMARY.md, from the headings and links of the index. */
import { FRONT_PAGE, linksOf } from "./pages.ts";

export const DOWNLOADS_PAGE = "downloads.md";
const INDEX = "docs/README.md";

export function navigation(files: ReadonlyMap<string, string | Buffer>): string {
  const first = { [FRONT_PAGE]: "Overview", [DOWNLOADS_PAGE]: "Downloads", [INDEX]: "Contents" };
  const lines = Object.entries(first).map(([path, title]) => `[${title}](${path})`);
  const unlisted = new Set(
    [...files.keys()].filter((path) => path.endsWith(".md") && !(path in first)),
  );
  for (const section of String(files.get(INDEX)).split(/^##+ /m).slice(1)) {
    const links = linksOf(INDEX, section).filter(({ path }) => unlisted.delete(path));
    if (links.length > 0) lines.push(`\n# ${section.split("\n")[0]}\n`);
    lines.push(...links.map(({ text, path }) => `- [${text}](${path})`));
  }
  // mdBook renders only the pages in its sidebar
  lines.push("\n# Appendix\n");
  const groups = Map.groupBy([...unlisted].toSorted(), (path) =>
    path.startsWith("docs/adr/") ? "Decision records" : "Other files",
  );
  for (const [group, paths] of groups) {
    const title = (path: string): string => /^# (.+)/m.exec(String(files.get(path)))?.[1] ?? path;
    lines.push(`- [${group}]()`, ...paths.map((path) => `  - [${title(path)}](${path})`));
  }
  return `# Summary\n\n${lines.join("\n")}\n`;
}
