/** Checks that the command reference matches the help, and that the man page has all of it. */
import { expect, test } from "vitest";
import { commandPage } from "../package/man-pages.mjs";
import { PAGE, commandsPage } from "./commands-page.ts";
import { readText } from "./project-files.ts";

test("docs/reference/commands.md matches the output of `npm run docs`", () => {
  expect(readText(PAGE)).toBe(commandsPage());
});

test("the man page has a section for each command, and no Markdown", () => {
  const reference = readText(PAGE);
  const page = commandPage(reference, "1.2.3");
  expect(page).toContain(".SS quorate fence node\n\n.nf\nUsage: quorate fence node");
  expect(page.match(/^\.SS /gm)).toHaveLength(reference.match(/^### /gm)!.length);
  expect(page).not.toMatch(/^(?:#|```)/m);
});
