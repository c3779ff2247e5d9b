/** `cibadmin`: reads and changes the CIB. */
import {
  SCHEMA_NAME,
  type XmlElement,
  XpathError,
  type XpathMatch,
  attribute,
  child,
  descendants,
  emptyCib,
  findByXpath,
  makeElement,
  pathOf,
  readVersion,
  sameIdentity,
  serializeXml,
  withAttribute,
  withAttributes,
  withChildren,
  withVersion,
} from "@quorate/cib";
import { CommandFailure, EXIT, withTimeout } from "@quorate/cli";
import { QuorateError } from "@quorate/core";
import { md5Hex } from "@quorate/ocf";
import type { CibOperation, CibSection } from "@quorate/wire";
import { type ChangeSource, sendChange } from "../../../targets/check/send-change.ts";
import { upgradeCibFile } from "../../../targets/cib-file/cib-file-client.ts";
import { generalFlags } from "../common-flags.ts";
import { applyPatch } from "../diff/apply-patch.ts";
import { hasIncrement, untilCounted, withSums } from "./increments.ts";
import {
  type CrmTool,
  type GivenFlags,
  type ToolContext,
  type Usage,
  differs,
  refused,
  works,
} from "../tool.ts";
import { featureText } from "./pacemakerd.ts";
import { nodeIds } from "../mon/view.ts";
import { withNodeIds } from "../../../targets/cib-file/node-number.ts";
import type { Work } from "../output.ts";
import { type Input, parseInput, readInput } from "../xml-input.ts";

const OWN_RIGHTS = "commands run with the caller's permissions; see docs/security.md";

const FLAGS = {
  query: works("-Q, --query", "print the CIB, or a part of it"),
  replace: works("-R, --replace", "replace the CIB, a section or an element"),
  modify: works("-M, --modify", "merge elements into the CIB by name and id"),
  create: works("-C, --create", "add an element to a section"),
  delete: differs(
    "-D, --delete",
    "remove the first element that has these attributes",
    "a live cluster refuses to delete status entries that several nodes share: see crm_resource --refresh",
  ),
  deleteAll: works("-d, --delete-all", "with --xpath: remove all that match (needs --force)"),
  patch: differs(
    "-P, --patch",
    "apply a patch of crm_diff",
    "the patch's `num_updates` is ignored, because every monitor changes it",
  ),
  erase: works("-E, --erase", "remove the whole configuration (needs --force)"),
  upgrade: differs(
    "-u, --upgrade",
    "upgrade the configuration to the newest schema (needs --force)",
    "a live cluster always uses the newest schema",
  ),
  empty: works("-a, --empty[=SCHEMA]", "print an empty CIB"),
  md5: works("-5, --md5-sum", "print the digest of the given XML"),
  section: differs(
    "-o, --scope=SECTION",
    "limit the command to this section of the CIB",
    "a section that does not exist is refused; Pacemaker prints everything",
    "--obj_type=SECTION",
  ),
  xpath: differs(
    "-A, --xpath=PATH",
    "select elements by XPath; with --scope, only those in that section",
    "only paths with attribute conditions, `and`, `or`, `not`, `contains` and `starts-with` are supported; an attribute selects its element, except for deletion",
  ),
  nodePath: works(
    "-e, --node-path",
    "with --xpath: print the paths of the matches",
    "--get-node-path",
  ),
  noChildren: works("-n, --no-children", "print an element without its children"),
  file: works("-x, --xml-file=FILE", "read the XML from this file (- for standard input)"),
  text: works("-X, --xml-text=XML", "use this XML text"),
  pipe: works("-p, --xml-pipe", "read the XML from standard input"),
  allowCreate: works("-c, --allow-create", "with --modify: create missing elements"),
  score: differs(
    "--score",
    "with --modify: add `NAME++` and `NAME+=N` as scores",
    "unset values count as 0; without this flag, sums may exceed 1000000",
  ),
  force: works("-f, --force", "allow a dangerous command or an outdated document"),
  local: works("-l, --local", "query this node's copy (always the case)"),
  sync: works("-s, --sync-call", "wait until the change is applied (always the case)"),
  timeout: differs(
    "-t, --timeout=SECONDS",
    "wait at most this long for a reply",
    "the maximum is 5 s for a query and 15 s for a change",
  ),
  bump: refused(
    "-B, --bump",
    "increment the epoch",
    "every configuration change increments the epoch",
  ),
  md5Versioned: refused(
    "-6, --md5-sum-versioned",
    "print the versioned digest used between Pacemaker nodes",
    "compare documents with crm_diff, or with -5",
  ),
  access: refused("-S, --show-access[=FORM]", "mark what a user may do", OWN_RIGHTS),
  user: refused("-U, --user=USER", "run as this user", OWN_RIGHTS),
  features: differs(
    "-!",
    "show the version and features",
    "only the features that scripts check are listed",
  ),
  node: refused(
    "-N, --node=NODE",
    "send the command to this node",
    "select the node with QUORATE_SOCKET=HOST:PORT",
  ),
  ...generalFlags("-?, --help"),
} as const;

