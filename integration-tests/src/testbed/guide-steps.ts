/** Parses a docs page into steps: files to write, commands to run, and their expected output. */

export type GuideStep =
  /** A file to write. `on` is a node name, or "each" for all nodes. */
  | { readonly kind: "file"; readonly on: string; readonly path: string; readonly text: string }
  /** A command to run. `on` is as for a file. */
  | {
      readonly kind: "command";
      readonly on: string;
      readonly command: string;
      readonly want: string;
    }
  /** The node loses its power. */
  | { readonly kind: "crash"; readonly node: string }
  /** The node gets its power back. */
  | { readonly kind: "boot"; readonly node: string }
  /** A file is copied from one node to all others. */
  | { readonly kind: "copy"; readonly node: string; readonly path: string };

const BLOCK = /^( *)```(yaml|ini|console)\n([^]*?)^ *```/;
const NOTE = /<!-- test: (crash|boot|copy) (\w+)(?: (\S+))? -->/;
const PUSH = /^ *(\w+)# quorate file push ((?:.*\\\n)*.*)/gm;
const PARTS = new RegExp(`${BLOCK.source}|${NOTE.source}`, "gm");

/**
 * Returns the steps of a docs page. A code block that shows a file's content becomes a step that
 * writes the file; the file's path is the last absolute path quoted before the block. Code blocks
 * may be indented inside lists. A file that the page pushes is written only on the pushing node.
 */
export function guideSteps(page: string): readonly GuideStep[] {
  return [...page.matchAll(PARTS)].flatMap((part): readonly GuideStep[] => {
    const [, indent = "", kind, block = "", note, node = "", file = ""] = part;
    const text = block.replaceAll(new RegExp(`^${indent}`, "gm"), "");
    if (note === "crash" || note === "boot") return [{ kind: note, node }];
    if (note === "copy") return [{ kind: "copy", node, path: file }];
    if (kind === "console") return commandsOf(text);
    const [, path = ""] = /[^]*`(\/[^`]+)`/.exec(page.slice(0, part.index)) ?? [];
    return [{ kind: "file", on: writerOf(path, page.slice(part.index)), path, text }];
  });
}

/** Returns the machines that a step's `on` names. */
export function machinesOf<T extends { readonly name: string }>(
  { on }: { readonly on: string },
  machines: Iterable<T>,
): readonly T[] {
  return [...machines].filter(({ name }) => on === "each" || on === name);
}

function writerOf(path: string, rest: string): string {
  const push = [...rest.matchAll(PUSH)].find(([, , paths = ""]) =>
    paths.split(/\s+/).includes(path),
  );
  return push?.[1] ?? "each";
}

export interface GuideSection {
  readonly title: string;
  readonly steps: readonly GuideStep[];
}

/** Splits a page at its headings, and returns the steps of each section. */
export function guideSections(page: string): readonly GuideSection[] {
  return page.split(/^(?=##? )/m).map((text) => ({
    title: text.slice(0, text.indexOf("\n")).replace(/^#+ /, ""),
    steps: guideSteps(text),
  }));
}

/** Parses a console block. A trailing backslash continues a command on the next line. */
function commandsOf(text: string): readonly GuideStep[] {
  return text
    .split(/^(?=\w+# )/m)
    .filter((part) => part !== "")
    .map((part) => {
      const [, on = "", command = "", want = ""] =
        /^(\w+)# ((?:.*\\\n)*.*)\n([^]*)$/.exec(part) ?? [];
      return { kind: "command", on, command, want };
    });
}

/**
 * True if the actual output (`printed`) matches the output shown in the docs (`want`). In `want`,
 * `...` matches any text and spaces match any whitespace.
 */
export function isAsShown(printed: string, want: string): boolean {
  const literal = (text: string): string =>
    text
      .split(/ +/)
      .map((one) => RegExp.escape(one))
      .join(String.raw`\s+`);
  const pattern = want.trim().split("...").map(literal).join("[^]*");
  return new RegExp(`^${pattern}$`).test(printed.trim());
}
