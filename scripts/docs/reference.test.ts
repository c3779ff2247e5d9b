/** Checks that the generated reference pages are current. `npm run docs` rewrites them. */
import { expect, test } from "vitest";
import { errorsPage } from "./errors-page.ts";
import { propertiesPage } from "./properties-page.ts";
import { settingsPage } from "./settings-page.ts";
import { problemsPage } from "./problems-page.ts";

test.each([
  { name: "errors", page: errorsPage },
  { name: "problems", page: problemsPage },
  { name: "properties", page: propertiesPage },
  { name: "settings", page: settingsPage },
])("$name.md matches the output of `npm run docs`", async ({ name, page }) => {
  await expect(page()).toMatchFileSnapshot(`../../docs/reference/${name}.md`);
});
