// The git queries of the release check.
import { spawnSync } from "node:child_process";
import { RESULTS_FILE } from "./release-results.mjs";

const GIT_LIMITS = { timeout: 60_000, maxBuffer: 256 * 1_048_576 };
const TESTED_TREE = ["--", ".", `:!${RESULTS_FILE}`];

/** @typedef {{ commit: string, authoredMs: number, retests: string[] }} Commit */

/** The history of a checkout, up to the commit that it had when this object was created. */
export class ReleaseHistory {
  #dir;
  #answers = new Map();

  /** @param {string} dir */
  constructor(dir) {
    this.#dir = dir;
    /** The last commit that did more than record results, so that those can be rebased. */
    this.commit = this.#read("rev-parse", "HEAD").slice(0, 10);
    while (this.#onlyRecordsResults(this.commit))
      this.commit = this.#read("rev-parse", `${this.commit}^`).slice(0, 10);
  }

  /** @returns {string[]} the files of the tested tree that now differ from the commit */
  editedFiles() {
    const now = new ReleaseHistory(this.#dir);
    return [
      ...now.#list("diff", "--name-only", this.commit, ...TESTED_TREE),
      ...now.#list("ls-files", "--others", "--exclude-standard", ...TESTED_TREE),
    ];
  }

  /** False for a commit that this clone lacks. @param {string} ancestor @param {string} [commit] */
  isAncestor(ancestor, commit = this.commit) {
    return this.#run("merge-base", "--is-ancestor", ancestor, commit).status === 0;
  }

  /** @param {string} ancestor @returns {string[]} the files of the tested tree that have changed */
  filesChangedSince(ancestor) {
    return this.#list("diff", "--name-only", "--no-renames", ancestor, this.commit, ...TESTED_TREE);
  }

  /**
   * @param {string | null} ancestor null for the whole history
   * @param {string[]} [paths] selects the commits that change one of these
   * @returns {Commit[]}
   */
  commitsSince(ancestor, paths = []) {
    const range = ancestor === null ? this.commit : `${ancestor}..${this.commit}`;
    return this.#list("log", "--format=%H %at%n%B", range, "--", ...paths).map(parseCommit);
  }

  #onlyRecordsResults(commit) {
    const [parents, ...message] = this.#read("log", "-1", "--format=%P%n%B", commit).split("\n");
    if (!/^\w+$/.test(parents) || parseRetests(message.join("\n")).length > 0) return false;
    return this.#list("diff", "--name-only", parents, commit, ...TESTED_TREE).length === 0;
  }

  #list(command, ...args) {
    return this.#read(command, "-z", ...args)
      .split("\0")
      .filter(Boolean);
  }

  #read(...args) {
    const { status, stdout, stderr, error } = this.#run(...args);
    if (status === 0) return stdout;
    throw new Error(`this command needs a git checkout: ${error?.message ?? stderr.trim()}`);
  }

  #run(...args) {
    const key = args.join(" ");
    const options = { cwd: this.#dir, encoding: "utf8", ...GIT_LIMITS };
    if (!this.#answers.has(key)) this.#answers.set(key, spawnSync("git", args, options));
    return this.#answers.get(key);
  }
}

/** @param {string} text @returns {Commit} */
function parseCommit(text) {
  const [hash, seconds] = text.split(/\s/, 2);
  return { commit: hash.slice(0, 10), authoredMs: 1000 * seconds, retests: parseRetests(text) };
}

/** Reads trailers such as `Retest: drill, twin`, which may continue on the following lines. */
function parseRetests(message) {
  const trailers = [...message.matchAll(/^Retest:(.*(?:(?:(?<=,)\n|\n +).+)*)/gim)];
  return trailers.flatMap(([, names]) => names.match(/[\w-]+/g) ?? []);
}
