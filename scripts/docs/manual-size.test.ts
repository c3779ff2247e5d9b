/** Keeps the manual short enough to read, and every page findable from its index. */
import { expect, test } from "vitest";
import { readText, textFiles } from "./project-files.ts";

const WORDS_MAX = 24_000;
const PAGES_MAX = 20;
const INDEX = "docs/README.md";
/** The index, and the pages in docs/ itself that are about Quorate's design, not about a task. */
const NOT_TASKS = [INDEX, "docs/architecture.md", "docs/benchmarks.md", "docs/decisions.md"];

const PAGES = textFiles("docs").filter((path) => path.endsWith(".md"));
const TASK_PAGES = PAGES.filter((path) => /^docs\/[^/]+$/.test(path) && !NOT_TASKS.includes(path));

test("the task pages stay within their budget, counted as by `wc -w`", () => {
  const words = TASK_PAGES.flatMap((path) => readText(path).trim().split(/\s+/));
  expect(TASK_PAGES).toContain("docs/getting-started.md");
  expect(TASK_PAGES.length).toBeLessThanOrEqual(PAGES_MAX);
  expect(words.length).toBeLessThanOrEqual(WORDS_MAX);
});

test("the quick start has at most 400 words and ten commands", () => {
  const page = readText("docs/quick-start.md");
  expect(page.trim().split(/\s+/).length).toBeLessThanOrEqual(400);
  expect(page.match(/^\w+# /gm)?.length).toBeLessThanOrEqual(10);
});

test("the index links to every page except the decision records", () => {
  const index = readText(INDEX);
  const unlisted = PAGES.filter((path) => path !== INDEX && !path.startsWith("docs/adr/")).filter(
    (path) => !index.includes(`](${path.slice("docs/".length)})`),
  );
  expect(unlisted).toEqual([]);
});
