/** Collects the files of the site: the README, and every file that its links lead to. */
import { readFileSync, readdirSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { BuildError } from "../../package/build-tools.ts";
import { PROJECT_DIR, read } from "../../package/package-tree.ts";
import { frontPage } from "./front-page.ts";

export const FRONT_PAGE = "README.md";
/** Stands for the publisher's address in the Markdown files. */
export const PLACEHOLDER_URL = "https://example.org/quorate";
/** Text that the site omits, because it is for the readers of a clone. */
const UNPUBLISHED = /<!-- unpublished -->[^]*?<!-- \/unpublished -->/g;
/** Code is matched too, so that a link inside it is skipped. */
const CODE_OR_LINK = /^ *```[^]*?^ *```|`[^`\n]*`|\[([^[\]]*)\]\((?!\w+:)([^)#\s]+)(#[^)]*)?\)/gm;
const HTML_IMAGE = /(?<=<img src=")[^":]+(?=")/g;
const PAGE_OR_IMAGE = /\.(md|png|svg)$/;

export interface Link {
  readonly text: string;
  /** Relative to the project's root. */
  readonly path: string;
}

/** Returns the content of each file, by its path in the site's source. */
export function collectFiles(url: string): Map<string, string | Buffer> {
  const files = new Map<string, string | Buffer>();
  const paths = new Set([FRONT_PAGE]);
  for (const path of paths) {
    const content = contentOf(path);
    if (typeof content !== "string") {
      files.set(path, content);
      continue;
    }
    for (const link of linksOf(path, content)) paths.add(link.path);
    for (const [image] of content.matchAll(HTML_IMAGE)) paths.add(join(dirname(path), image));
    const text = content.replaceAll(UNPUBLISHED, "").replaceAll(PLACEHOLDER_URL, url);
    files.set(pageFor(path), withLinksToPages(text));
  }
  return files;
}

export function linksOf(page: string, markdown: string): readonly Link[] {
  return [...markdown.matchAll(CODE_OR_LINK)].flatMap(([, text = "", target]) =>
    target === undefined ? [] : [{ text, path: join(dirname(page), target) }],
  );
}

/** A static server lists no directory, and offers an example file only as a download. */
function pageFor(path: string): string {
  return PAGE_OR_IMAGE.test(path) ? path : `${path}.md`;
}

function withLinksToPages(markdown: string): string {
  return markdown.replaceAll(CODE_OR_LINK, (code, text: string, target?: string, anchor = "") =>
    target === undefined ? code : `[${text}](${pageFor(target)}${anchor})`,
  );
}

/** Returns the bytes of an image, or Markdown. */
function contentOf(path: string): string | Buffer {
  const full = join(PROJECT_DIR, path);
  const stat = statSync(full, { throwIfNoEntry: false });
  if (stat === undefined) {
    throw new BuildError(`The manual links to ${path}, which is missing. Run: npm test -- docs`);
  }
  if (path === FRONT_PAGE) return frontPage(read(path));
  if (path.endsWith(".md")) return read(path);
  if (PAGE_OR_IMAGE.test(path)) return readFileSync(full);
  const listing = (file: string): string => ["```text", read(file).trimEnd(), "```\n"].join("\n");
  const parts = stat.isDirectory()
    ? readdirSync(full).map((name) => `## ${name}\n\n${listing(join(path, name))}`)
    : [listing(path)];
  return [`# ${path}\n`, ...parts].join("\n");
}
