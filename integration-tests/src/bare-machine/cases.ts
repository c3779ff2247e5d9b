/**
 * The commands that a new user types on a fresh machine. Later cases depend on the files that
 * earlier cases left in the home directories.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { guideSections } from "../testbed/guide-steps.ts";
import type { User } from "./machine.ts";

export interface Case {
  readonly name: string;
  readonly user: User;
  readonly command: string;
  /**
   * If true, the case runs only with `--all`, because it takes minutes and other cases cover nearly
   * the same commands.
   */
  readonly long?: true;
}

/** The path of the project's repository on the bare machine. */
export const REPOSITORY = "/srv/quorate.git";

const clone = `git clone --quiet ${REPOSITORY}`;
const cloneOnce = `{ [ -d quorate ] || ${clone}; }`;
const demo = "cd quorate && npm run demo";
/** Debian's Filesystem agent needs psmisc and kmod. */
const install = "apt-get -q update && apt-get -qy install iproute2 psmisc kmod";
/** The commands in the section "Install the npm package" of docs/install.md. */
const installPackage = guideSections(
  readFileSync(join(import.meta.dirname, "../../../docs/install.md"), "utf8"),
)
  .filter(({ title }) => title === "Install the npm package")
  .flatMap(({ steps }) => steps.flatMap((step) => (step.kind === "command" ? [step.command] : [])));
const pack = "cd quorate && npm pack --pack-destination /tmp && cp scripts/try-package.mjs /tmp";

export const CASES: readonly Case[] = [
  { name: "demo as an ordinary user", user: "user", command: `${clone} && ${demo}` },
  { name: "demo as root", user: "root", command: `${clone} && ${demo}`, long: true },
  { name: "iproute2 is installed", user: "root", command: install },
  { name: "demo as an ordinary user, with iproute2", user: "user", command: demo, long: true },
  { name: "demo as root, with iproute2", user: "root", command: `${cloneOnce} && ${demo}` },
  { name: "npm pack", user: "user", command: pack },
  { name: "no checkout is left", user: "root", command: "rm -r quorate ~user/quorate" },
  {
    name: "package from its tarball",
    user: "root",
    command: "node /tmp/try-package.mjs /tmp/quorate-*.tgz --demo",
  },
  {
    name: "docs/install.md",
    user: "root",
    command: ["cd /tmp", ...installPackage, "quorate --version"].join(" && "),
  },
  {
    name: "package from a git URL",
    user: "user",
    command: `node /tmp/try-package.mjs git+file://${REPOSITORY}`,
  },
];
