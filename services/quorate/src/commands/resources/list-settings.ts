/** `quorate property list` and `quorate constraint list`. */
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputAs,
  addQueryAction,
  fetchCib,
} from "@quorate/cli";
import { printConfiguration } from "@quorate/dialects";
import { Draft, constraintsAround, orRefusal, propertyRows } from "@quorate/operations";
import { visibleText } from "@quorate/terminal";
import type { Command } from "commander";

interface ListOptions {
  readonly all?: boolean;
  readonly outputAs: OutputAs;
}

export function addPropertyList(property: Command, cli: Cli): void {
  const list = property
    .command("list")
    .description("list the properties that are set")
    .option("--all", "also list the others, with their defaults");
  addQueryAction(cli, list, listProperties);
}

async function listProperties(cli: Cli, { all = false, outputAs }: ListOptions): Promise<number> {
  const cib = await fetchCib(await cli.client());
  const rows = propertyRows(cib, { all });
  if (outputAs === "json") cli.printJson(rows);
  else if (rows.length === 0) cli.print("No property is set. Use --all to see the defaults");
  for (const { name, value, isDefault, hasRule } of outputAs === "json" ? [] : rows) {
    const notes = `${isDefault ? " (default)" : ""}${hasRule ? " (a rule can change it)" : ""}`;
    cli.printLine(`${name}=${value ?? ""}${notes}`);
  }
  return EXIT.ok;
}

export function addConstraintList(constraint: Command, cli: Cli): void {
  const list = constraint
    .command("list [resource]")
    .description("list all constraints, or those of one resource, with their ids");
  addQueryAction(cli, list, listConstraints);
}

async function listConstraints(
  cli: Cli,
  resource: string | undefined,
  { outputAs }: ListOptions,
): Promise<number> {
  const { root } = await fetchCib(await cli.client());
  const draft = new Draft(root);
  const found = orRefusal(() =>
    resource === undefined ? null : constraintsAround(draft, resource),
  );
  if (!found.ok) throw new CommandFailure(EXIT.notFound, found.error.message);
  const listed = draft.items("constraints").filter(({ id }) => found.value?.has(id) !== false);
  const rows = listed.map(({ id, name }) => ({ id, kind: name.replace(/^rsc_/, "") }));
  const text = printConfiguration(
    root,
    rows.map(({ id }) => id),
  );
  if (outputAs === "json") {
    cli.printJson(
      rows.map((row) => ({ ...row, statement: text.statements.get(row.id)?.trimEnd() })),
    );
  } else if (rows.length === 0) cli.print("No constraints");
  else cli.environment.write(visibleText(text.text));
  return EXIT.ok;
}
