/** Keeps the manual short enough to read, and every page findable from its index. */
import { expect, test } from "vitest";
import { readText, textFiles } from "./project-files.ts";

const WORDS_MAX = 125_000;
const TASK_PAGES_MAX = 20;
const INDEX = "docs/README.md";
/** The index, and the pages in docs/ itself that are about Quorate's design, not about a task. */
const NOT_TASKS = [INDEX, "docs/architecture.md", "docs/benchmarks.md", "docs/decisions.md"];

const PAGES = textFiles("docs").filter((path) => path.endsWith(".md"));
const MANUAL = [...PAGES, "CHANGELOG.md", "deploy/ocf/README.md"];
const TASK_PAGES = PAGES.filter((path) => /^docs\/[^/]+$/.test(path) && !NOT_TASKS.includes(path));

test("the whole manual stays within its budget, counted as by `wc -w`", () => {
  expect(MANUAL).toContain("docs/reference/commands.md");
  expect(MANUAL.reduce((sum, path) => sum + wordCount(path), 0)).toBeLessThanOrEqual(WORDS_MAX);
});

test("the task pages stay few", () => {
  expect(TASK_PAGES).toContain("docs/getting-started.md");
  expect(TASK_PAGES.length).toBeLessThanOrEqual(TASK_PAGES_MAX);
});

test("the quick start has at most 400 words and ten commands", () => {
  const page = readText("docs/quick-start.md");
  expect(wordCount("docs/quick-start.md")).toBeLessThanOrEqual(400);
  expect(page.match(/^\w+# /gm)?.length).toBeLessThanOrEqual(10);
});

test("the index links to every page except the decision records", () => {
  const index = readText(INDEX);
  const unlisted = PAGES.filter((path) => path !== INDEX && !path.startsWith("docs/adr/")).filter(
    (path) => !index.includes(`](${path.slice("docs/".length)})`),
  );
  expect(unlisted).toEqual([]);
});

function wordCount(path: string): number {
  return readText(path).trim().split(/\s+/).length;
}