type Given = GivenFlags<keyof typeof FLAGS>;

const COMMANDS: Readonly<Record<string, Work<Given>>> = {
  query,
  replace: (given, context) => change("replace", given, context),
  modify: (given, context) => change("modify", given, context),
  create: (given, context) => change("create", given, context),
  delete: remove,
  deleteAll: remove,
  patch,
  erase,
  upgrade,
  empty: printEmpty,
  md5: printDigest,
};
type Command = keyof typeof FLAGS;

const SECTIONS: readonly CibSection[] = [
  "configuration",
  "nodes",
  "resources",
  "constraints",
  "crm_config",
  "rsc_defaults",
  "op_defaults",
  "acls",
  "fencing-topology",
  "tags",
  "alerts",
  "status",
];

const SCOPED: readonly Command[] = ["query", "create", "modify", "replace", "delete", "deleteAll"];
const WITH_INPUT: readonly Command[] = ["create", "modify", "replace", "delete", "patch", "md5"];

const USAGE: Usage<keyof typeof FLAGS> = {
  commands: [...(Object.keys(COMMANDS) as Command[]), "features"],
  only: {
    section: SCOPED,
    xpath: SCOPED,
    nodePath: ["query"],
    noChildren: ["query"],
    file: WITH_INPUT,
    text: WITH_INPUT,
    pipe: WITH_INPUT,
    score: ["modify"],
    allowCreate: ["modify", "create", "replace"],
  },
  exclusive: [["file", "text", "pipe"]],
};

export const CIBADMIN: CrmTool = {
  name: "cibadmin",
  about: "Reads and changes the configuration of the cluster, the CIB.",
  flags: FLAGS,
  usage: USAGE,
  async run(given: Given, context, command) {
    if (given.has("features")) {
      context.cli.print(featureText(context.version));
      return EXIT.ok;
    }
    if (command === "") {
      throw new CommandFailure(EXIT.usage, "no command given. See cibadmin --help");
    }
    const isReading = ["query", "empty", "md5"].includes(command);
    context.actsAs(`cib ${isReading ? "query" : command}`);
    const seconds = secondsOf(given);
    const work = COMMANDS[command]!(given, context);
    return seconds === null ? work : within(seconds, work);
  },
};

function secondsOf(given: Given): number | null {
  const text = given.value("timeout");
  if (text === null) return null;
  const seconds = Number(text);
  if (seconds > 0) return seconds;
  throw new CommandFailure(EXIT.usage, `--timeout=${text}: expected a number of seconds`);
}

async function within(seconds: number, work: Promise<number>): Promise<number> {
  const exit = await withTimeout(seconds * 1_000, work);
  if (exit !== null) return exit;
  throw new QuorateError("QUORATE_TIMEOUT", `no answer within ${seconds} s`);
}

async function query(given: Given, { cli }: ToolContext): Promise<number> {
  const section = sectionOf(given);
  const path = given.value("xpath");
  const { xml } = await (await cli.client()).cibQuery(path === null ? (section ?? "all") : "all");
  const root = parseInput({ text: xml, name: "the CIB" });
  const found = path === null ? [{ element: root, parent: null }] : matches(root, path, given);
  if (found.length === 0) throw nothing(`nothing matches ${path}`);
  if (given.has("nodePath")) {
    for (const match of found) cli.print(pathOf(match));
    return EXIT.ok;
  }
  const elements = found.map(({ element }) =>
    given.has("noChildren") ? withChildren(element, []) : element,
  );
  const [first] = elements;
  const shown = elements.length > 1 ? makeElement("xpath-query", {}, elements) : first!;
  cli.environment.write(serializeXml(shown, { indent: true }));
  return EXIT.ok;
}

/** Returns the section given with --scope, or null if there is none. */
function sectionOf(given: Given): CibSection | null {
  const name = given.value("section");
  if (name === null) return null;
  if (name === "cib" || name === "all") return "all";
  const found = SECTIONS.find((section) => section === name);
  if (found !== undefined) return found;
  throw new CommandFailure(
    EXIT.usage,
    `no section ${name}. Valid sections: ${SECTIONS.join(", ")}`,
  );
}

