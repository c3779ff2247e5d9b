/**
 * Finds calls of Pacemaker's tools in shell, Perl, Python or Ruby source. Only the tool and its
 * options are extracted. Pure. Calls that are assembled in several steps are not found;
 * `pacemaker-tool-callers.ts` lists them.
 */
import { type Spelled, optionsOf } from "./pacemaker-tool-options.ts";

export interface FoundCall {
  readonly tool: string;
  /** Each option as written, with a placeholder for its value: `-N NODE`, `--node=NODE`. */
  readonly options: readonly string[];
}

export interface Reading {
  readonly tools: readonly string[];
  /** Maps functions and constants to the calls that they expand to. */
  readonly aliases: Readonly<Record<string, readonly string[]>>;
}

/**
 * Matches option values that change what a call does, and so are kept. Other values become
 * placeholders.
 */
const SIGNIFICANT_VALUE =
  /^(?:reboot|forever|nodes|status|state|crm_config|configuration|resources|constraints|xml|text|-)$/;
const OPTION = /^--?[\w!$?][\w-]*(?:=|$)/;
/** Matches the end of a shell command. */
const END = /^(?:[|;&<>)`}\n]|\d>)/;

export function findCalls(text: string, { tools, aliases }: Reading): readonly FoundCall[] {
  const code = expanded(withoutComments(text), tools, aliases);
  const name = new RegExp(`(?<![\\w.-])(${tools.join("|")})(?![\\w.-])`, "g");
  return [...code.matchAll(name)].flatMap(({ 1: tool = "", index }) => {
    const words = wordsAfter(code, { start: index, end: index + tool.length });
    // Skip a leading variable, as in `$options -n NAME`, because its value is unknown
    if (words[0]?.startsWith("$") === true) words.shift();
    const isCall = words[0] !== undefined && OPTION.test(words[0]);
    return isCall ? [{ tool, options: typedOptions(words, optionsOf(tool)) }] : [];
  });
}

function withoutComments(text: string): string {
  return text.replaceAll(/\\+\n\s*/g, " ").replaceAll(/^\s*#.*$/gm, "");
}

/** Expands aliases, and shell and Perl variables whose value starts with a tool. */
function expanded(text: string, tools: readonly string[], aliases: Reading["aliases"]): string {
  const definition = new RegExp(
    `^\\s*(?:my\\s+\\$)?(\\w+)\\s*=\\s*"?([\\w$\{}/]*\\b(?:${tools.join("|")})\\b[^"\\n;]*)"?;?\\s*$`,
    "gm",
  );
  const variables = new Map<string, string>();
  let code = text.replaceAll(definition, (line: string, name: string, value: string) => {
    if (!new RegExp(`\\$\\{?${name}\\b`).test(text)) return line;
    variables.set(name, value);
    return "";
  });
  for (const [name, value] of variables) {
    code = code.replaceAll(new RegExp(`"?\\$(?:\\{${name}\\}|${name}\\b)"?`, "g"), () => value);
  }
  for (const [name, calls] of Object.entries(aliases)) {
    const literal = RegExp.escape(name);
    const use = new RegExp(`^(.*)(?<![\\w"'])${literal}(?!\\w|\\(\\))(.*)$`, "gm");
    code = code.replaceAll(use, (_, before: string, after: string) =>
      calls.map((call) => `${before}${call}${after}`).join("\n"),
    );
  }
  return code;
}

interface Place {
  readonly start: number;
  readonly end: number;
}

function wordsAfter(code: string, { start, end }: Place): string[] {
  const next = code.charAt(end);
  const isQuoted = next === '"' || next === "'";
  if (isQuoted && /^\s*,/.test(code.slice(end + 1))) return listWords(code, end + 1);
  return shellWords(code, isQuoted ? end + 1 : end, isQuoted ? "" : quoteAround(code, start));
}

/** Parses the rest of an argument list, in the form that Python and Ruby use to start programs. */
function listWords(code: string, from: number): string[] {
  const words: string[] = [];
  const element =
    /\s*,\s*(?:f?"([^"\n]*)"|f?'([^'\n]*)'|([^,"'\]]*?(?:[([][^()\]]*[)\]])?))(?=\s*[,\])])/y;
  element.lastIndex = from;
  for (let match = element.exec(code); match !== null; match = element.exec(code)) {
    const word = match[1] ?? match[2] ?? "VALUE";
    if (match[0].trim() !== ",") words.push(word);
  }
  return words;
}

/**
 * Returns the quote character of the string literal that encloses position `at`. Returns "" if
 * there is no such literal, or if the line is shell code.
 */
function quoteAround(code: string, at: number): string {
  const line = code.slice(code.lastIndexOf("\n", at) + 1, at);
  const isShell = /\$\(|`|^\s*(?:if|\$)/.test(line);
  if (isShell) return "";
  let quote = "";
  for (const char of line) {
    if (quote === "" && (char === '"' || char === "'")) quote = char;
    else if (char === quote) quote = "";
  }
  return quote;
}

function shellWords(code: string, from: number, around: string): string[] {
  const words: string[] = [];
  let word = "";
  let open = "";
  let depth = 0;
  const push = (): void => {
    if (word !== "") words.push(word);
    word = "";
  };
  for (let at = from; at < code.length; at += 1) {
    const char = code.charAt(at);
    if (depth > 0 || open !== "") {
      if (char === "(" || char === "{") depth += 1;
      if ((char === ")" || char === "}") && depth > 0) depth -= 1;
      else if (char === open) open = "";
      word += char === "\n" ? " " : char;
    } else if (char === around && around !== "") {
      break;
    } else if (char === "$" && /[({]/.test(code.charAt(at + 1))) {
      depth = 1;
      at += 1;
      word += "$";
    } else if (END.test(code.slice(at, at + 2))) {
      break;
    } else if (char === '"' || char === "'") {
      open = char;
    } else if (/\s/.test(char)) {
      push();
    } else {
      word += char;
    }
  }
  push();
  return words;
}

function typedOptions(
  words: readonly string[],
  known: ReadonlyMap<string, Spelled>,
): readonly string[] {
  const options: string[] = [];
  const left = words.map((word) => word.replace(/^-\\\$/, "-$"));
  for (let word = left.shift(); word !== undefined; word = left.shift()) {
    const [, name = word, value] = /^(--[\w-]+)=(.*)$/s.exec(word) ?? [];
    const last = name.startsWith("--") ? name : `-${name.at(-1)}`;
    const option = known.get(last);
    if (!OPTION.test(word)) continue;
    if (value !== undefined) {
      options.push(`${name}=${shown(value, option)}`);
    } else if (option !== undefined && option.takes !== "nothing" && left.length > 0) {
      const isValue = option.takes === "value" || !left[0]!.startsWith("-");
      options.push(isValue ? `${name} ${shown(left.shift()!, option)}` : name);
    } else {
      options.push(name);
    }
  }
  return options;
}

function shown(value: string, option: Spelled | undefined): string {
  const bare = value.replaceAll(/["']/g, "");
  return SIGNIFICANT_VALUE.test(bare) ? bare : (option?.value ?? "VALUE");
}
