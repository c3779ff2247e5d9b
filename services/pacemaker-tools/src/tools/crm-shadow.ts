/**
 * `crm_shadow`: changes are made on a copy of the configuration, and reach the cluster all at once.
 */
import { mkdir, rm } from "node:fs/promises";
import { dirname } from "node:path";
import {
  type XmlElement,
  attribute,
  child,
  emptyCib,
  equalElements,
  makeElement,
  parseXml,
  serializeXml,
  withAttribute,
  withSection,
} from "@quorate/cib";
import { CommandFailure, EXIT, fetchCib } from "@quorate/cli";
import { generalFlags } from "../common-flags.ts";
import { makePatch } from "../diff/make-patch.ts";
import { shadowFile } from "../cib-file/shadow-file.ts";
import {
  type CrmTool,
  type GivenFlags,
  type ToolContext,
  differs,
  refused,
  works,
} from "../tool.ts";

const NO_SHELL = "no shell is started: it says what to type";

const FLAGS = {
  which: works("-w, --which", "the name of the copy that is in use"),
  display: works("-p, --display", "print it"),
  diff: works("-d, --diff", "what it would change in the cluster"),
  file: works("-F, --file", "where it is"),
  edit: refused("-E, --edit", "open it in an editor", 'type: $EDITOR "$(crm_shadow --file)"'),
  create: differs("-c, --create=NAME", "copy the configuration of the cluster", NO_SHELL),
  createEmpty: differs("-e, --create-empty=NAME", "begin with an empty one", NO_SHELL),
  reset: differs("-r, --reset=NAME", "copy the configuration again", NO_SHELL),
  switch: differs("-s, --switch=NAME", "use this copy", NO_SHELL),
  commit: differs(
    "-C, --commit=NAME",
    "give the cluster the configuration of the copy (needs --force)",
    "refused when others have changed the cluster since",
  ),
  delete: works("-D, --delete=NAME", "remove the copy (needs --force)"),
  force: works("-f, --force", "do it although it is dangerous, or the name is taken"),
  batch: works("-b, --batch", "start no shell, which is so anyway"),
  all: refused("-a, --all", "with --commit: the status too", "the cluster keeps its own status"),
  validate: refused("-v, --validate-with=SCHEMA", "of an empty one", "it has the newest one"),
  ...generalFlags("-?, --help"),
} as const;

type Given = GivenFlags<keyof typeof FLAGS>;

const OF_NAMED = ["create", "createEmpty", "reset", "switch", "commit", "delete"] as const;

export const CRM_SHADOW: CrmTool = {
  name: "crm_shadow",
  about: "Makes a copy of the configuration to try changes on, and gives it to the cluster.",
  flags: FLAGS,
  meansCluster: true,
  async run(given: Given, context) {
    const command = OF_NAMED.find((name) => given.has(name));
    if (command === undefined) return showActive(given, context);
    const { env } = context.cli.environment;
    const name = given.value(command) ?? "";
    const shadow = { name, file: shadowFile(name, env) };
    switch (command) {
      case "switch":
        await readShadow(context, shadow);
        return tell(context, shadow);
      case "delete":
        demandForce(given);
        await remove(context, shadow);
        return EXIT.ok;
      case "commit":
        demandForce(given);
        return commit(context, shadow);
      case "create":
      case "createEmpty":
      case "reset":
        return create(given, context, { ...shadow, isEmpty: command === "createEmpty" });
    }
  },
};

interface Shadow {
  readonly name: string;
  readonly file: string;
}

async function showActive(given: Given, context: ToolContext): Promise<number> {
  const { cli } = context;
  const name = cli.environment.env["CIB_shadow"] ?? "";
  if (name === "") throw new CommandFailure(EXIT.notFound, "no shadow CIB is in use");
  const shadow = { name, file: shadowFile(name, cli.environment.env) };
  if (given.has("file")) cli.print(shadow.file);
  else if (given.has("display")) {
    cli.environment.write(serializeXml(await readShadow(context, shadow), { indent: true }));
  } else if (given.has("diff")) {
    const { root } = await fetchCib(await cli.client());
    const patch = makePatch(root, await readShadow(context, shadow), { versions: true });
    if (patch === null) return EXIT.ok;
    cli.environment.write(serializeXml(patch, { indent: true }));
    return EXIT.error; // as with `diff`: they differ
  } else cli.print(name);
  return EXIT.ok;
}

