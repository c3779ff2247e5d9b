/**
 * Parses a PVFS2 or OrangeFS configuration into sections and options, following pvfs2-server's
 * parser (dot.conf): names are case-insensitive, `#` starts a comment, quotes and backslashes
 * escape spaces, and a trailing backslash continues the line. Unknown options are kept.
 */
import type { TextFormat } from "@quorate/core";

/**
 * The maximum file length. Real configurations are far smaller, because the whole file is sent to
 * every client.
 */
export const CONF_LENGTH_MAX = 1_048_576;
/** The maximum nesting of sections. Real configurations use three levels. */
const DEPTH_MAX = 16;
/** Parsing stops after this many problems. */
const PROBLEMS_MAX = 20;

export interface ConfOption {
  /** The name in its original letter case. */
  readonly name: string;
  readonly values: readonly string[];
  readonly line: number;
  readonly section: ConfSection;
}

/** A section such as `<Defaults>`. The whole file is a section with an empty name. */
export interface ConfSection {
  /** The section's name, in lower case. */
  readonly name: string;
  readonly line: number;
  readonly depth: number;
  readonly parent: ConfSection | null;
}

export interface ConfProblem {
  readonly line: number;
  readonly message: string;
}

export interface ConfText {
  /** The options of all sections, in file order. */
  readonly options: readonly ConfOption[];
  readonly sections: readonly ConfSection[];
  readonly problems: readonly ConfProblem[];
}

export function readConfText(text: string): ConfText {
  if (text.length > CONF_LENGTH_MAX) {
    const message = `the file has ${text.length} characters; the limit is ${CONF_LENGTH_MAX}`;
    return { options: [], sections: [], problems: [{ line: 1, message }] };
  }
  const options: ConfOption[] = [];
  const problems: ConfProblem[] = [...markProblems(text)];
  let section: ConfSection = { name: "", line: 1, depth: 0, parent: null };
  const sections = [section];
  for (const { line, content } of logicalLines(text)) {
    if (problems.length >= PROBLEMS_MAX) break;
    const [, name = "", rest = ""] = /^(\S+)(.*)$/s.exec(content) ?? [];
    const tag = /^<(\/?)([^<>/]+)>$/.exec(name);
    if (tag === null) {
      options.push({ name, values: valuesOf(rest), line, section });
    } else if (tag[1] === "" && section.depth === DEPTH_MAX) {
      return { options, sections, problems: [{ line, message: `${name} is nested too deeply` }] };
    } else if (tag[1] === "") {
      section = { name: tag[2]!.toLowerCase(), line, depth: section.depth + 1, parent: section };
      sections.push(section);
    } else {
      const closed = enclosing(section, tag[2]!.toLowerCase());
      if (closed === null) problems.push({ line, message: `${name} has no matching start tag` });
      else problems.push(...unclosed(section, closed));
      section = closed?.parent ?? section;
    }
  }
  problems.push(...unclosed(section, sections[0]!));
  return { options, sections, problems };
}

/** Returns the innermost section with this name, starting at `section`, or null. */
function enclosing(section: ConfSection, name: string): ConfSection | null {
  for (let at: ConfSection | null = section; at !== null; at = at.parent) {
    if (at.name === name) return at;
  }
  return null;
}

/** Reports each section from `inner` up to, but excluding, `outer` as unclosed. */
function unclosed(inner: ConfSection, outer: ConfSection): ConfProblem[] {
  const problems: ConfProblem[] = [];
  for (let at: ConfSection | null = inner; at !== null && at !== outer; at = at.parent) {
    problems.push({
      line: at.line,
      message: `<${at.name}> is not closed: </${at.name}> is missing`,
    });
  }
  return problems;
}

/** Separates the comments from the values, for the reader of input files. */
export const PVFS2_CONF_TEXT: TextFormat = {
  keepsMark: true,
  *valuesOf(text) {
    for (const { line, content } of logicalLines(text))
      yield { line, text: valuesOf(content).join(" ") };
  },
};

const BYTE_ORDER_MARK = "\uFEFF";

/**
 * Reports a byte order mark, which some Windows editors write. pvfs2-server would treat the mark as
 * part of the first word.
 */
function markProblems(text: string): readonly ConfProblem[] {
  if (!text.startsWith(BYTE_ORDER_MARK) || !/^[^\s#]/.test(text.slice(1, 2))) return [];
  const message =
    "the file begins with a byte order mark, so pvfs2-server cannot parse its first line: " +
    "save it as UTF-8 without one";
  return [{ line: 1, message }];
}

interface LogicalLine {
  readonly line: number;
  readonly content: string;
}

/** Yields the trimmed lines with continuations joined, skipping blank lines and comments. */
function* logicalLines(text: string): Generator<LogicalLine> {
  const plain = text.startsWith(BYTE_ORDER_MARK) ? text.slice(1) : text;
  const lines = plain.split(/\r?\n/);
  for (let at = 0; at < lines.length; at += 1) {
    const line = at + 1;
    const parts = [lines[at]!];
    while (isContinued(lines[at]!) && at + 1 < lines.length) {
      parts.push(parts.pop()!.slice(0, -1));
      parts.push(lines[(at += 1)]!);
    }
    const content = parts.join("").trim();
    if (content !== "" && !content.startsWith("#")) yield { line, content };
  }
}

function isContinued(line: string): boolean {
  return line.endsWith("\\") && !line.endsWith("\\\\");
}

/** Splits the text after an option's name into values. */
function valuesOf(text: string): readonly string[] {
  const values: string[] = [];
  let value = "";
  let quote = "";
  for (let at = 0; at < text.length; at += 1) {
    const char = text.charAt(at);
    if (char === "\\" && at + 1 < text.length) value += text.charAt((at += 1));
    else if (quote !== "") {
      if (char === quote) quote = "";
      else value += char;
    } else if (char === '"' || char === "'") quote = char;
    // pvfs2-server drops a word that is directly followed by `#`
    else if (char === "#") return values;
    else if (!/\s/.test(char)) value += char;
    else if (value !== "") {
      values.push(value);
      value = "";
    }
  }
  return value === "" ? values : [...values, value];
}
