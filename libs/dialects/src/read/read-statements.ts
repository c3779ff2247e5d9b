/**
 * Parses crmsh statements into CIB elements. In these elements, ids are not generated yet, and
 * groups and clones refer to their members by id instead of containing them. A `define` intent
 * then applies the statements to a CIB.
 */
import { type XmlElement, parseXml } from "@quorate/cib";
import { type Issue, type Place, type Result, err, ok } from "@quorate/core";
import type { Statement } from "@quorate/operations";
import { elementAt } from "./element-with-source-position.ts";
import { readAlert } from "./read-alert.ts";
import { readColocation, readLocation, readOrder, readTicket } from "./read-constraint.ts";
import { readMonitor } from "./read-operation.ts";
import { readNode, readOptionSet, readTag, readTopology } from "./read-options.ts";
import { readReference, ROLE } from "./read-resource-sets.ts";
import { readContainer, readPrimitive } from "./read-resource.ts";
import { type StatementText, splitText, wordsOfArguments } from "./tokenize.ts";
import { pcsIssue } from "./detect-pcs.ts";
import { StatementError, WordReader, unknownStatement } from "./word-reader.ts";
import type { Word } from "./keywords.ts";
import { readRules } from "./read-rule.ts";

export interface ReadStatements {
  readonly statements: readonly Statement[];
  /**
   * The warnings, and at most one error per statement. If there is no error, `statements` is
   * complete.
   */
  readonly issues: readonly Issue[];
}

/** The maximum length of the input text. As XML, that is about as much as a cluster accepts. */
const LENGTH_MAX = 6 * 1_048_576;

export function readStatements(text: string): ReadStatements {
  if (text.length > LENGTH_MAX) {
    const message = `the text has ${text.length} characters; the limit is ${LENGTH_MAX}`;
    return { statements: [], issues: [{ severity: "error", path: "", place: null, message }] };
  }
  const ofPcs = pcsIssue(text);
  if (ofPcs !== null) return { statements: [], issues: [ofPcs] };
  const split = splitText(text);
  return readAll(split.statements, split.issues);
}

/**
 * Parses command-line arguments as the tokens of one statement. If there is only one argument and
 * it contains whitespace, the argument is tokenized like the text of a file.
 */
export function readArguments(args: readonly string[]): ReadStatements {
  const [first = "", ...others] = args;
  if (first === "pcs") return readStatements(args.join(" "));
  if (others.length === 0 && /\s/.test(first.trim())) return readStatements(first);
  const words = wordsOfArguments(args);
  const isXml = first.toLowerCase() === "xml";
  return readAll([{ words, xml: isXml ? others.join(" ") : null }], []);
}

/** Parses the arguments `rule ... [rule ...]` of a command. Returns the rules, or the error. */
export function readRuleArguments(args: readonly string[]): Result<readonly XmlElement[], Issue> {
  const words = new WordReader(wordsOfArguments(args));
  try {
    const rules = readRules(words);
    words.end("rule or the end of the statement", ["rule"]);
    return ok(rules);
  } catch (error) {
    if (!(error instanceof StatementError)) throw error;
    return err(error.issue());
  }
}

/**
 * The maximum number of errors to report. Parsing then stops, because the text is probably not in
 * crmsh syntax.
 */
const ERRORS_MAX = 20;

function readAll(texts: readonly StatementText[], found: readonly Issue[]): ReadStatements {
  const issues = found.slice(0, ERRORS_MAX);
  const statements: Statement[] = [];
  for (const text of texts) {
    if (issues.filter(({ severity }) => severity === "error").length >= ERRORS_MAX) break;
    if (text.xml !== null) {
      statements.push(...readXml(text.words[0] as Word, text.xml, issues));
      continue;
    }
    const words = new WordReader(text.words);
    try {
      const statement = readStatement(words);
      issues.push(...words.warnings);
      if (statement !== null) statements.push(statement);
    } catch (error) {
      if (!(error instanceof StatementError)) throw error;
      issues.push(error.issue());
    }
  }
  return { statements, issues };
}

/**
 * Matches commands that matter only at an interactive crmsh prompt. The parser ignores these
 * commands, because the whole text is applied at once.
 */
const SESSION_WORDS = /^(?:configure|commit|verify|show|up|end|cd|exit|quit|bye|eof)$/i;

/** Unsupported crmsh commands, each with advice on what to do instead. */
const UNSUPPORTED_ADVICE: Readonly<Record<string, string>> = {
  edit: "save the output of configure show, edit it, and apply it with configure load push FILE",
  rename: "run it as a separate command: configure rename OLD NEW",
  erase: "use delete ID, or configure load push FILE to keep only the file's contents",
  save: "run configure show > FILE",
  load: "run it as a separate command: configure load update FILE",
  filter: "save the output of configure show, edit it, and apply it with configure load push FILE",
  ptest: "quorate simulate shows what would happen",
  simulate: "quorate simulate shows what would happen",
  upgrade: "a running cluster always uses the newest schema",
};