function matches(root: XmlElement, path: string, given: Given): readonly XpathMatch[] {
  const section = sectionOf(given);
  // A deletion by the path of an attribute must not delete the whole element
  const takesAttributes = !given.has("delete") && !given.has("deleteAll");
  try {
    const byId = withNodeIds(path, nodeIds({ root }).values());
    const found = findByXpath(root, byId, { takesAttributes });
    if (section === null) return found;
    const inside = new Set(elementsIn(root, section));
    return found.filter(({ element }) => inside.has(element));
  } catch (error) {
    if (!(error instanceof XpathError)) throw error;
    throw new CommandFailure(EXIT.usage, `--xpath=${path}: ${error.message}`);
  }
}

async function queryRoot({ cli }: ToolContext): Promise<XmlElement> {
  const { xml } = await (await cli.client()).cibQuery("all");
  return parseInput({ text: xml, name: "the CIB" });
}

function nothing(message: string): CommandFailure {
  return new CommandFailure(EXIT.notFound, message);
}

async function printEmpty(given: Given, { cli }: ToolContext): Promise<number> {
  const { root } = emptyCib();
  const named = { epoch: "1", "validate-with": given.value("empty") ?? SCHEMA_NAME };
  cli.environment.write(serializeXml(withAttributes(root, named), { indent: true }));
  return EXIT.ok;
}

/** Prints the digest that Pacemaker computes for a CIB on disk. */
async function printDigest(given: Given, context: ToolContext): Promise<number> {
  const { text, name } = await inputOf(given, context);
  context.cli.print(md5Hex(` ${serializeXml(parseInput({ text, name }))}\n`));
  return EXIT.ok;
}

async function inputOf(given: Given, context: ToolContext): Promise<Input> {
  const input = await readInput(given, context);
  if (input !== null) return input;
  throw new CommandFailure(EXIT.usage, "no XML given. Use -x FILE, -X XML or -p");
}

function refuseUnforced(given: Given, danger: string): void {
  if (given.has("force")) return;
  const message = `${danger}. Nothing was changed; add --force to proceed`;
  throw new CommandFailure(EXIT.unsafe, message);
}

async function erase(given: Given, context: ToolContext): Promise<number> {
  const copy = "Keep a copy first: cibadmin -Q > FILE";
  refuseUnforced(given, `this removes the whole configuration and stops all resources. ${copy}`);
  const { root } = emptyCib();
  return send({ kind: "replace", section: "all", xml: serializeXml(root), force: true }, context);
}

async function upgrade(given: Given, { cli, cibFile }: ToolContext): Promise<number> {
  refuseUnforced(given, "an older Pacemaker may not accept the upgraded configuration");
  if (cibFile !== null) await upgradeCibFile(cibFile, cli.environment);
  return EXIT.ok;
}

async function patch(given: Given, context: ToolContext): Promise<number> {
  const { text, name } = await inputOf(given, context);
  const root = await queryRoot(context);
  const patched = applyPatch(root, parseInput({ text, name }));
  if (!patched.ok) {
    const exit = patched.error.isOld ? EXIT.old : EXIT.configuration;
    throw new CommandFailure(exit, `${name}: ${patched.error.message}`);
  }
  // Send the CIB version that was read earlier, so that the cluster rejects the operation if the
  // configuration has changed since
  const xml = serializeXml(withVersion(patched.value, readVersion(root)).root);
  return send({ kind: "replace", section: "all", xml, force: false }, context, {
    name,
    exact: true,
  });
}

async function send(
  operation: CibOperation,
  { cli, cibFile }: ToolContext,
  source: Partial<Pick<ChangeSource, "name" | "exact">> = {},
): Promise<number> {
  await sendChange(cli, operation, { name: "the CIB", ...source, isLive: cibFile === null });
  return EXIT.ok;
}

/**
 * Deletes the elements that match the XPath or all given attributes. It is not an error if nothing
 * matches.
 */
