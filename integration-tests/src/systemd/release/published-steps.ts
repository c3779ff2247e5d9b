/** The steps of the manual, with the address of the tests' release in place of the placeholder. */
import { PLACEHOLDER_URL } from "../../../../scripts/release/site/pages.ts";
import { RELEASE_URL } from "../../release/test-release.ts";
import type { GuideStep } from "../../testbed/guide-steps.ts";
import { sectionsOf } from "../docs-page-runner.ts";

/** Returns the steps of one section, or by default of the whole page. */
export function publishedSteps(page: string, title?: string): readonly GuideStep[] {
  const sections = sectionsOf(page).filter((one) => title === undefined || one.title === title);
  if (sections.length === 0) throw new Error(`${page} has no section "${title}"`);
  return sections
    .flatMap(({ steps }) => steps)
    .map((step) =>
      step.kind === "command"
        ? { ...step, command: step.command.replaceAll(PLACEHOLDER_URL, RELEASE_URL) }
        : step,
    );
}

export function repositorySteps(): readonly GuideStep[] {
  return publishedSteps("docs/install.md", "Add the apt repository");
}

/** Returns the steps of the tutorial's sections whose number `isWanted`. */
export function tutorialSteps(isWanted: (number: number) => boolean): readonly GuideStep[] {
  return sectionsOf("docs/getting-started.md")
    .filter(({ title }) => isWanted(Number.parseInt(title, 10)))
    .flatMap(({ steps }) => steps);
}

export function publishedCommands(page: string, title: string): readonly string[] {
  return publishedSteps(page, title).flatMap((step) =>
    step.kind === "command" ? [step.command] : [],
  );
}
