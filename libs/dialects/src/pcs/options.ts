/** Separates the options of a pcs command line from its words. Options may stand anywhere. */
import { refuse } from "@quorate/operations";

const WITH_VALUE: ReadonlySet<string> = new Set(
  "-f --group --before --after --name --output-format --request-timeout".split(" "),
);
const NEGATIVE_NUMBER = /^-(?:\d+(?:\.\d+)?|INFINITY)$/i;

export interface SplitLine {
  readonly words: readonly string[];
  /** The value of each option, or "" if it has none. */
  readonly options: ReadonlyMap<string, string>;
  /** True if `--force` follows `--`. Up to 0.10.7, pcs accepts it there but forces nothing. */
  readonly hasLateForce: boolean;
}

export function splitOptions(args: readonly string[]): SplitLine {
  const words: string[] = [];
  const options = new Map<string, string>();
  const rest = [...args];
  let hasEnded = false;
  let hasLateForce = false;
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (word === "--" && !hasEnded) hasEnded = true;
    else if (word === "-" || !word.startsWith("-") || NEGATIVE_NUMBER.test(word)) words.push(word);
    else if (hasEnded && word === "--force") hasLateForce = true;
    else if (hasEnded) refuse("usage", `${word} follows --, but no argument may begin with -`);
    else {
      const [name, value] = readOption(word, rest);
      if (options.has(name)) refuse("usage", `${name} is given twice`);
      options.set(name, value);
    }
  }
  return { words, options, hasLateForce };
}

/** Takes the option's value from `rest` if it is a separate argument. */
function readOption(word: string, rest: string[]): readonly [name: string, value: string] {
  const [, name = word, joined] = /^(--[^=]+)=(.*)$/s.exec(word) ?? /^(-f)(.+)$/s.exec(word) ?? [];
  if (name === "--wait") {
    if (joined === "") refuse("usage", "--wait= needs a number of seconds");
    return [name, joined ?? ""];
  }
  if (!WITH_VALUE.has(name)) {
    if (joined !== undefined) refuse("usage", `${word} is not supported`);
    return [name === "-h" ? "--help" : name, ""];
  }
  const value = joined ?? rest.shift() ?? "";
  if (value === "" || value.startsWith("-"))
    refuse("usage", `${name} needs a ${name === "-f" ? "file" : "value"}`);
  return [name, value];
}
