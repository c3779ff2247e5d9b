/**
 * The text of a PVFS2 or OrangeFS configuration as sections with options, by the rules of the
 * parser that pvfs2-server uses (dot.conf): names in any letter case, `#` begins a comment, quotes
 * and backslashes keep blanks, a backslash at the end joins two lines. Options that are not known
 * here are kept like any other.
 */

/** A configuration is sent to every client as a whole, so real ones are far smaller. */
export const CONF_LENGTH_MAX = 1_048_576;
/** Real ones have three. */
const DEPTH_MAX = 16;
/** Whoever has so many to mend will look again anyway. */
const PROBLEMS_MAX = 20;

export interface ConfOption {
  /** As it is written. */
  readonly name: string;
  readonly values: readonly string[];
  readonly line: number;
  readonly section: ConfSection;
}

/** A context, such as `<Defaults>`; the whole file is one without a name. */
export interface ConfSection {
  /** In lower case. */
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
  /** In the order of the file, whichever section they stand in. */
  readonly options: readonly ConfOption[];
  readonly sections: readonly ConfSection[];
  readonly problems: readonly ConfProblem[];
}

export function readConfText(text: string): ConfText {
  if (text.length > CONF_LENGTH_MAX) {
    const message = `the file has ${text.length} characters; at most ${CONF_LENGTH_MAX} are read`;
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
      if (closed === null) problems.push({ line, message: `${name} closes nothing` });
      else problems.push(...unclosed(section, closed));
      section = closed?.parent ?? section;
    }
  }
  problems.push(...unclosed(section, sections[0]!));
  return { options, sections, problems };
}

/** The section itself or one around it; null: none is called so. */
function enclosing(section: ConfSection, name: string): ConfSection | null {
  for (let at: ConfSection | null = section; at !== null; at = at.parent) {
    if (at.name === name) return at;
  }
  return null;
}

/** Sections from the inner one up to the outer one, without that. */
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

const BYTE_ORDER_MARK = "\uFEFF";

/** Editors of Windows begin a file with it. pvfs2-server takes it for a part of the first word. */
function markProblems(text: string): readonly ConfProblem[] {
  if (!text.startsWith(BYTE_ORDER_MARK) || !/^[^\s#]/.test(text.slice(1, 2))) return [];
  const message =
    "the file begins with a byte order mark, by which pvfs2-server does not understand its first " +
    "line: save it as UTF-8 without one";
  return [{ line: 1, message }];
}

interface LogicalLine {
  readonly line: number;
  readonly content: string;
}

/** Lines with something in them, without the blanks around. */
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

/** Words behind the name of an option. */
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
    // pvfs2-server drops a word with the comment that follows it without a blank
    else if (char === "#") return values;
    else if (!/\s/.test(char)) value += char;
    else if (value !== "") {
      values.push(value);
      value = "";
    }
  }
  return value === "" ? values : [...values, value];
}