async function remove(given: Given, context: ToolContext): Promise<number> {
  const isAll = given.has("deleteAll");
  const { cli } = context;
  const path = given.value("xpath");
  if (isAll) {
    if (path === null) throw new CommandFailure(EXIT.usage, "--delete-all needs --xpath");
    refuseUnforced(given, "this removes everything that matches");
  }
  if (path !== null && (given.has("text") || given.has("file") || given.has("pipe"))) {
    throw new CommandFailure(EXIT.usage, "name what to delete with --xpath or with XML, not both");
  }
  const scope = sectionOf(given);
  const pattern = path === null ? parseInput(await inputOf(given, context)) : null;
  const root = await queryRoot(context);
  const found = (
    pattern === null
      ? matches(root, path ?? "", given).map(({ element }) => element)
      : elementsIn(root, scope).filter((element) => isLike(element, pattern))
  ).slice(0, isAll ? undefined : 1);
  if (found.length === 0) {
    cli.environment.writeError("cibadmin: no matching element: nothing was removed\n");
    return EXIT.ok;
  }
  const unnamed = found.find((element) => attribute(element, "id") === null);
  if (unnamed !== undefined) {
    const message = `<${unnamed.name}> has no id, and cannot be removed by itself. Replace its parent element`;
    throw new CommandFailure(EXIT.usage, message);
  }
  const names = found.map(({ name, attributes }) =>
    makeElement(name, { id: attributes["id"] ?? "" }),
  );
  const status = child(root, "status");
  const ofStatus = new Set(status === null ? [] : descendants(status));
  const section = found.every((one) => ofStatus.has(one)) ? "status" : "configuration";
  const home = scopeOf(root, section) ?? root;
  if (isShared(home, found)) return removeHere(context, { section, home, found });
  return send(
    { kind: "delete", section, xml: serializeXml(makeElement(section, {}, names)) },
    context,
  );
}

/**
 * True if deleting the `found` elements by element name and id would also delete other elements.
 * For example, a resource's history has the same id on every node.
 */
function isShared(home: XmlElement, found: readonly XmlElement[]): boolean {
  const all = new Set(descendants(home));
  if (!found.every((one) => all.has(one))) return false;
  const meant = new Set(found);
  return [...all].some((one) => !meant.has(one) && found.some((other) => sameIdentity(other, one)));
}

interface Removal {
  readonly section: "configuration" | "status";
  readonly home: XmlElement;
  readonly found: readonly XmlElement[];
}

/**
 * Deletes exactly the matched elements. To do so, finds their innermost ancestor that has a unique
 * identity, and replaces that ancestor with a copy without the matched elements.
 */
async function removeHere(
  context: ToolContext,
  { section, home, found }: Removal,
): Promise<number> {
  if (section === "status" && context.cibFile === null) {
    // Refuse, because replacing part of a live cluster's status section would lose operation
    // results that nodes report concurrently.
    const instead = "crm_resource --refresh -r RESOURCE -N NODE clears the history on one node";
    throw new CommandFailure(
      EXIT.usage,
      `nothing was removed: other nodes have the same entry. ${instead}`,
    );
  }
  const all = [...descendants(home)];
  const isAround = (one: XmlElement): boolean => {
    const inside = new Set(descendants(one));
    return !found.includes(one) && found.every((meant) => inside.has(meant));
  };
  const isOnly = (one: XmlElement): boolean =>
    attribute(one, "id") !== null && all.filter((other) => sameIdentity(other, one)).length === 1;
  const around = all.findLast((one) => isAround(one) && isOnly(one)) ?? home;
  const xml = serializeXml(without(around, found));
  return send({ kind: "replace", section, xml, force: false }, context, { exact: true });
}

function without(element: XmlElement, gone: readonly XmlElement[]): XmlElement {
  const left = element.children.filter((inner) => !gone.includes(inner));
  return withChildren(
    element,
    left.map((inner) => without(inner, gone)),
  );
}

function isLike(element: XmlElement, pattern: XmlElement): boolean {
  return (
    element.name === pattern.name &&
    Object.entries(pattern.attributes).every(([name, value]) => attribute(element, name) === value)
  );
}

function scopeOf(root: XmlElement, section: CibSection | null): XmlElement | null {
  if (section === null || section === "all") return root;
  if (section === "configuration" || section === "status") return child(root, section);
  return child(child(root, "configuration") ?? root, section);
}

/** Returns the section's element and all elements in it. A missing section has none. */
function elementsIn(root: XmlElement, section: CibSection | null): readonly XmlElement[] {
  const scope = scopeOf(root, section);
  return scope === null ? [] : [...descendants(scope)];
}

async function change(
  kind: "create" | "modify" | "replace",
  given: Given,
  context: ToolContext,
): Promise<number> {
  const input = partOf(await inputOf(given, context), sectionOf(given));
  const xml = parseInput(input);
  const force = given.has("force");
  const path = given.value("xpath");
  if (kind === "replace" && xml.name === "cib" && (path === null || /^\/\/?cib$/.test(path))) {
    const operation: CibOperation = { kind, section: "all", xml: input.text, force };
    return send(operation, context, { name: input.name });
  }
  if (kind === "modify" && hasIncrement(xml))
    return increment(given, context, { xml, name: input.name });
  const root = await queryRoot(context);
  const target = targetOf(given, root);
  const operation = operationOf(kind, { given, root, target, xml, text: input.text });
  return send(operation, context, { name: input.name });
}

