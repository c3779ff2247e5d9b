/** Generates the file with the licences of all code in a package. */
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { readPackage } from "./dependencies.ts";

const RULE = "-".repeat(80);
/**
 * Matches the Apache licence text. Debian ships this text on every machine, and Debian's policy
 * forbids packages to include a copy.
 */
const APACHE =
  /^[ \t#*]*Apache License\s+Version 2\.0, January 2004[^]*?END OF TERMS AND CONDITIONS/gm;
const REFERENCE = "The Apache License 2.0 is in /usr/share/common-licenses/Apache-2.0.";

export interface Sources {
  readonly projectDir: string;
  /** The directories of the runtime dependencies. */
  readonly dependencies: readonly string[];
}

/** Returns /usr/share/doc/quorate/copyright, which Debian requires in every package. */
export function debianCopyright(sources: Sources): string {
  return copyright(sources, REFERENCE).replaceAll(APACHE, REFERENCE);
}

/** `reference` is the sentence that says where the text of the Apache licence is. */
export function copyright({ projectDir, dependencies }: Sources, reference: string): string {
  const read = (file: string): string => readFileSync(join(projectDir, file), "utf8");
  const others = dependencies.map((folder) => licenceOf(join(projectDir, folder)));
  return `${read("NOTICE").trim()}

Quorate is under the Apache License, Version 2.0.
${reference}

${RULE}
${read("dist/LICENCES.txt").trim()}

${others.join("\n\n")}
`;
}

function licenceOf(folder: string): string {
  const { name, version, license } = readPackage(folder);
  const files = readdirSync(folder);
  const own = files.filter((file) => /^(licen[cs]e|copying|notice)([.-].*)?$/i.test(file));
  const texts = own.map((file) => readFileSync(join(folder, file), "utf8").trim());
  if (texts.length === 0) texts.push(...licenceInReadme(folder));
  return [RULE, `${name} ${version}, ${license}`, "", ...texts].join("\n");
}

function licenceInReadme(folder: string): readonly string[] {
  const readme = readFileSync(join(folder, "README.md"), "utf8");
  const [, section] = /^#+ *licen[cs]e\b[^\n]*\n([^]*?)(?=^#|$(?![^]))/im.exec(readme) ?? [];
  return section === undefined ? [] : [section.trim()];
}
