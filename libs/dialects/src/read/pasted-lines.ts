/**
 * Classifies input lines that were pasted from web pages and terminals. Such lines may include
 * shell or crmsh prompts, a leading `crm configure`, here-documents and unrelated commands.
 */
import { STATEMENT_WORDS } from "./keywords.ts";

export type PastedLine =
  /**
   * A crmsh statement. A prompt or `crm configure` before it is replaced by spaces, so that column
   * numbers match the original text.
   */
  | { readonly kind: "statement"; readonly text: string }
  /** A shell command, or a crmsh command other than `configure`. */
  | { readonly kind: "command"; readonly text: string; readonly column: number }
  /** A comment line. `hidden` is true if the line is a commented-out statement. */
  | { readonly kind: "comment"; readonly hidden: boolean };

/**
 * Matches the shell prompts `[root@n1 ~]#`, `root@n1:~#`, `n1:~ #`, `root #`, `~$` and `$`. The
 * quantifiers are bounded, so that matching stays fast on very long lines.
 */
const SHELL_PROMPT =
  /^\s{0,80}(?:\[[^\]]{1,80}\]|[\w.-]{1,80}@[\w.:~/ -]{1,80}|[\w.-]{0,80}:[\w.~/-]{1,80}|~[\w./-]{0,80}|root)?\s{0,8}[#$]\s+/;
const SHELL_CALL =
  /^\s*(?:sudo\s+)?(?:crm|quorate)(?=[\s<]|$)(?:\s+(?:-[FRDdw]+|--(?:force|wait))(?=\s|$))*\s*/;
/** Matches `configure` and the abbreviations of it that crmsh accepts. */
const CONFIGURE = /^conf(?:i(?:g(?:u(?:re?)?)?)?)?(?=[\s<]|$)\s*/;
const HERE_DOCUMENT = /^<<-?\s*(["']?)(\w+)\1/;
/**
 * Matches a crmsh prompt such as `crm(live)configure#` or `crm(live/n1)node#`, and captures the
 * crmsh menu level (`configure`, `node`).
 */
const CRM_PROMPT = /^\s*crm\([^()]*\)\s?([\w-]*)[\w/ -]{0,80}#\s?/;
/** Matches crmsh's own output lines. */
const ANSWER = /^(?:INFO|WARNING|ERROR): /;
/**
 * Matches the name of a crmsh menu level other than `configure`, or the `crm` command that starts a
 * session.
 */
const OTHER_LEVEL =
  /^\s*(?:cib|resource|ra|cluster|corosync|site|options|history|script|report|status|crm)(?=\s|$)/;

/**
 * Classifies the lines of one pasted text. Call `read` for the lines in order, because the class
 * tracks here-documents.
 */
export class PastedLines {
  readonly #lines: readonly string[];
  /**
   * True if the `#` in `# crm configure ...` is treated as root's shell prompt. False if the text
   * also has statements without a prompt, in which case `#` starts a comment.
   */
  readonly #isHashPrompt: boolean;
  #hereEnd: string | null = null;

  constructor(lines: readonly string[]) {
    this.#lines = lines;
    this.#isHashPrompt = lines.some(isHashCall) && !hasBareStatement(lines);
  }

  /**
   * Classifies the line with index `at`. Do not call this for a continuation line (the line after a
   * trailing `\`).
   */
  read(at: number): PastedLine {
    const line = this.#lines[at] ?? "";
    if (this.#hereEnd !== null) {
      if (line.trim() === this.#hereEnd) {
        this.#hereEnd = null;
        return { kind: "statement", text: "" };
      }
      return readComment(line) ?? { kind: "statement", text: line };
    }
    const typed = CRM_PROMPT.exec(line);
    if (typed !== null) return readTyped(line, typed[0].length, typed[1] ?? "");
    const prompt = SHELL_PROMPT.exec(line)?.[0] ?? "";
    const call = SHELL_CALL.exec(line.slice(prompt.length))?.[0] ?? "";
    // A line at a user@host prompt that does not call `crm` is a shell command
    if (call === "") return prompt.includes("@") ? commandIn(line, prompt.length) : readBare(line);
    const read = this.#readCall(line, { from: prompt.length, length: call.length });
    if (!isHashCall(line) || this.#isHashPrompt) return read;
    return { kind: "comment", hidden: read.kind === "statement" && read.text.trim() !== "" };
  }

  #readCall(line: string, call: { readonly from: number; readonly length: number }): PastedLine {
    const start = call.from + call.length;
    // a bare `crm` starts a session
    if (line.slice(start).trim() === "") return statementIn(line, line.length);
    const configure = CONFIGURE.exec(line.slice(start))?.[0];
    if (configure === undefined) return commandIn(line, call.from);
    const rest = line.slice(start + configure.length);
    const end = HERE_DOCUMENT.exec(rest)?.[2];
    if (end === undefined) return statementIn(line, line.length - rest.length);
    this.#hereEnd = end;
    return { kind: "statement", text: "" };
  }
}

/** Classifies a line that was typed at a crmsh prompt. */
function readTyped(line: string, from: number, level: string): PastedLine {
  const text = line.slice(from);
  const configure = CONFIGURE.exec(text)?.[0];
  if (configure !== undefined) return statementIn(line, from + configure.length);
  if (level.startsWith("conf")) return readBare(blanked(line, from));
  const [word = ""] = /\S+/.exec(text) ?? [];
  if (/^(?:quit|exit|bye|up|end|cd)?$/.test(word)) return statementIn(line, line.length);
  // At crmsh's top-level prompt, `node` starts a command (such as `node standby`), not a
  // configuration statement
  const isStatement =
    level === "" && word !== "node" && STATEMENT_WORDS.includes(word.toLowerCase());
  return isStatement ? statementIn(line, from) : commandIn(line, from);
}

function readBare(line: string): PastedLine {
  if (ANSWER.test(line)) return { kind: "comment", hidden: false };
  const comment = readComment(line);
  if (comment !== null) return comment;
  const configure = /^\s*configure(?=\s)/.exec(line)?.[0];
  if (configure !== undefined) return statementIn(line, configure.length);
  if (!OTHER_LEVEL.test(line)) return { kind: "statement", text: line };
  return line.trim() === "crm" ? { kind: "statement", text: "" } : commandIn(line, 0);
}

function readComment(line: string): PastedLine | null {
  return /^\s*#/.test(line) ? { kind: "comment", hidden: false } : null;
}

function statementIn(line: string, from: number): PastedLine {
  return { kind: "statement", text: blanked(line, from) };
}

function commandIn(line: string, from: number): PastedLine {
  const text = line.slice(from);
  const column = from + text.length - text.trimStart().length + 1;
  return { kind: "command", text: text.trim(), column };
}

function blanked(line: string, length: number): string {
  return " ".repeat(length) + line.slice(length);
}

function isHashCall(line: string): boolean {
  const [hash = ""] = /^\s*#\s+/.exec(line) ?? [];
  return hash !== "" && SHELL_CALL.test(line.slice(hash.length));
}

/**
 * True if the text has a line outside any here-document that is not blank, not a comment and not a
 * continuation line.
 */
function hasBareStatement(lines: readonly string[]): boolean {
  const ends = new Set(lines.map((line) => line.trim()));
  let end: string | null = null;
  let isJoined = false;
  for (const line of lines) {
    const wasJoined: boolean = isJoined;
    isJoined = /\\\s*$/.test(line);
    if (end !== null) {
      if (line.trim() === end) end = null;
      continue;
    }
    const opened = /<<-?\s*(["']?)(\w+)\1/.exec(line)?.[2];
    if (opened !== undefined && ends.has(opened)) end = opened;
    else if (!wasJoined && line.trim() !== "" && !/^\s*#/.test(line)) return true;
  }
  return false;
}
