/** Runs the steps of the manual's database recipes on the machines of a cluster. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { SystemdMachine } from "../systemd/machines/machine.ts";
import { guideSteps, machinesOf } from "../testbed/guide-steps.ts";
import { DEBIAN_12, selectedDebian } from "@quorate/fixtures/debian-release";
import { installation } from "@quorate/fixtures/installation";

const PAGES = ["recipes/databases.md", "recipes/database-jobs.md", "reference/postgresql.md"];
const POSTGRESQL_RECIPE = "/usr/lib/quorate/deploy/examples/postgresql.crm";

/** Runs the steps of the section with this title. Debian 13 gets PostgreSQL 17, as the page says. */
export async function followSection(
  title: string,
  machines: ReadonlyMap<string, SystemdMachine>,
  { edit = (text) => text }: { readonly edit?: (text: string) => string } = {},
): Promise<void> {
  const sections = PAGES.flatMap((name) =>
    readFileSync(join(installation.root, "docs", name), "utf8").split(/^(?=## )/m),
  );
  const section = edit(sections.find((one) => one.startsWith(`## ${title}\n`)) ?? "");
  const hasVersion17 = title.includes("PostgreSQL") && selectedDebian() !== DEBIAN_12;
  const steps = guideSteps(hasVersion17 ? section.replaceAll(/\b15\b/g, "17") : section);
  if (steps.length === 0) throw new Error(`the manual has no section ${title} with steps`);
  const all = [...machines.values()];
  if (hasVersion17)
    for (const machine of all) await machine.must(`sed -i s,/15/,/17/,g ${POSTGRESQL_RECIPE}`);
  for (const step of steps) {
    if (step.kind === "file") {
      for (const { root } of machinesOf(step, all)) write(join(root, step.path), step.text);
    } else if (step.kind === "command") {
      const some = step.on === "each" ? all : [machines.get(step.on)!];
      await Promise.all(some.map((machine) => machine.must(step.command)));
    } else throw new Error(`steps of kind ${step.kind} are not supported on this page`);
  }
}

/** Returns a section of the databases' recipes, as the manual of that commit has it. */
export function recipeAt(commit: string, title: string): string {
  const show = ["show", `${commit}:docs/recipes/databases.md`];
  const page = execFileSync("git", show, { cwd: installation.root, encoding: "utf8" });
  const section = page.split(/^(?=## )/m).find((one) => one.startsWith(`## ${title}\n`));
  if (section === undefined) throw new Error(`the manual of ${commit} has no section ${title}`);
  return section;
}

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}
