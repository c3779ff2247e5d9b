// A vitest reporter that ends the run if a test file does not finish. Vitest's own timeouts run in
// the worker, so they cover neither a synchronous call that blocks nor the loading of a file.

/** Several times the duration of the slowest file on a busy machine. */
const LIMIT_MS = 25 * 60_000;

export default class StallReporter {
  #limitMs;
  /** @type {Map<string, NodeJS.Timeout>} */
  #timers = new Map();

  /** @param {{ limitMs?: number }} options */
  constructor({ limitMs = LIMIT_MS } = {}) {
    this.#limitMs = limitMs;
  }

  /** @param {import("vitest/node").TestModule} module */
  onTestModuleQueued({ moduleId, relativeModuleId }) {
    const abort = () => {
      const line = `\n × ${relativeModuleId} has not finished after ${this.#limitMs / 1000} s\n`;
      process.stdout.write(line, () => process.exit(1));
    };
    clearTimeout(this.#timers.get(moduleId));
    this.#timers.set(moduleId, setTimeout(abort, this.#limitMs).unref());
  }

  /** @param {import("vitest/node").TestModule} module */
  onTestModuleEnd({ moduleId }) {
    clearTimeout(this.#timers.get(moduleId));
  }
}
