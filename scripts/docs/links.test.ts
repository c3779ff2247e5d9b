/**
 * Checks that links in the docs point to existing files and headings, and that paths named in docs
 * and comments exist. Also checks that links still work in the npm package, which contains only
 * some of the files.
 */
import { existsSync } from "node:fs";
import { dirname, join, normalize } from "node:path";
import { expect, test } from "vitest";
import { PROJECT, placeOf, readText, textFiles } from "./project-files.ts";

interface Link {
  readonly place: string;
  readonly from: string;
  /** The link's target, relative to the project's root. */
  readonly path: string;
  readonly heading: string | null;
}

const PAGES = textFiles().filter((path) => path.endsWith(".md"));
/** npm always packs these files. */
const ALWAYS_PACKED = ["README.md", "LICENSE", "package.json"];

/** Replaces code with spaces, so that line numbers stay correct. */
function withoutCode(text: string): string {
  const blank = (code: string): string => code.replaceAll(/[^\n]/g, " ");
  return text.replaceAll(/^ *```[^]*?^ *```|`[^`\n]*`/gm, blank);
}

function linksOf(from: string): readonly Link[] {
  const text = withoutCode(readText(from));
  return [...text.matchAll(/\]\(([^)\s]+)\)/g)].flatMap((match) => {
    const [path = "", heading = null] = match[1]!.split("#");
    if (/^[a-z]+:/.test(path)) return [];
    const target = path === "" ? from : normalize(join(dirname(from), path));
    return [{ place: placeOf(from, text, match.index), from, path: target, heading }];
  });
}

/** Returns a page's heading anchors: lower case, without punctuation. */
function headingsOf(path: string): ReadonlySet<string> {
  const text = readText(path).replaceAll(/^ *```[^]*?^ *```/gm, "");
  return new Set(
    [...text.matchAll(/^#+ (.+)$/gm)].map(([, heading = ""]) =>
      heading
        .replaceAll(/\[([^\]]*)\]\([^)]*\)/g, "$1")
        .toLowerCase()
        .replaceAll(/[^\p{L}\p{N}\s_-]/gu, "")
        .replaceAll(" ", "-"),
    ),
  );
}

test("links lead to files and headings that exist", () => {
  const links = PAGES.flatMap(linksOf);
  const broken = links.filter(({ path, heading }) => {
    if (!existsSync(join(PROJECT, path))) return true;
    return heading !== null && !headingsOf(path).has(heading);
  });
  expect(broken.map(({ place, path, heading }) => `${place} ${path}#${heading ?? ""}`)).toEqual([]);
  expect(links.length).toBeGreaterThan(0);
});

test("no page advises npx for Quorate, whose name in the public registry is not ours", () => {
  const manual = PAGES.filter((page) => page !== "CHANGELOG.md");
  expect(manual.filter((page) => /npx\s+quorate/.test(readText(page)))).toEqual([]);
});

test("files that pages name exist", () => {
  const isMade = /\/(?:dist|gen)\b/;
  const named = /`((?:bin|deploy|docs|integration-tests|libs|proto|scripts|services)\/[\w./-]+)`/g;
  const missing = PAGES.flatMap((page) => {
    const text = readText(page);
    return [...text.matchAll(named)]
      .filter(([, path = ""]) => !isMade.test(path) && !existsSync(join(PROJECT, path)))
      .map(({ 1: path, index }) => `${placeOf(page, text, index)} ${path}`);
  });
  expect(missing).toEqual([]);
});

test("pages that the sources name exist", () => {
  // Files that an earlier release shipped name the pages of that release
  const sources = textFiles().filter((file) => !file.includes("/testdata/released/"));
  const missing = sources.flatMap((file) => {
    const text = readText(file);
    return [...text.matchAll(/\bdocs\/(?:[\w-]+\/)*[\w-]+\.md\b/g)]
      .filter(([path]) => !existsSync(join(PROJECT, path)))
      .map(({ 0: path, index }) => `${placeOf(file, text, index)} ${path}`);
  });
  expect(missing).toEqual([]);
});

test("pages in the npm package link only to files in the package", () => {
  const { files } = JSON.parse(readText("package.json")) as { readonly files: readonly string[] };
  const isPacked = (path: string): boolean =>
    [...ALWAYS_PACKED, ...files].some((packed) => `${path}/`.startsWith(`${packed}/`));
  const missing = PAGES.filter(isPacked)
    .flatMap(linksOf)
    .filter(({ path }) => !isPacked(path));
  expect(missing.map(({ place, path }) => `${place} ${path}`)).toEqual([]);
});
