/** `crm_shadow`: stages changes in a copy of the configuration and commits them together. */
import { mkdir, rm } from "node:fs/promises";
import { dirname } from "node:path";
import {
  type XmlElement,
  attribute,
  configurationOf,
  emptyCib,
  equalElements,
  makeElement,
  parseXml,
  serializeXml,
  withAttribute,
  withSection,
} from "@quorate/cib";
import { CommandFailure, EXIT, fetchCib, writeWarnings } from "@quorate/cli";
import { conflictWarnings } from "@quorate/health";
import { generalFlags } from "../common-flags.ts";
import { makePatch } from "../diff/make-patch.ts";
import { shadowFile } from "../../../targets/cib-file/shadow-file.ts";
import {
  type CrmTool,
  type GivenFlags,
  type ToolContext,
  type Usage,
  differs,
  refused,
  works,
} from "../tool.ts";

const NO_SHELL = "no shell is started; it prints the command to run";

const FLAGS = {
  which: works("-w, --which", "print the name of the active shadow CIB"),
  display: works("-p, --display", "print the active shadow CIB"),
  diff: works("-d, --diff", "show its differences from the live CIB"),
  file: works("-F, --file", "print its file path"),
  edit: refused("-E, --edit", "open it in an editor", 'type: $EDITOR "$(crm_shadow --file)"'),
  create: differs("-c, --create=NAME", "create a shadow CIB from the live CIB", NO_SHELL),
  createEmpty: differs("-e, --create-empty=NAME", "create an empty shadow CIB", NO_SHELL),
  reset: differs("-r, --reset=NAME", "reset a shadow CIB to the live CIB", NO_SHELL),
  switch: differs("-s, --switch=NAME", "switch to this shadow CIB", NO_SHELL),
  commit: differs(
    "-C, --commit=NAME",
    "apply a shadow CIB to the cluster (needs --force)",
    "refused if the live configuration changed in the meantime",
  ),
  delete: works("-D, --delete=NAME", "delete a shadow CIB (needs --force)"),
  force: works("-f, --force", "allow a dangerous command, or overwrite a shadow CIB"),
  batch: works("-b, --batch", "do not start a shell (always the case)"),
  all: refused("-a, --all", "with --commit: the status too", "the cluster keeps its own status"),
  validate: refused(
    "-v, --validate-with=SCHEMA",
    "schema of an empty shadow CIB",
    "the newest schema is always used",
  ),
  ...generalFlags("-?, --help"),
} as const;

type Given = GivenFlags<keyof typeof FLAGS>;

const NAMED_COMMANDS = ["create", "createEmpty", "reset", "switch", "commit", "delete"] as const;

const USAGE: Usage<keyof typeof FLAGS> = {
  commands: [...NAMED_COMMANDS, "which", "display", "diff", "file"],
};

export const CRM_SHADOW: CrmTool = {
  name: "crm_shadow",
  about: "Stages changes in a copy of the configuration, and commits them to the cluster.",
  flags: FLAGS,
  usage: USAGE,
  meansCluster: true,
  async run(given: Given, context) {
    const command = NAMED_COMMANDS.find((name) => given.has(name));
    if (command === undefined) return showActive(given, context);
    const { env } = context.cli.environment;
    const name = given.value(command) ?? "";
    const shadow = { name, file: shadowFile(name, env) };
    switch (command) {
      case "switch":
        await readShadow(context, shadow);
        return printUsageHint(context, shadow);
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
    return EXIT.error; // exit code 1, as with `diff`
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
  return printUsageHint(context, shadow);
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
      `the cluster was changed since ${shadow.name} was created. crm_shadow --diff shows how they differ; ` +
      `cibadmin --replace -o configuration -x ${shadow.file} applies the copy anyway`;
    throw new CommandFailure(EXIT.old, message);
  }
  // Send the CIB version that was just read, so that the cluster rejects the commit instead of
  // overwriting a concurrent change.
  const document = withSection(withSection(root, configurationOf(wanted)), makeElement("status"));
  const xml = serializeXml(document);
  const operation = { kind: "replace", section: "all", xml, force: false } as const;
  // A copy of the cluster's CIB lacks a property only if the user has removed it
  const { warnings = [] } = await client.cibApply(operation, cli.environment.user, {
    exact: !isNew,
  });
  // The cluster has accepted the configuration, so it is valid
  const change = { before: root, after: withSection(root, configurationOf(wanted)) };
  writeWarnings(cli, [...warnings, ...conflictWarnings(change, cli.environment.wallMs())]);
  await write(context, shadow, (await fetchCib(client, { latest: true })).root);
  cli.print("Now unset the CIB_shadow variable:\n  unset CIB_shadow");
  return EXIT.ok;
}

/**
 * Writes the shadow CIB and an unchanged `.base` copy of it. `--commit` later compares the `.base`
 * copy with the cluster's configuration to detect concurrent changes.
 */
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
    const message = `there is no shadow CIB ${name}. Create it: crm_shadow --create=${name}`;
    throw new CommandFailure(EXIT.notFound, message);
  }
  const parsed = parseXml(text);
  if (parsed.ok && attribute(parsed.value, "epoch") !== null) return parsed.value;
  throw new CommandFailure(EXIT.badData, `${file} holds no CIB`);
}

function demandForce(given: Given): void {
  if (given.has("force")) return;
  throw new CommandFailure(EXIT.usage, "this is dangerous, and needs --force");
}

function printUsageHint({ cli }: ToolContext, { name }: Shadow): number {
  cli.print(`To use the shadow CIB ${name}, type:\n  export CIB_shadow=${name}`);
  return EXIT.ok;
}
