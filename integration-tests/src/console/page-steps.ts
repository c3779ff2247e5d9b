/** The steps that a user takes on a page of the console. */
import type { Locator, Page } from "playwright-core";

export interface PageSteps {
  readonly press: (name: string) => Promise<void>;
  readonly follow: (name: string) => Promise<void>;
  readonly region: (name: string) => Locator;
  readonly see: (text: string | RegExp, within?: Locator) => Promise<void>;
  /** Confirms the open preview. */
  readonly apply: () => Promise<void>;
}

export function pageSteps(current: () => Page): PageSteps {
  const named = (role: "button" | "link" | "region", name: string): Locator =>
    current().getByRole(role, { name, exact: true });
  const press = (name: string): Promise<void> => named("button", name).first().click();
  return {
    press,
    follow: (name) => named("link", name).first().click(),
    region: (name) => named("region", name),
    see: (text, within = current().locator("body")) => within.getByText(text).first().waitFor(),
    async apply() {
      await press("Apply");
      await current().getByRole("dialog").waitFor({ state: "detached" });
    },
  };
}
