/** The arguments of `npm run release`. */
import { statSync } from "node:fs";
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { orUsage, usage } from "../parse-dev-script-options.ts";

const SYNOPSIS = "npm run release -- DIR --key KEY --url URL";
const HELP = `Usage: ${SYNOPSIS}

Builds signed apt and dnf repositories, the npm package and the manual into DIR,
for a static web server. Earlier releases in DIR are kept.

  --key KEY       the fingerprint or mail address of a secret RSA key in GnuPG
  --url URL       the address at which DIR will be published
  --include FILE  also offer this .deb or .rpm of Quorate (repeatable)
  --allow-dirty   build despite uncommitted changes, for a trial

See docs/internals/releasing.md.
`;
/** The address is written unquoted into shell commands and into apt's and dnf's files. */
const PLAIN_URL = /^https?:\/\/[\w.-]+(:\d+)?(\/[\w.~%+-]*)*$/;

export interface ReleaseOptions {
  readonly dir: string;
  readonly key: string;
  /** Has no trailing slash. */
  readonly url: string;
  readonly includes: readonly string[];
  readonly allowsDirty: boolean;
}

/** Exits after `--help`, or with a list of all faulty arguments. */
export function readReleaseOptions(): ReleaseOptions {
  const { values, positionals } = orUsage(() =>
    parseArgs({
      allowPositionals: true,
      options: {
        key: { type: "string", default: "" },
        url: { type: "string", default: "" },
        include: { type: "string", multiple: true, default: [] },
        "allow-dirty": { type: "boolean", default: false },
        help: { type: "boolean", short: "h" },
      },
    }),
  );
  if (values.help === true) {
    process.stdout.write(HELP);
    process.exit(0);
  }
  const { key, url, include } = values;
  const [dir = "", ...others] = positionals;
  const stat = (path: string) => orUsage(() => statSync(path, { throwIfNoEntry: false }));
  const problems: string[] = [];
  if (dir === "" || others.length > 0) problems.push("name exactly one output directory");
  else if (stat(dir)?.isDirectory() === false) problems.push(`${dir} is not a directory`);
  if (key === "") problems.push("--key is missing: choose one from gpg --list-secret-keys");
  if (url === "") problems.push("--url is missing: give the address at which you publish DIR");
  else if (!PLAIN_URL.test(url) || !URL.canParse(url))
    problems.push("--url must look like https://example.org/quorate, without a login or a query");
  for (const file of include) {
    if (stat(file)?.isFile() !== true || !/\.(deb|rpm)$/.test(file))
      problems.push(`--include ${file} is not an existing .deb or .rpm file`);
  }
  if (problems.length > 0) usage([`expected ${SYNOPSIS}`, ...problems].join("\n  "));
  return {
    dir: resolve(dir),
    key,
    url: url.replace(/\/+$/, ""),
    includes: include.map((file) => resolve(file)),
    allowsDirty: values["allow-dirty"],
  };
}
