/**
 * Builds the steps that test a command line that accesses an attribute. Before a query, the
 * attribute is set. After an update or a deletion, a query checks the result.
 */
import { expandCall } from "./fill-command-placeholders.ts";

export interface Step {
  readonly words: readonly string[];
  readonly code: number;
  readonly output: RegExp;
}

const NO_SUCH = 105;
const NOTHING = /^$/;
const SET = /^(?:-v|-B|--update|--update-both)(?:=|$)/;
const REMOVE = /^(?:-D|--delete|--delete-attr)$/;
const ASK = /^(?:-G|-Gq|--query|--get-value)$/;
const QUIET = /^(?:-q|-Gq|--quiet)$/;

export function isAttributeCall(call: string): boolean {
  return /^(?:attrd_updater|crm_attribute|crm_master) /.test(call);
}

export function attributeSteps(call: string): readonly Step[] {
  const words = expandCall(call);
  const isUpdater = words[0] === "attrd_updater";
  const isSet = (word: string): boolean => SET.test(word) || (isUpdater && word === "-U");
  const isAsk = (word: string): boolean => ASK.test(word) || (isUpdater && word === "-Q");
  const isQuiet = (word: string): boolean => QUIET.test(word) || (!isUpdater && word === "-Q");
  const isDelay = (word: string): boolean => isUpdater && /^(?:-d|--delay)$/.test(word);
  const attribute = words.flatMap((word, at) => {
    const before = words[at - 1] ?? "";
    const isValue = (isSet(before) && !before.includes("=")) || isDelay(before);
    if (isValue || before === "--default" || word === "--default" || isDelay(word)) return [];
    const isCommand = [isSet, isAsk, isQuiet].some((test) => test(word)) || REMOVE.test(word);
    if (isCommand || word === "--update-delay") return [];
    if (word === "-P") return ["-n"];
    return [before === "-P" ? "tried" : word];
  });
  const ask = isUpdater ? ["-Q"] : ["-G", "-q"];
  const expectedOutput = isUpdater ? /value="5"\n$/ : /^5\n$/;
  const setting = { words: [...attribute, "-v", "5"], code: 0, output: NOTHING };
  const found = { words: [...attribute, ...ask], code: 0, output: expectedOutput };
  const changes = { words, code: 0, output: /^/ };
  if (words.some(isSet)) return [changes, found];
  if (words.includes("--update-delay")) return [setting, changes, found];
  if (words.some((word) => REMOVE.test(word))) {
    return [setting, changes, { ...found, code: NO_SUCH, output: NOTHING }];
  }
  const answer = words.some(isQuiet) ? /^5\n$/ : /(?:^scope=\w+ {2}name=\S+ value=5|value="5")\n$/;
  return [setting, { words, code: 0, output: answer }];
}