async function create(
  given: Given,
  context: ToolContext,
  { isEmpty, ...shadow }: Shadow & { readonly isEmpty: boolean },
): Promise<number> {
  const { cli } = context;
  const isThere = await cli.environment.readFile(shadow.file).then(
    () => true,
    () => false,
  );
  if (isThere && !given.has("force") && !given.has("reset")) {
    const message = `there is a shadow CIB ${shadow.name} already: --force replaces it`;
    throw new CommandFailure(EXIT.exists, message);
  }
  if (!isThere && given.has("reset")) await readShadow(context, shadow);
  const { root } = isEmpty ? emptyCib() : await fetchCib(await cli.client());
  await write(context, shadow, root);
  return tell(context, shadow);
}

async function commit(context: ToolContext, shadow: Shadow): Promise<number> {
  const { cli } = context;
  const wanted = await readShadow(context, shadow);
  const base = await readShadow(context, { ...shadow, file: baseOf(shadow) });
  const client = await cli.client();
  context.actsAs("cib replace");
  const { root } = await fetchCib(client, { latest: true });
  const isNew = configurationOf(base).children.every(({ children }) => children.length === 0);
  if (!isNew && !equalElements(configurationOf(root), configurationOf(base))) {
    const message =
      `the cluster was changed since ${shadow.name} was made. crm_shadow --diff shows how they differ; ` +
      `cibadmin --replace -o configuration -x ${shadow.file} takes the copy in spite of it`;
    throw new CommandFailure(EXIT.old, message);
  }
  // With the version that was looked at, so that nobody's change in the meantime is lost
  const document = withSection(withSection(root, configurationOf(wanted)), makeElement("status"));
  const xml = serializeXml(document);
  const operation = { kind: "replace", section: "all", xml, force: false } as const;
  await client.cibApply(operation, cli.environment.user);
  await write(context, shadow, (await fetchCib(client, { latest: true })).root);
  cli.print("Now unset the CIB_shadow variable:\n  unset CIB_shadow");
  return EXIT.ok;
}

/** The copy, and beside it what it began with. */
async function write({ cli }: ToolContext, shadow: Shadow, root: XmlElement): Promise<void> {
  const text = serializeXml(withAttribute(root, "dc-uuid", null), { indent: true });
  await mkdir(dirname(shadow.file), { recursive: true, mode: 0o700 });
  await cli.environment.replaceFile(baseOf(shadow), text);
  await cli.environment.replaceFile(shadow.file, text);
}

async function remove(context: ToolContext, shadow: Shadow): Promise<void> {
  await readShadow(context, shadow);
  await rm(shadow.file);
  await rm(baseOf(shadow), { force: true });
}

function baseOf({ file }: Shadow): string {
  return `${file}.base`;
}

async function readShadow({ cli }: ToolContext, { name, file }: Shadow): Promise<XmlElement> {
  const text = await cli.environment.readFile(file).catch(() => null);
  if (text === null) {
    const message = `there is no shadow CIB ${name}. Make it: crm_shadow --create=${name}`;
    throw new CommandFailure(EXIT.notFound, message);
  }
  const parsed = parseXml(text);
  if (parsed.ok && attribute(parsed.value, "epoch") !== null) return parsed.value;
  throw new CommandFailure(EXIT.badData, `${file} holds no CIB`);
}

function configurationOf(root: XmlElement): XmlElement {
  return child(root, "configuration") ?? makeElement("configuration");
}

function demandForce(given: Given): void {
  if (given.has("force")) return;
  throw new CommandFailure(EXIT.usage, "this is dangerous, and needs --force");
}

function tell({ cli }: ToolContext, { name }: Shadow): number {
  cli.print(`To use the shadow CIB ${name}, type:\n  export CIB_shadow=${name}`);
  return EXIT.ok;
}
