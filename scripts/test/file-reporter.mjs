// A vitest reporter that appends a line of JSON for each test file to QUORATE_TEST_REPORT, from
// which run-suite.mjs reads durations and skipped tests.
import { appendFileSync, readFileSync } from "node:fs";
import { relative } from "node:path";
import { projectDir } from "../setup.mjs";

/**
 * @typedef {object} FileReport
 * @property {string} file relative to the project's root
 * @property {number} seconds
 * @property {boolean} hasPassed
 * @property {number} unselected tests that `-t` left out, which vitest counts as skipped
 * @property {number} skipped
 * @property {string} [reason] why tests were skipped
 */

export default class FileReporter {
  #namePattern;

  /** @param {import("vitest/node").Vitest} vitest */
  onInit(vitest) {
    this.#namePattern = vitest.config.testNamePattern;
  }

  /** @param {import("vitest/node").TestModule} module */
  onTestModuleEnd(module) {
    const target = process.env.QUORATE_TEST_REPORT;
    if (target === undefined) return;
    // Vitest reports a failed `beforeAll` only at the end, which an interrupted run never reaches
    if (!module.ok()) process.stdout.write(`\n × ${relative(projectDir, module.moduleId)}\n`);
    const notRun = [...module.children.allTests("skipped")];
    const skipped = notRun.filter(({ fullName }) => this.#namePattern?.test(fullName) ?? true);
    /** @type {FileReport} */
    const report = {
      file: relative(projectDir, module.moduleId),
      seconds: module.diagnostic().duration / 1000,
      hasPassed: module.state() === "passed",
      unselected: notRun.length - skipped.length,
      skipped: skipped.length,
    };
    if (skipped.length > 0) {
      const source = readFileSync(module.moduleId, "utf8");
      report.reason = module.ok() ? skipReason(source) : "in a file that failed";
    }
    appendFileSync(target, `${JSON.stringify(report)}\n`);
  }
}

/**
 * Vitest's `runIf` and `skipIf` take no reason, so a file gives it in a comment that begins with
 * "Skipped". Without the comment, the conditions themselves are quoted.
 * @param {string} source @returns {string}
 */
export function skipReason(source) {
  const stated = /^ *\/\/ Skipped (.+)$/m.exec(source)?.[1];
  const conditions = source.match(/\b(?:runIf|skipIf)\(.*?\)(?=[(;]|\.each|$)/gm) ?? ["skip"];
  return stated ?? `by ${[...new Set(conditions)].join(" or ")}`;
}