/**
 * Maps the crmsh statements that can be given only as `xml <...>` to the name of their XML element.
 */
const AS_XML: Readonly<Record<string, string>> = {
  bundle: "bundle",
  acl_target: "acl_target",
  acl_group: "acl_group",
  role: "acl_role",
  user: "acl_target",
};

function readStatement(words: WordReader): Statement | null {
  const word = words.take("a statement");
  const name = word.text.toLowerCase();
  if (name === "configure" && words.peek() !== null) return readStatement(words);
  if (SESSION_WORDS.test(name)) {
    skipSessionArguments(name, words);
    return null;
  }
  const define = (element: XmlElement): Statement => {
    words.end("the end of the statement");
    return { kind: "define", element, word };
  };
  switch (name) {
    case "primitive":
      return define(readPrimitive(words, "primitive"));
    case "rsc_template":
      return define(readPrimitive(words, "template"));
    case "group":
    case "clone":
    case "master":
      return define(readContainer(words, name));
    case "ms":
      return define(readContainer(words, "master"));
    case "location":
      return define(readLocation(words));
    case "colocation":
    case "collocation":
      return define(readColocation(words));
    case "order":
      return define(readOrder(words));
    case "rsc_ticket":
      return define(readTicket(words));
    case "node":
      return define(readNode(words));
    case "property":
      return define(readOptionSet(words, "cluster_property_set"));
    case "rsc_defaults":
    case "op_defaults": {
      const set = readOptionSet(words, "meta_attributes");
      return define(elementAt(name, { children: [set], place: set.place }));
    }
    case "alert":
      return define(readAlert(words));
    case "tag":
      return define(readTag(words));
    case "fencing_topology":
    case "fencing-topology":
      return define(readTopology(words));
    case "monitor":
      return readMonitorStatement(words);
    case "modgroup":
      return readGroupChange(words);
    case "set": {
      const [path, value] = [words.take("ID.NAME"), words.take("a value")];
      words.end("the end of the statement");
      return { kind: "set", path, value: value.text };
    }
    case "delete":
      return { kind: "delete", ids: [words.take("an id to delete"), ...words.takeAll()] };
    case "xml":
      return words.fail("an element such as <primitive ...> after xml");
    default:
      if (Object.hasOwn(UNSUPPORTED_ADVICE, name)) {
        throw new StatementError(
          `${name} is not supported as a statement: ${UNSUPPORTED_ADVICE[name]}`,
          word.place,
        );
      }
      if (!Object.hasOwn(AS_XML, name)) throw unknownStatement(word);
      throw new StatementError(
        `${name} is supported only as XML: write xml <${AS_XML[name]} ...>`,
        word.place,
      );
  }
}

/** Accepts only the arguments that crmsh has, so that no statement on the same line is dropped. */
function skipSessionArguments(name: string, words: WordReader): void {
  if (name === "show") words.takeAll();
  if (name === "cd") words.takeMatch(/./);
  if (name === "commit") for (const word of ["force", "replace", "force"]) words.takeWord(word);
  words.end(`the end of the line after ${name}`);
}

function readMonitorStatement(words: WordReader): Statement {
  const resource = words.take("RESOURCE or RESOURCE:ROLE");
  const { id, qualifier } = readReference(resource, ROLE);
  const operation = readMonitor(words, qualifier);
  words.end("the end of the statement");
  return { kind: "monitor", resource: { ...resource, text: id }, operation };
}

function readGroupChange(words: WordReader): Statement {
  const group = words.take("the id of a group").text;
  const isAdded = words.takeWord("add");
  if (!isAdded && !words.takeWord("remove")) words.fail("add or remove", ["add", "remove"]);
  const member = words.take("the id of a resource");
  const side = (["after", "before"] as const).find((one) => isAdded && words.takeWord(one));
  const position = side && { side, id: words.take("the id of a resource in the group").text };
  words.end("the end of the statement");
  return { kind: "regroup", change: { group, member, isAdded, position: position ?? null } };
}

function readXml(word: Word, xml: string, issues: Issue[]): Statement[] {
  const parsed = parseXml(xml);
  const above = (word.place?.line ?? 1) - 1;
  const moved = (place: Place | null): Place | null =>
    place === null ? null : { ...place, line: place.line + above };
  const movedElement = (element: XmlElement): XmlElement => ({
    ...element,
    children: element.children.map(movedElement),
    place: moved(element.place),
  });
  if (parsed.ok) return [{ kind: "define", element: movedElement(parsed.value), word }];
  issues.push(...parsed.error.map((issue) => ({ ...issue, place: moved(issue.place) })));
  return [];
}
