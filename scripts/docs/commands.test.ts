/** Checks that the index of commands matches the help, and that the man page has all of it. */
import { expect, test } from "vitest";
import { commandPage } from "../package/man-pages.mjs";
import { commandHelpPage } from "./command-help.ts";
import { PAGE, commandsPage } from "./commands-page.ts";
import { readText } from "./project-files.ts";

test("docs/reference/commands.md matches the output of `npm run docs`", () => {
  expect(readText(PAGE)).toBe(commandsPage());
});

test("the index names every command and option of the help", () => {
  const lines = readText(PAGE).split("\n");
  const sections = commandHelpPage().split("\n### quorate ").slice(1);
  const missing = sections.flatMap((section) => {
    const path = section.split("\n")[0]!;
    const line = lines.find((one) => one.startsWith(`- \`${path}\``));
    if (line === undefined) return [path];
    const options = Array.from(section.matchAll(/^ {2}(?:-\w, )?(--[\w-]+)/gm), ([, name]) => name);
    const isGroup = lines.some((one) => one.startsWith(`- \`${path} `));
    const hasFormats = options.includes("--output-as");
    if ((hasFormats || !isGroup) && hasFormats === line.includes("no formats")) return [path];
    const own = options.filter((name) => name !== "--output-as");
    return own.filter((name) => !line.includes(`${name}\``)).map((name) => `${path} ${name}`);
  });
  expect(missing).toEqual([]);
  expect(sections.length).toBeGreaterThan(100);
});

test("the man page has a section for each command, and no Markdown", () => {
  const reference = commandHelpPage();
  const page = commandPage(reference, "1.2.3");
  expect(page).toContain(".SS quorate fence node\n\n.nf\nUsage: quorate fence node");
  expect(page.match(/^\.SS /gm)).toHaveLength(reference.match(/^### /gm)!.length);
  expect(page).not.toMatch(/^(?:#|```)/m);
});
