/**
 * What a manual tells its reader to do, in order: files to write, commands, and what they print.
 */

export type GuideStep =
  | { readonly kind: "file"; readonly path: string; readonly text: string }
  /** `on`: a node, or `each`. */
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
  /** A file of one node goes to all others. */
  | { readonly kind: "copy"; readonly node: string; readonly path: string };

const BLOCK = /^( *)```(yaml|ini|console)\n([^]*?)^ *```/;
const NOTE = /<!-- test: (crash|boot|copy) (\w+)(?: (\S+))? -->/;
const PARTS = new RegExp(`${BLOCK.source}|${NOTE.source}`, "gm");

/** A file is named in the sentence before it. Blocks may stand in a list. */
export function guideSteps(page: string): readonly GuideStep[] {
  return [...page.matchAll(PARTS)].flatMap((part): readonly GuideStep[] => {
    const [, indent = "", kind, block = "", note, node = "", file = ""] = part;
    const text = block.replaceAll(new RegExp(`^${indent}`, "gm"), "");
    if (note === "crash" || note === "boot") return [{ kind: note, node }];
    if (note === "copy") return [{ kind: "copy", node, path: file }];
    if (kind === "console") return commandsOf(text);
    const [, path = ""] = /[^]*`(\/[^`]+)`/.exec(page.slice(0, part.index)) ?? [];
    return [{ kind: "file", path, text }];
  });
}

export interface GuideSection {
  readonly title: string;
  readonly steps: readonly GuideStep[];
}

/** What stands below each heading of a page. */
export function guideSections(page: string): readonly GuideSection[] {
  return page.split(/^(?=##? )/m).map((text) => ({
    title: text.slice(0, text.indexOf("\n")).replace(/^#+ /, ""),
    steps: guideSteps(text),
  }));
}

/** A command goes on in the next line after a backslash. */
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

/** `...` stands for any text, and a run of spaces for any other. */
export function isAsShown(printed: string, want: string): boolean {
  const literal = (text: string): string =>
    text.replaceAll(/[.*+?^${}()|[\]\\]/g, String.raw`\$&`).replaceAll(/ +/g, String.raw`\s+`);
  const pattern = want.trim().split("...").map(literal).join("[^]*");
  return new RegExp(`^${pattern}$`).test(printed.trim());
}
