/** Formats the tables of the generated reference pages. */

export function markdownTable(
  head: readonly string[],
  rows: readonly (readonly string[])[],
): string {
  return `${lineOf(head)}|${"---|".repeat(head.length)}\n${rows.map(lineOf).join("")}`;
}

/** Formats text as inline code. Empty text gives an empty cell. */
export function code(text: string): string {
  return text === "" ? "" : `\`${text}\``;
}

function lineOf(cells: readonly string[]): string {
  return `| ${cells.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |\n`;
}
