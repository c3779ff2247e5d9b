// Why a step of `npm test` failed, from its output, which may have thousands of lines more.

const LINES_MAX = 80;

/**
 * What vitest says of failed tests, or else the last lines. Packages that are tested at the same
 * time may speak in turn: turbo puts the name of each before its lines.
 *
 * @param {string} text @returns {string}
 */
export function whyItFailed(text) {
  const lines = withoutColours(text).trimEnd().split("\n");
  /** @type {Set<string>} */
  const telling = new Set();
  const told = lines.filter((line) => {
    const [speaker] = /^(?:\S+:test: )?/.exec(line) ?? [""];
    if (/⎯ (?:Failed (?:Tests|Suites)|Unhandled Errors) /.test(line)) telling.add(speaker);
    if (/^ *Test Files /.test(line.slice(speaker.length))) telling.delete(speaker);
    return telling.has(speaker);
  });
  if (told.length === 0) return lines.slice(-LINES_MAX).join("\n");
  const more = told.length - LINES_MAX;
  const rest = more > 0 ? [`... ${more} lines more above`] : [];
  return [...told.slice(0, LINES_MAX), ...rest].join("\n");
}

/** @param {string} text @returns {string} */
export function withoutColours(text) {
  // oxlint-disable-next-line no-control-regex -- colours are control characters
  return text.replaceAll(/\u001b\[[0-9;]*m/g, "");
}