function increment(
  given: Given,
  context: ToolContext,
  input: { readonly xml: XmlElement; readonly name: string },
): Promise<number> {
  return untilCounted(context, (root, guard) => {
    const target = targetOf(given, root);
    const present =
      target ?? elementsIn(root, sectionOf(given)).find((one) => sameIdentity(one, input.xml));
    const xml = withSums(input.xml, present, { asScores: given.has("score") });
    const operation = operationOf("modify", { given, root, target, xml, text: serializeXml(xml) });
    const source = { name: input.name, isLive: context.cibFile === null, guard };
    return sendChange(context.cli, operation, source).then(() => EXIT.ok);
  });
}

/** Returns the first match of --xpath, or null without that flag. */
function targetOf(given: Given, root: XmlElement): XmlElement | null {
  const path = given.value("xpath");
  if (path === null) return null;
  const [match] = matches(root, path, given);
  if (match === undefined) throw nothing(`nothing matches ${path}`);
  return match.element;
}

/**
 * If `--scope` names a section and the input is a whole CIB, returns only that section of the
 * input.
 */
function partOf(input: Input, section: CibSection | null): Input {
  const root = parseInput(input);
  if (root.name !== "cib" || section === null || section === "all") return input;
  const part = scopeOf(root, section);
  if (part === null) throw nothing(`${input.name} has no ${section}`);
  return { text: serializeXml(part, { indent: true }), name: `${section} of ${input.name}` };
}

interface Change {
  readonly given: Given;
  readonly root: XmlElement;
  /** The element matched by --xpath, if any. */
  readonly target: XmlElement | null;
  readonly xml: XmlElement;
  /** The element `xml` as text, in the user's own formatting where possible. */
  readonly text: string;
}

function operationOf(kind: "create" | "modify" | "replace", change: Change): CibOperation {
  const { given, root, target, xml, text } = change;
  const section = sectionOf(given);
  const allowCreate = given.has("allowCreate");
  if (kind === "create") return creation(section, change);
  if (target !== null && !sameIdentity(target, xml)) {
    const id = attribute(target, "id");
    const isNamed = xml.name === target.name && attribute(xml, "id") === null && id !== null;
    if (!isNamed) {
      const what = `<${target.name}${id === null ? "" : ` id="${id}"`}>`;
      const message = `--xpath found ${what}, but the XML is a different element: give it the same name and id`;
      throw new CommandFailure(EXIT.usage, message);
    }
    const named = serializeXml(withAttribute(xml, "id", id));
    const where = { section: homeOf(root, target), xml: named };
    return kind === "modify"
      ? { kind, ...where, allowCreate }
      : { kind, ...where, force: given.has("force") };
  }
  if (kind === "modify") {
    const home =
      section ?? (xml.name === "cib" ? "all" : (homeOfLike(root, xml) ?? "configuration"));
    return { kind, section: home, xml: text, allowCreate };
  }
  const home = section ?? homeOfLike(root, xml);
  if (home === null) throw nothing(`the CIB has no such <${xml.name}>`);
  return { kind, section: home, xml: text, force: given.has("force") };
}

function creation(section: CibSection | null, { root, target, text }: Change): CibOperation {
  if (target !== null) {
    const home = homeOf(root, target);
    const parentId = target === scopeOf(root, home) ? null : attribute(target, "id");
    if (parentId === null && target !== scopeOf(root, home)) {
      throw new CommandFailure(
        EXIT.usage,
        `<${target.name}> has no id: nothing can be added to it`,
      );
    }
    return { kind: "create", section: home, xml: text, parentId };
  }
  if (section === null) throw nothing("no section given. Name it with -o, such as -o resources");
  return { kind: "create", section, xml: text, parentId: null };
}

/** Returns the innermost CIB section that contains the element. */
function homeOf(root: XmlElement, element: XmlElement): CibSection {
  const inner = SECTIONS.filter((name) => name !== "configuration");
  return (
    [...inner, "configuration" as const].find((name) => elementsIn(root, name).includes(element)) ??
    "all"
  );
}

function homeOfLike(root: XmlElement, xml: XmlElement): CibSection | null {
  const found = [...descendants(root)].find((element) => sameIdentity(element, xml));
  return found === undefined ? null : homeOf(root, found);
}
